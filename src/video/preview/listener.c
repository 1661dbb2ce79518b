#include "preview/listener.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "media/preview.h"

#define ACTIVATED_SOCKET 3 /* sd_listen_fds(3) */
#define BACKLOG 16

static bool is_activated(void)
{
    const char *pid = getenv("LISTEN_PID"), *count = getenv("LISTEN_FDS");

    return pid != NULL && count != NULL && strtol(pid, NULL, 10) == getpid() &&
           strcmp(count, "1") == 0;
}

/* Only a socket on which nobody listens is removed. */
static void remove_stale(const struct sockaddr_un *address)
{
    int probe = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    struct stat facts;

    if (probe < 0) {
        return;
    }
    if (lstat(address->sun_path, &facts) == 0 && S_ISSOCK(facts.st_mode) &&
        connect(probe, (const struct sockaddr *)address, sizeof *address) != 0 &&
        errno == ECONNREFUSED) {
        unlink(address->sun_path);
    }
    close(probe);
}

bool yk_preview_listen(struct yk_preview_listener *listener, const char *path,
                       struct yk_refusal *why)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};

    if (is_activated()) {
        *listener = (struct yk_preview_listener){ACTIVATED_SOCKET, true};
        fcntl(ACTIVATED_SOCKET, F_SETFL, O_NONBLOCK);
        return true;
    }
    if (strlen(path) >= sizeof address.sun_path) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         YK_PREVIEW_SOCKET_VARIABLE ": %s is too long; use at most %zu bytes", path,
                         sizeof address.sun_path - 1);
    }
    memcpy(address.sun_path, path, strlen(path));
    remove_stale(&address);
    umask(S_IXUSR | S_IXGRP | S_IRWXO);
    *listener = (struct yk_preview_listener){
        .socket = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)};
    if (listener->socket < 0 ||
        bind(listener->socket, (const struct sockaddr *)&address, sizeof address) != 0 ||
        listen(listener->socket, BACKLOG) != 0) {
        return yk_refuse(
            why, YK_EXIT_CANNOT_MAKE,
            "%s: cannot listen: %s; use yoke-preview.socket, or set " YK_PREVIEW_SOCKET_VARIABLE
            " to another path",
            path, strerror(errno));
    }
    return true;
}
