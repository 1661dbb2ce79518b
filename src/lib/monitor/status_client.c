#include <errno.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

#include "base/clock.h"
#include "monitor/status.h"

static int64_t now_ms(void)
{
    return (int64_t)(yk_now() / 1000000);
}

/* Connects; waits up to `timeout_ms` while the server's queue is full. */
static int connect_to(const char *path, int timeout_ms)
{
    const struct timeval limit = {.tv_sec = timeout_ms / 1000, .tv_usec = timeout_ms % 1000 * 1000};
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    int fd;

    if (strlen(path) >= sizeof address.sun_path) {
        errno = ENAMETOOLONG;
        return -1;
    }
    memcpy(address.sun_path, path, strlen(path) + 1);
    fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (fd >= 0 &&
        (setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit) != 0 ||
         TEMP_FAILURE_RETRY(connect(fd, (const struct sockaddr *)&address, sizeof address)) != 0)) {
        int error = errno == EAGAIN ? EBUSY : errno; /* the server's queue stayed full */

        close(fd);
        errno = error;
        return -1;
    }
    return fd;
}

static bool wait_readable(int fd, int64_t deadline_ms)
{
    struct pollfd wait = {.fd = fd, .events = POLLIN};
    int64_t left_ms;
    int ready;

    do {
        left_ms = deadline_ms - now_ms();
        ready = left_ms <= 0 ? 0 : poll(&wait, 1, (int)left_ms);
    } while (ready < 0 && errno == EINTR);
    return ready > 0;
}

/* What arrives, for json_load_callback. */
struct answer {
    int fd;
    int64_t deadline_ms;
    size_t size;
    int error; /* why nothing came */
};

static size_t receive(void *out, size_t room, void *data)
{
    struct answer *answer = data;
    ssize_t got;

    do {
        got = recv(answer->fd, out, room, MSG_DONTWAIT);
    } while (got < 0 && (errno == EINTR ||
                         (errno == EAGAIN && wait_readable(answer->fd, answer->deadline_ms))));
    if (got < 0) {
        answer->error = errno == EAGAIN || errno == EINTR ? ETIMEDOUT : errno;
    } else if (got == 0 && answer->size == 0) {
        answer->error = EBUSY;
    }
    answer->size += got > 0 ? (size_t)got : 0;
    return got < 0 || answer->size > YK_STATUS_BYTES_MAX ? (size_t)-1 : (size_t)got;
}

static bool is_status(const json_t *object)
{
    const char *type = json_string_value(json_object_get(object, "type"));

    return json_integer_value(json_object_get(object, "v")) == 1 && type != NULL &&
           strcmp(type, "status") == 0;
}

json_t *yk_status_ask(const char *path, int timeout_ms)
{
    struct answer answer = {.fd = connect_to(path, timeout_ms)};
    json_t *object;

    if (answer.fd < 0) {
        return NULL;
    }
    answer.deadline_ms = now_ms() + timeout_ms; /* the wait for a place does not count */
    object = json_load_callback(receive, &answer, JSON_REJECT_DUPLICATES | JSON_ALLOW_NUL, NULL);
    close(answer.fd);
    if (object != NULL && !is_status(object)) {
        json_decref(object);
        object = NULL;
    }
    errno = answer.error;
    return object;
}
