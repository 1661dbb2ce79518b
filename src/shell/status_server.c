#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "base/file.h"
#include "base/handle.h"
#include "monitor/status.h"
#include "shell/status_readers.h"

#define BACKLOG 128
#define SOCKET_UMASK 0117 /* mode 0660: the group may read the status */

struct yk_status {
    uv_poll_t poll;
    struct yk_status_readers readers;
    struct sockaddr_un address;
    void *owner;
    void (*closed)(void *owner);
};

static bool refuse(struct yk_refusal *why, const char *path, const char *cause)
{
    return yk_refuse(why, YK_EXIT_CANNOT_MAKE,
                     "status_socket %s: %s; free the path or change status_socket", path, cause);
}

/* Returns NULL when no program listens on the socket file, otherwise the reason why the file
 * must stay. */
static const char *find_listener(const char *path)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    int error;

    if (fd < 0) {
        return strerror(errno);
    }
    memcpy(address.sun_path, path, strlen(path) + 1);
    error = connect(fd, (const struct sockaddr *)&address, sizeof address) == 0 ? 0 : errno;
    close(fd);
    if (error == 0 || error == EAGAIN) {
        return "in use by another program";
    }
    return error == ECONNREFUSED || error == ENOENT ? NULL : strerror(error);
}

/* Removes a socket file that a killed agent left; any other file stays. */
static bool clear_path(const char *path, struct yk_refusal *why)
{
    struct sockaddr_un address;
    struct stat facts;
    const char *cause;

    if (strlen(path) >= sizeof address.sun_path) {
        return refuse(why, path, "the path is too long for a socket");
    }
    if (lstat(path, &facts) != 0) {
        return errno == ENOENT || refuse(why, path, strerror(errno));
    }
    if (!S_ISSOCK(facts.st_mode)) {
        return refuse(why, path, "exists and is not a socket");
    }
    cause = find_listener(path);
    if (cause != NULL) {
        return refuse(why, path, cause);
    }
    return unlink(path) == 0 || errno == ENOENT || refuse(why, path, strerror(errno));
}

/* Gives the socket file to the directory's owner and group, so that they can read the status of
 * an agent that runs as root. Others who may write the directory could have replaced the file
 * meanwhile, so it must be a socket of our own user without a second name: only one that was
 * made here. */
static void give_to_owner(const char *path)
{
    int directory = yk_file_open_directory(path, O_PATH);
    int fd =
        directory < 0 ? -1 : openat(directory, yk_file_base(path), O_PATH | O_NOFOLLOW | O_CLOEXEC);
    struct stat facts;

    if (fd >= 0 && fstat(fd, &facts) == 0 && S_ISSOCK(facts.st_mode) && facts.st_nlink == 1 &&
        facts.st_uid == geteuid()) {
        yk_file_give_to_owner(fd, directory); /* on failure root can still read the status */
    }
    if (fd >= 0) {
        close(fd);
    }
    if (directory >= 0) {
        close(directory);
    }
}

/* Returns the listening socket, or -1 and `why`. */
static int listen_on(const struct sockaddr_un *address, struct yk_refusal *why)
{
    int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    mode_t before = umask(SOCKET_UMASK);
    bool bound = fd >= 0 && bind(fd, (const struct sockaddr *)address, sizeof *address) == 0;

    umask(before);
    if (bound) {
        give_to_owner(address->sun_path);
    }
    if (!bound || listen(fd, BACKLOG) != 0) {
        refuse(why, address->sun_path, strerror(errno));
        if (fd >= 0) {
            close(fd);
        }
        return -1;
    }
    return fd;
}

static void readable(uv_poll_t *poll, int error, int events)
{
    struct yk_status *status = poll->data;

    (void)error;
    (void)events;
    yk_status_readers_run(&status->readers);
}

static bool serve(struct yk_status *status, uv_loop_t *loop, int listener,
                  bool (*write)(void *owner, FILE *out))
{
    if (!yk_status_readers_open(&status->readers, listener, status->owner, write) ||
        yk_poll_open(loop, &status->poll, status->readers.turns.descriptor, status, readable) !=
            0) {
        yk_status_readers_close(&status->readers);
        unlink(status->address.sun_path);
        return false;
    }
    return true;
}

struct yk_status *yk_status_open(uv_loop_t *loop, const char *path, void *owner,
                                 bool (*write)(void *owner, FILE *out), struct yk_refusal *why)
{
    struct yk_status *status;
    int listener;

    if (!clear_path(path, why)) {
        return NULL;
    }
    status = calloc(1, sizeof *status);
    if (status == NULL) {
        refuse(why, path, "out of memory");
        return NULL;
    }
    status->owner = owner;
    status->address.sun_family = AF_UNIX;
    memcpy(status->address.sun_path, path, strlen(path) + 1);
    listener = listen_on(&status->address, why);
    if (listener < 0 || !serve(status, loop, listener, write)) {
        if (listener >= 0) {
            refuse(why, path, "out of file descriptors");
        }
        free(status);
        return NULL;
    }
    return status;
}

static void poll_closed(uv_handle_t *poll)
{
    struct yk_status *status = poll->data;

    yk_status_readers_close(&status->readers);
    if (status->closed != NULL) {
        status->closed(status->owner);
    }
    free(status);
}

void yk_status_close(struct yk_status *status, void (*closed)(void *owner))
{
    status->closed = closed;
    unlink(status->address.sun_path);
    uv_close((uv_handle_t *)&status->poll, poll_closed);
}
