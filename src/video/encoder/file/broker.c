#include "encoder/file/broker.h"

#include <errno.h>
#include <fcntl.h>
#include <stdalign.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

/* A request is a terminated name. The reply is an errno, or 0 with a descriptor. */
struct reply {
    int error;
    struct iovec data;
    struct msghdr message;
    alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof(int))];
};

static struct cmsghdr *init_reply(struct reply *reply)
{
    *reply = (struct reply){.data = {&reply->error, sizeof reply->error},
                            .message = {.msg_iov = &reply->data,
                                        .msg_iovlen = 1,
                                        .msg_control = reply->control,
                                        .msg_controllen = sizeof reply->control}};
    return CMSG_FIRSTHDR(&reply->message);
}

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
    struct reply reply;
    struct cmsghdr *header = init_reply(&reply);
    bool is_sent;
    int fd;

    if (recv(broker->socket, name, NAME_MAX, 0) <= 0) {
        return false;
    }
    fd = open_entry(broker, name);
    if (fd < 0) {
        reply.error = errno;
        return send(broker->socket, &reply.error, sizeof reply.error, MSG_NOSIGNAL) > 0;
    }
    header->cmsg_len = CMSG_LEN(sizeof fd);
    header->cmsg_level = SOL_SOCKET;
    header->cmsg_type = SCM_RIGHTS;
    memcpy(CMSG_DATA(header), &fd, sizeof fd);
    is_sent = sendmsg(broker->socket, &reply.message, MSG_NOSIGNAL) > 0;
    close(fd);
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
    struct reply reply;
    struct cmsghdr *header = init_reply(&reply);
    int fd = -1;

    if (send(broker->socket, name, strlen(name) + 1, MSG_NOSIGNAL) < 0 ||
        recvmsg(broker->socket, &reply.message, MSG_CMSG_CLOEXEC) <= 0) {
        errno = EPIPE;
    } else if (header->cmsg_len == CMSG_LEN(sizeof fd)) {
        memcpy(&fd, CMSG_DATA(header), sizeof fd);
    } else {
        errno = reply.error != 0 ? reply.error : EMFILE;
    }
    return fd;
}
