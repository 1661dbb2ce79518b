#include "base/hostname.h"

#include <arpa/inet.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_."

static size_t size_of(const char *name)
{
    size_t size = strlen(name);

    return size > 0 && name[size - 1] == '.' ? size - 1 : size;
}

/* Lower case for ASCII only, in every locale. */
static char lower(char letter)
{
    return letter >= 'A' && letter <= 'Z' ? (char)(letter - 'A' + 'a') : letter;
}

bool yk_hostname_equal(const char *a, const char *b)
{
    size_t size = size_of(a), at = 0;

    while (at < size && lower(a[at]) == lower(b[at])) {
        at++;
    }
    return at == size && size == size_of(b);
}

bool yk_hostnames_add(struct yk_hostnames *names, const char *name, const char *json_path,
                      enum yk_exit exit, struct yk_refusal *why)
{
    size_t size = strlen(name);

    if (size_of(name) == 0 || size > YK_HOSTNAME_MAX || strspn(name, LETTERS) != size) {
        return yk_refuse(why, exit,
                         "%s: \"%.80s\" is not a valid host name; use the name without http:// or "
                         "a port, such as yoke.example.com",
                         json_path, name);
    }
    if (names->count == YK_HOSTNAMES_MAX) {
        return yk_refuse(why, exit, "%s: more than %d names; remove some", json_path,
                         YK_HOSTNAMES_MAX);
    }
    names->names[names->count++] = name;
    return true;
}

bool yk_hostname_local(char out[YK_HOSTNAME_MAX + 1])
{
    char own[HOST_NAME_MAX + 1] = "";

    (void)gethostname(own, sizeof own); /* a failure leaves it empty */
    own[strcspn(own, ".")] = '\0';
    for (char *at = own; *at != '\0'; at++) {
        *at = lower(*at);
    }
    snprintf(out, YK_HOSTNAME_MAX + 1, "%s.local", own);
    return own[0] != '\0' && own[strspn(own, LETTERS)] == '\0' && strchr(own, '_') == NULL;
}

bool yk_hostname_is_own(const char *name)
{
    char own[HOST_NAME_MAX + 1], local[sizeof own + sizeof ".local"];

    if (gethostname(own, sizeof own) != 0 || own[0] == '\0') {
        return false;
    }
    if (yk_hostname_equal(name, own)) {
        return true;
    }
    own[strcspn(own, ".")] = '\0';
    snprintf(local, sizeof local, "%s.local", own);
    return yk_hostname_equal(name, own) || yk_hostname_equal(name, local);
}

static bool is_allowed_name(const struct yk_hostnames *names, const char *name)
{
    for (size_t i = 0; names != NULL && i < names->count; i++) {
        if (yk_hostname_equal(name, names->names[i])) {
            return true;
        }
    }
    return false;
}

static bool is_port(const char *text)
{
    return text[0] == '\0' || (text[0] == ':' && text[1 + strspn(text + 1, "0123456789")] == '\0');
}

static bool cut_and_check(const struct yk_hostnames *names, char *host)
{
    char *end = host + (host[0] == '[' ? strcspn(host, "]") : strcspn(host, ":"));
    struct in6_addr ip; /* large enough for IPv4 and IPv6 */

    if (*end == ']') {
        *end = '\0';
        return inet_pton(AF_INET6, host + 1, &ip) == 1 && is_port(end + 1);
    }
    if (host[0] == '\0' || !is_port(end)) {
        return false;
    }
    *end = '\0';
    return inet_pton(AF_INET, host, &ip) == 1 || yk_hostname_equal(host, "localhost") ||
           is_allowed_name(names, host);
}

bool yk_hostnames_allow(const struct yk_hostnames *names, const char *asked, size_t size,
                        char host[YK_HOST_MAX + 1])
{
    memset(host, 0, YK_HOST_MAX + 1);
    for (size_t i = 0; i < size && i < YK_HOST_MAX; i++) {
        host[i] = asked[i] > ' ' && asked[i] <= '~' ? asked[i] : '?';
    }
    return size <= YK_HOST_MAX && cut_and_check(names, host);
}
