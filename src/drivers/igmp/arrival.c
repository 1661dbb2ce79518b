#include "drivers/igmp/arrival.h"

#include <arpa/inet.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#define PAUSE_MS 1000  /* from a datagram until the next one is waited for */
#define SILENT_MS 2000 /* of waiting, until the stream counts as missing */
/* Since two encoders sent by turns, until there is one again: with a datagram a second, the same
 * one may seem to be alone for a while. */
#define MIXED_MS 20000

const char yk_igmp_nothing_arrives[] =
    "no stream received; check that the source is sending, then the firewall and the IGMP querier";

enum state {
    EXPECTED = 1, /* nothing has arrived yet, and it is not late yet */
    ARRIVES,
    MISSING,
    UNKNOWN /* no socket can be bound */
};

struct yk_igmp_arrival {
    void *owner;
    void (*changed)(void *owner);
    struct sockaddr_in address;
    char interface[IF_NAMESIZE];
    uv_timer_t timer;
    uv_poll_t poll;
    int socket;       /* -1: no datagram is waited for */
    unsigned handles; /* that are not closed yet */
    enum state state;
    int error;                         /* UNKNOWN: why */
    struct sockaddr_in sender, former; /* of the last datagrams; port 0: none */
    uint64_t mixed_at;                 /* loop time in ms when the former sent again; 0: never */
    bool is_mixed;
};

static bool is_same(const struct sockaddr_in *a, const struct sockaddr_in *b)
{
    return a->sin_port == b->sin_port && a->sin_addr.s_addr == b->sin_addr.s_addr;
}

/* An encoder that was started again has another port, and its former one is silent. */
static void note_sender(struct yk_igmp_arrival *arrival, const struct sockaddr_in *from)
{
    if (is_same(from, &arrival->sender)) {
        return;
    }
    if (is_same(from, &arrival->former)) {
        arrival->mixed_at = uv_now(arrival->timer.loop);
    }
    arrival->former = arrival->sender;
    arrival->sender = *from;
}

static void set_state(struct yk_igmp_arrival *arrival, enum state state)
{
    bool is_mixed =
        arrival->mixed_at != 0 && uv_now(arrival->timer.loop) - arrival->mixed_at < MIXED_MS;
    bool is_new = state != arrival->state || is_mixed != arrival->is_mixed;

    arrival->state = state;
    arrival->is_mixed = is_mixed;
    if (is_new) {
        arrival->changed(arrival->owner);
    }
}

static void free_with_last(uv_handle_t *handle)
{
    struct yk_igmp_arrival *arrival = handle->data;

    if (--arrival->handles == 0) {
        free(arrival);
    }
}

static void close_socket(struct yk_igmp_arrival *arrival)
{
    if (arrival->socket >= 0) {
        /* The loop closes it before it looks at timers again, so `poll` is free for the next
         * socket. */
        uv_close((uv_handle_t *)&arrival->poll, free_with_last);
        close(arrival->socket);
        arrival->socket = -1;
    }
}

/* The player has to share the port too. Without the interface, which an old kernel refuses to
 * users, the same group on another interface of this host would count. */
static int open_socket(const struct yk_igmp_arrival *arrival)
{
    int yes = 1;
    int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);

    if (fd >= 0) {
        (void)setsockopt(fd, SOL_SOCKET, SO_BINDTODEVICE, arrival->interface,
                         (socklen_t)strlen(arrival->interface));
        if (setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes) != 0 ||
            bind(fd, (const struct sockaddr *)&arrival->address, sizeof arrival->address) != 0) {
            int error = errno;

            close(fd);
            errno = error;
            return -1;
        }
    }
    return fd;
}

static void on_timer(uv_timer_t *timer);

static void on_datagram(uv_poll_t *poll, int status, int events)
{
    struct yk_igmp_arrival *arrival = poll->data;
    struct sockaddr_in from = {.sin_port = 0};
    socklen_t size = sizeof from;
    bool came =
        recvfrom(arrival->socket, NULL, 0, MSG_DONTWAIT, (struct sockaddr *)&from, &size) >= 0;

    (void)events;
    if (!came && status == 0 && errno == EAGAIN) {
        return; /* its checksum was wrong */
    }
    close_socket(arrival);
    uv_timer_start(&arrival->timer, on_timer, PAUSE_MS, 0);
    if (came) {
        note_sender(arrival, &from);
    }
    set_state(arrival, came ? ARRIVES : MISSING);
}

/* Waits for a datagram. One that is missing is waited for until it comes. */
static void wait_for_datagram(struct yk_igmp_arrival *arrival)
{
    int error = 0;

    arrival->socket = open_socket(arrival);
    if (arrival->socket < 0) {
        error = errno;
    } else {
        error = -uv_poll_init(arrival->timer.loop, &arrival->poll, arrival->socket);
        if (error != 0) {
            close(arrival->socket);
            arrival->socket = -1;
        }
    }
    if (error != 0) {
        arrival->error = error;
        uv_timer_start(&arrival->timer, on_timer, PAUSE_MS, 0);
        set_state(arrival, UNKNOWN);
        return;
    }
    arrival->poll.data = arrival;
    arrival->handles++;
    uv_poll_start(&arrival->poll, UV_READABLE, on_datagram);
    uv_timer_start(&arrival->timer, on_timer, SILENT_MS, 0);
}

static void on_timer(uv_timer_t *timer)
{
    struct yk_igmp_arrival *arrival = timer->data;

    if (arrival->socket >= 0) {
        set_state(arrival, MISSING);
    } else {
        wait_for_datagram(arrival);
    }
}

struct yk_igmp_arrival *yk_igmp_arrival_start(uv_loop_t *loop, const struct yk_igmp_media *media,
                                              const struct yk_igmp_interface *interface,
                                              void *owner, void (*changed)(void *owner))
{
    struct yk_igmp_arrival *arrival = calloc(1, sizeof *arrival);

    if (arrival == NULL) {
        return NULL;
    }
    arrival->owner = owner;
    arrival->changed = changed;
    arrival->address = (struct sockaddr_in){
        .sin_family = AF_INET, .sin_addr = media->group, .sin_port = htons(media->port)};
    memcpy(arrival->interface, interface->name, sizeof arrival->interface);
    arrival->socket = -1;
    arrival->state = EXPECTED;
    arrival->handles = 1;
    uv_timer_init(loop, &arrival->timer);
    arrival->timer.data = arrival;
    uv_timer_start(&arrival->timer, on_timer, 0, 0);
    return arrival;
}

void yk_igmp_arrival_stop(struct yk_igmp_arrival *arrival)
{
    if (arrival != NULL) {
        close_socket(arrival);
        uv_close((uv_handle_t *)&arrival->timer, free_with_last);
    }
}

static const char *sender_text(char out[YK_STREAM_SENDER_MAX], const struct sockaddr_in *sender)
{
    char ip[INET_ADDRSTRLEN];

    inet_ntop(AF_INET, &sender->sin_addr, ip, sizeof ip);
    snprintf(out, YK_STREAM_SENDER_MAX, "%s:%u", ip, ntohs(sender->sin_port));
    return out;
}

bool yk_igmp_stream_arrives(const struct yk_igmp_arrival *arrival, yk_faults *faults,
                            char text[YK_REFUSAL_MAX])
{
    char one[YK_STREAM_SENDER_MAX], other[YK_STREAM_SENDER_MAX];

    *faults = YK_NO_FAULTS;
    if (arrival->state == ARRIVES && arrival->is_mixed) {
        *faults = YK_FAULTS(YK_FAULT_SHARED_GROUP);
        snprintf(text, YK_REFUSAL_MAX,
                 "two encoders send to this group, %s and %s, which corrupts the video; move one "
                 "to another group",
                 sender_text(one, &arrival->sender), sender_text(other, &arrival->former));
        return false;
    }
    switch (arrival->state) {
    case EXPECTED:
        *faults = YK_FAULTS(YK_FAULT_NO_STREAM);
        snprintf(text, YK_REFUSAL_MAX, "no stream received yet");
        return false;
    case ARRIVES:
        snprintf(text, YK_REFUSAL_MAX, "receiving the stream");
        return true;
    case MISSING:
        *faults = YK_FAULTS(YK_FAULT_NO_STREAM);
        snprintf(text, YK_REFUSAL_MAX, "%s", yk_igmp_nothing_arrives);
        return false;
    case UNKNOWN:
        break;
    }
    snprintf(text, YK_REFUSAL_MAX, "cannot check stream reception (port %u: %s)",
             ntohs(arrival->address.sin_port), strerror(arrival->error));
    *faults = arrival->error == EADDRINUSE ? YK_NO_FAULTS : YK_FAULTS(YK_FAULT_NO_NETWORK);
    return arrival->error == EADDRINUSE;
}

void yk_igmp_arrival_see(const struct yk_igmp_arrival *arrival, struct yk_stream_seen *stream)
{
    stream->is_known = arrival->state == ARRIVES || arrival->state == MISSING;
    stream->arrives = arrival->state == ARRIVES;
    if (arrival->is_mixed) {
        sender_text(stream->second_sender, &arrival->former);
    }
}
