#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

#include "base/clock.h"
#include "monitor/status.h"

#define SITE_START ",\"nodes\":["
#define PARSE_FLAGS (JSON_REJECT_DUPLICATES | JSON_ALLOW_NUL)
#define FIRST_CAPACITY (256 * 1024)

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

static ssize_t receive(int fd, char *out, size_t room, int64_t deadline_ms)
{
    ssize_t got;

    do {
        got = recv(fd, out, room, MSG_DONTWAIT);
    } while (got < 0 && (errno == EINTR || (errno == EAGAIN && wait_readable(fd, deadline_ms))));
    if (got < 0 && (errno == EAGAIN || errno == EINTR)) {
        errno = ETIMEDOUT;
    }
    return got;
}

/* Reads all that arrives into a terminated `*text`. Returns 0 or an errno. */
static int receive_all(int fd, char **text, int64_t deadline_ms)
{
    size_t size = 0;

    for (size_t capacity = FIRST_CAPACITY; capacity <= YK_STATUS_BYTES_MAX; capacity *= 2) {
        char *larger = realloc(*text, capacity + 1);

        if (larger == NULL) {
            return ENOMEM;
        }
        *text = larger;
        while (size < capacity) {
            ssize_t got = receive(fd, larger + size, capacity - size, deadline_ms);

            if (got <= 0) {
                larger[size] = '\0';
                return got < 0 ? errno : size == 0 ? EBUSY : 0;
            }
            size += (size_t)got;
        }
    }
    return EFBIG;
}

static size_t count_in(const char *text, const char *word)
{
    size_t count = 0;

    for (; (text = strstr(text, word)) != NULL; text++) {
        count++;
    }
    return count;
}

/* Parses what precedes the site. If media have a member "nodes", that is no whole object, and
 * everything is parsed. */
static json_t *parse_start(struct yk_status_site *site)
{
    char *cut = strstr(site->answer, SITE_START);
    json_t *object;

    if (cut != NULL) {
        *cut = '}';
        object = json_loadb(site->answer, (size_t)(cut - site->answer) + 1, PARSE_FLAGS, NULL);
        *cut = object != NULL ? '{' : ',';
        if (object != NULL) {
            site->text = cut;
            site->entries = count_in(cut, "\"age_ms\":") + count_in(cut, "{\"consumer\":");
            return object;
        }
    }
    return json_loads(site->answer, PARSE_FLAGS, NULL);
}

static bool is_status(const json_t *object)
{
    const char *type = json_string_value(json_object_get(object, "type"));

    return json_integer_value(json_object_get(object, "v")) == 1 && type != NULL &&
           strcmp(type, "status") == 0;
}

json_t *yk_status_ask(const char *path, int timeout_ms, struct yk_status_site *site)
{
    int fd = connect_to(path, timeout_ms), error;
    json_t *object;

    *site = (struct yk_status_site){0};
    if (fd < 0) {
        return NULL;
    }
    /* The wait for a place does not count. */
    error = receive_all(fd, &site->answer, now_ms() + timeout_ms);
    close(fd);
    object = error == 0 ? parse_start(site) : NULL;
    if (!is_status(object)) {
        json_decref(object);
        object = NULL;
        free(site->answer);
        *site = (struct yk_status_site){0};
    }
    errno = error;
    return object;
}

bool yk_status_add_site(json_t *status, const struct yk_status_site *site)
{
    return site->text == NULL ||
           json_object_update_new(status, json_loads(site->text, PARSE_FLAGS, NULL)) == 0;
}
