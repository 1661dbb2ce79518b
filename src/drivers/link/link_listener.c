#include "drivers/link/link_listener.h"

#include <arpa/inet.h>
#include <errno.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/handle.h"
#include "base/listen.h"

#define BACKLOG 128
/* Processes of handshakes, including those that were stopped and have not exited. */
#define UNFINISHED_MAX (2 * YK_LINK_HANDSHAKES_MAX)

/* Stops an old handshake if a limit is reached. False when there is still no room. */
static bool make_room(struct yk_link_listener *listener, const char *address)
{
    struct yk_link *oldest = NULL, *oldest_of_host = NULL, *replaced = NULL;
    unsigned unfinished = 0, count = 0, count_of_host = 0;

    for (struct yk_link *link = listener->links.newest; link != NULL; link = link->next) {
        unfinished += link->stage != YK_LINK_ESTABLISHED ? 1 : 0;
        if (link->stage == YK_LINK_HANDSHAKE) {
            oldest = link;
            count++;
            if (strcmp(link->address, address) == 0) {
                oldest_of_host = link;
                count_of_host++;
            }
        }
    }
    if (unfinished >= UNFINISHED_MAX) {
        return false;
    }
    if (count_of_host >= YK_LINK_HANDSHAKES_PER_HOST) {
        replaced = oldest_of_host;
    } else if (count >= YK_LINK_HANDSHAKES_MAX) {
        replaced = oldest;
    }
    if (replaced != NULL) {
        listener->env->log(listener->env->host, YK_LOG_WARNING,
                           "closed a connection from %s: too many unfinished handshakes",
                           replaced->address);
        yk_link_stop(replaced);
    }
    return true;
}

static void on_connection(uv_poll_t *poll, int status, int events)
{
    struct yk_link_listener *listener = poll->data;
    const struct yk_auth *auth = listener->env->credentials(listener->env->host).auth;
    struct sockaddr_in peer = {0};
    socklen_t size = sizeof peer;
    int fd = accept4(listener->fd, (struct sockaddr *)&peer, &size, SOCK_CLOEXEC), unread = 0;
    char address[INET_ADDRSTRLEN];
    struct yk_refusal why;

    (void)status;
    (void)events;
    if (fd < 0) {
        return;
    }
    inet_ntop(AF_INET, &peer.sin_addr, address, sizeof address);
    if (ioctl(fd, FIONREAD, &unread) != 0 || unread == 0) {
        listener->env->log(listener->env->host, YK_LOG_WARNING, "closed an idle connection from %s",
                           address);
        close(fd);
    } else if (!auth->key.set || !make_room(listener, address)) {
        close(fd);
    } else if (yk_link_start(&listener->links, fd, address, auth, NULL, &why) == NULL) {
        listener->env->log(listener->env->host, YK_LOG_ERROR, "%s", why.text);
    }
}

/* The kernel holds a connection back until it sends, so an idle one costs no process. Returns 0 or
 * an errno. */
static int start_listening(struct yk_link_listener *listener, uint16_t port)
{
    static const struct yk_listen_options options = {.backlog = BACKLOG,
                                                     .defer_s = YK_LINK_HANDSHAKE_MS / 1000};
    int fd = yk_listen_with(&(struct yk_endpoint){.port = port}, &options), error;

    if (fd < 0) {
        return errno;
    }
    error = -yk_poll_open(listener->env->loop, &listener->poll, fd, listener, on_connection);
    if (error == 0) {
        listener->fd = fd;
    } else {
        close(fd);
    }
    return error;
}

void yk_link_listener_init(struct yk_link_listener *listener, const struct yk_driver_env *env,
                           struct yk_links links)
{
    *listener = (struct yk_link_listener){.env = env, .links = links, .fd = -1};
    listener->links.loop = env->loop;
    listener->links.is_source = true;
}

bool yk_link_listen(struct yk_link_listener *listener, uint16_t port, struct yk_refusal *why)
{
    int error = listener->fd < 0 ? start_listening(listener, port) : 0;

    return error == 0 || yk_refuse(why, YK_EXIT_CONFIG,
                                   "cannot listen on TCP port %u: %s; see \"ss -ltnp\", or set "
                                   "driver.port",
                                   port, strerror(error));
}

void yk_link_listener_close(struct yk_link_listener *listener)
{
    yk_links_close(&listener->links);
    if (listener->fd >= 0) {
        yk_handle_close(&listener->poll);
        close(listener->fd);
        listener->fd = -1;
    }
}
