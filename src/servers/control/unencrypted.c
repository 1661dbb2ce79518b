/* Unencrypted requests on a TLS port, as a browser sends them when an address is typed without
 * "https://". Libmicrohttpd would close the connection without a response, so they are answered
 * here, before it reads from the socket: with a redirect, or with the CA certificate. */
#include "control/unencrypted.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/hostname.h"

#define TARGET_MAX 1024
#define HOST_HEADER "\r\nHost:"
#define HOST_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-_:[]"
#define USE_TLS "this port requires TLS; use https:// instead of http://\n"

/* Writes the requested host if it is one of ours, otherwise the address that the client reached. */
static bool find_host(char out[YK_HOST_MAX + 1], const struct yk_http_content *content,
                      const char *request, int fd)
{
    const char *host = strcasestr(request, HOST_HEADER);
    struct sockaddr_in local = {0};
    char address[INET_ADDRSTRLEN];
    size_t size = 0;

    host = host != NULL ? host + strlen(HOST_HEADER) : "";
    host += strspn(host, " \t");
    size = strspn(host, HOST_CHARACTERS);
    /* Without a port, the redirect would go to port 443. */
    if (host[size] == '\r' && memchr(host, ':', size) != NULL &&
        yk_hostnames_allow(content->names, host, size, out)) {
        memcpy(out, host, size);
        out[size] = 0;
        return true;
    }
    return getsockname(fd, (struct sockaddr *)&local, &(socklen_t){sizeof local}) == 0 &&
           inet_ntop(AF_INET, &local.sin_addr, address, sizeof address) != NULL &&
           snprintf(out, YK_HOST_MAX + 1, "%s:%u", address, ntohs(local.sin_port)) > 0;
}

/* Writes the request's path and query, or "/" if they are not fit for a header. */
static void find_target(char out[TARGET_MAX], const char *request)
{
    const char *target = request + strcspn(request, " ");
    size_t size = 0;

    target += *target == ' ';
    while (size + 1 < TARGET_MAX && target[size] > ' ' && target[size] <= '~') {
        size++;
    }
    if (target[0] != '/' || target[size] != ' ') {
        target = "/";
        size = 1;
    }
    memcpy(out, target, size);
    out[size] = 0;
}

/* A new socket's buffer holds the whole response, so this never has to wait. */
static void respond(int fd, const char *status, const char *header, const char *type,
                    const char *body, bool has_body)
{
    char *text = NULL;
    int size = asprintf(&text,
                        "HTTP/1.1 %s\r\n%sContent-Type: %s\r\nContent-Length: %zu\r\n"
                        "Cache-Control: no-store\r\nConnection: close\r\n\r\n%s",
                        status, header, type, strlen(body), has_body ? body : "");

    if (size > 0) {
        send(fd, text, (size_t)size, MSG_DONTWAIT | MSG_NOSIGNAL);
        free(text);
    }
}

bool yk_unencrypted_answer(const struct yk_http_content *content, int fd)
{
    char request[YK_HTTP_REQUEST_BYTES + 1] = "";
    char host[YK_HOST_MAX + 1];
    char target[TARGET_MAX];
    char location[sizeof host + sizeof target + sizeof "Location: https://\r\n"];
    bool is_head = false;

    /* A method starts with a capital letter, a TLS handshake with the byte 22. */
    if (recv(fd, request, 1, MSG_PEEK | MSG_DONTWAIT) != 1 || request[0] < 'A' ||
        request[0] > 'Z' || recv(fd, request, sizeof request - 1, MSG_DONTWAIT) <= 0) {
        return false;
    }
    is_head = strncmp(request, "HEAD ", strlen("HEAD ")) == 0;
    find_target(target, request);
    /* A script that sends changes unencrypted must fail, or nobody would notice its exposed token. */
    if (!is_head && strncmp(request, "GET ", strlen("GET ")) != 0) {
        respond(fd, "400 Bad Request", "", "text/plain", USE_TLS, true);
    } else if (content->authority != NULL && strcmp(target, YK_HTTP_AUTHORITY_PATH) == 0) {
        respond(fd, "200 OK", "", YK_HTTP_AUTHORITY_TYPE, content->authority, !is_head);
    } else if (find_host(host, content, request, fd) &&
               snprintf(location, sizeof location, "Location: https://%s%s\r\n", host, target) >
                   0) {
        respond(fd, "307 Temporary Redirect", location, "text/plain", USE_TLS, !is_head);
    }
    return true;
}
