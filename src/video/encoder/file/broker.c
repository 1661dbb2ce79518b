#include "encoder/file/broker.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/packet.h"

/* A request is a terminated name. The reply is an errno, or 0 with a descriptor. */

bool yk_broker_path(const struct yk_broker *broker, const char *name, char path[PATH_MAX])
{
    bool needs_slash = name[0] != '\0' && broker->path[strlen(broker->path) - 1] != '/';

    return snprintf(path, PATH_MAX, "%s%s%s", broker->path, needs_slash ? "/" : "", name) <
           PATH_MAX;
}

/* The name comes from the process that parses media, so it is not trusted. */
static int open_entry(const struct yk_broker *broker, const char *name)
{
    char path[PATH_MAX];
    struct stat info;

    errno = EINVAL;
    if ((name[0] == '.' && strcmp(name, YK_PLAYLIST_NAME) != 0) || strchr(name, '/') != NULL ||
        !yk_broker_path(broker, name, path) || stat(path, &info) != 0 ||
        !(S_ISREG(info.st_mode) || (S_ISDIR(info.st_mode) && name[0] == '\0'))) {
        return -1;
    }
    return open(path, O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
}

static bool serve_request(const struct yk_broker *broker)
{
    char name[NAME_MAX + 1] = "";
    bool is_sent;
    int fd, error;

    if (recv(broker->socket, name, NAME_MAX, 0) <= 0) {
        return false;
    }
    fd = open_entry(broker, name);
    error = fd < 0 ? errno : 0;
    is_sent = yk_packet_send(broker->socket, &error, sizeof error, fd, 0);
    if (fd >= 0) {
        close(fd);
    }
    return is_sent;
}

bool yk_broker_start(struct yk_broker *broker, const char *path)
{
    int sockets[2];
    pid_t child;

    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, sockets) != 0) {
        return false;
    }
    child = fork();
    *broker = (struct yk_broker){path, sockets[child == 0]};
    close(sockets[child != 0]);
    if (child < 0) {
        close(broker->socket);
    }
    if (child != 0) {
        return child > 0;
    }
    prctl(PR_SET_NAME, "yoke-files");
    close(STDIN_FILENO);
    while (serve_request(broker)) {}
    _exit(0);
}

int yk_broker_open(const struct yk_broker *broker, const char *name)
{
    int fd = -1, error = 0;

    if (send(broker->socket, name, strlen(name) + 1, MSG_NOSIGNAL) < 0 ||
        yk_packet_receive(broker->socket, &error, sizeof error, &fd, 0) <= 0) {
        errno = EPIPE;
    } else if (fd < 0) {
        errno = error != 0 ? error : EMFILE;
    }
    return fd;
}
