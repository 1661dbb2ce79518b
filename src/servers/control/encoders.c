#include "control/encoders.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "base/handle.h"
#include "base/packet.h"
#include "control/core/model/laptop_link.h"
#include "control/core/model/values.h"
#include "control/encoder_socket.h"
#include "control/local.h"
#include "media/presenting.h"
#include "service/log.h"

#define LINKS_MAX 128
#define PACKETS_PER_TURN 16

struct yk_encoder_peer {
    LIST_ENTRY(yk_encoder_peer) entry;
    struct yk_encoders *all;
    uv_poll_t poll;
    int fd;
    struct yk_id source; /* empty until its first packet */
    json_int_t presentation;
    int pipe;                       /* -1: none */
    struct yk_laptop_report result; /* of an order, until it is reported; zeroed: none */
};

static const struct yk_laptop_report failure = {.kind = YK_LAPTOP_ENDED,
                                                .end = YK_ENDED_ENCODER_FAILED};

static struct yk_encoder_peer *find_link(const struct yk_encoders *encoders,
                                         const struct yk_id *source)
{
    struct yk_encoder_peer *link = LIST_FIRST(&encoders->links);

    while (link != NULL && !yk_id_equal(&link->source, source)) {
        link = LIST_NEXT(link, entry);
    }
    return link;
}

static void report(const struct yk_encoder_peer *link, struct yk_laptop_report what)
{
    struct yk_surfaces *surfaces = link->all->surfaces;

    what.source = link->source;
    what.presentation = link->presentation;
    surfaces->step(surfaces->owner, &(struct yk_control_input){.kind = YK_CONTROL_LAPTOP_REPORT,
                                                               .as.laptop_report = &what});
}

/* ---- pipes */

static void close_pipe(struct yk_encoder_peer *link)
{
    if (link->pipe >= 0) {
        close(link->pipe);
    }
    link->pipe = -1;
    link->result = (struct yk_laptop_report){0};
}

static void open_pipe(struct yk_encoder_peer *link, const struct yk_laptop_order *order)
{
    const struct yk_presenting_message start = {
        .event = order->has_sound ? YK_PRESENTING_START_WITH_SOUND : YK_PRESENTING_START,
        .presentation = (uint32_t)order->presentation};
    int ends[2];

    link->presentation = order->presentation;
    if (pipe2(ends, O_NONBLOCK | O_CLOEXEC) != 0) {
        link->result = failure;
        return;
    }
    link->pipe = ends[1];
    /* If the kernel refuses, a large batch takes several requests. */
    fcntl(link->pipe, F_SETPIPE_SZ, (int)YK_CONTROL_BATCH_MAX);
    if (!yk_packet_send(link->fd, &start, sizeof start, ends[0], MSG_DONTWAIT)) {
        link->result = failure;
    }
    close(ends[0]);
}

/* The program ignores SIGPIPE. */
static struct yk_laptop_report write_pipe(int pipe, const struct yk_laptop_order *order)
{
    const struct yk_box_payload *batch = &order->batch->payload;
    ssize_t written = 0;
    int unread = 0;

    ioctl(pipe, FIONREAD, &unread);
    if (order->skipped < batch->size) {
        written = write(pipe, batch->bytes + order->skipped, batch->size - order->skipped);
    }
    if (written < 0 && errno != EAGAIN) {
        return failure;
    }
    return (struct yk_laptop_report){.kind = YK_LAPTOP_WRITTEN,
                                     .unread = (size_t)unread,
                                     .written = written > 0 ? (size_t)written : 0};
}

void yk_encoders_perform(struct yk_encoders *encoders, const struct yk_laptop_order *order)
{
    struct yk_encoder_peer *link = find_link(encoders, &order->source);

    if (link == NULL) { /* its disconnection is being reported */
        return;
    }
    switch (order->kind) {
    case YK_LAPTOP_OPEN:
        open_pipe(link, order);
        break;
    case YK_LAPTOP_WRITE:
        link->result = write_pipe(link->pipe, order);
        break;
    case YK_LAPTOP_CLOSE:
        close_pipe(link);
        break;
    }
}

/* ---- connections */

static void free_link(uv_handle_t *poll)
{
    free(poll->data);
}

/* The link's memory stays valid until the loop runs again. */
static void close_link(struct yk_encoder_peer *link)
{
    LIST_REMOVE(link, entry);
    uv_close((uv_handle_t *)&link->poll, free_link);
    close(link->fd);
    close_pipe(link);
}

/* The first connection keeps its source, so that no other one can interrupt a presentation. */
static bool handle_name(struct yk_encoder_peer *link, const char *packet, size_t size)
{
    struct yk_id source = yk_id_from(packet);

    if (source.size != size || find_link(link->all, &source) != NULL) {
        return false;
    }
    link->source = source;
    report(link, (struct yk_laptop_report){.kind = YK_LAPTOP_CONNECTED});
    return true;
}

static bool handle_message(const struct yk_encoder_peer *link, const char *packet, size_t size)
{
    static const enum yk_presentation_end ends[YK_PRESENTING_EVENT_END] = {
        [YK_PRESENTING_SILENT] = YK_ENDED_SILENT,
        [YK_PRESENTING_BAD_RECORD] = YK_ENDED_BAD_RECORD,
        [YK_PRESENTING_BAD_VIDEO] = YK_ENDED_BAD_VIDEO,
        [YK_PRESENTING_BAD_TIME] = YK_ENDED_BAD_TIME,
        [YK_PRESENTING_TOO_LARGE] = YK_ENDED_LARGE_PICTURE,
        [YK_PRESENTING_TOO_FAST] = YK_ENDED_TOO_FAST,
        [YK_PRESENTING_FAILED] = YK_ENDED_ENCODER_FAILED};
    struct yk_presenting_message message;

    memcpy(&message, packet, sizeof message);
    if (size != sizeof message || message.event < YK_PRESENTING_KEYFRAME ||
        message.event >= YK_PRESENTING_EVENT_END) {
        return false;
    }
    if (link->pipe >= 0 && message.presentation == (uint32_t)link->presentation) {
        bool is_end = message.event != YK_PRESENTING_KEYFRAME;

        report(link, (struct yk_laptop_report){.kind = is_end ? YK_LAPTOP_ENDED
                                                              : YK_LAPTOP_WANTS_KEYFRAME,
                                               .end = ends[message.event]});
    }
    return true;
}

static void disconnect(struct yk_encoder_peer *link)
{
    close_link(link);
    if (link->source.size > 0) {
        report(link, (struct yk_laptop_report){.kind = YK_LAPTOP_DISCONNECTED});
    }
}

static void read_packets(struct yk_encoder_peer *link)
{
    for (unsigned i = 0; i < PACKETS_PER_TURN && yk_handle_is_open(&link->poll); i++) {
        char packet[YK_ID_MAX + 2] = ""; /* a longer one is cut, and invalid */
        ssize_t size = recv(link->fd, packet, sizeof packet - 1, MSG_DONTWAIT);

        if (size < 0 && errno == EAGAIN) {
            return;
        }
        if (size <= 0 || !(link->source.size == 0 ? handle_name(link, packet, (size_t)size)
                                                  : handle_message(link, packet, (size_t)size))) {
            disconnect(link);
        }
    }
}

static void on_readable(uv_poll_t *poll, int status, int events)
{
    (void)events;
    if (status == 0) {
        read_packets(poll->data);
    } else {
        disconnect(poll->data);
    }
}

void yk_encoders_report(struct yk_encoders *encoders)
{
    struct yk_encoder_peer *link = NULL;

    LIST_FOREACH (link, &encoders->links, entry) {
        if (link->result.kind == 0) {
            continue;
        }

        struct yk_laptop_report result = link->result;

        link->result = (struct yk_laptop_report){0};
        if (result.kind == YK_LAPTOP_ENDED) {
            read_packets(link); /* the encoder says why before it closes its pipe */
        }
        if (yk_handle_is_open(&link->poll)) {
            report(link, result);
        }
    }
}

/* ---- new connections */

/* At the limit, the oldest connection that has not named a source gives way. */
static bool make_room(struct yk_encoders *encoders)
{
    struct yk_encoder_peer *link = NULL;
    struct yk_encoder_peer *nameless = NULL;
    unsigned count = 0;

    LIST_FOREACH (link, &encoders->links, entry) {
        count++;
        nameless = link->source.size == 0 ? link : nameless;
    }
    if (count >= LINKS_MAX && nameless == NULL) {
        yk_log(YK_LOG_WARNING, "refused a Laptop source: %d are connected; remove one", LINKS_MAX);
        return false;
    }
    if (count >= LINKS_MAX) {
        close_link(nameless);
    }
    return true;
}

static void on_connection(uv_poll_t *poll, int status, int events)
{
    struct yk_encoders *encoders = poll->data;
    int fd = yk_encoder_socket_accept(encoders->listener);

    (void)status;
    (void)events;
    if (fd < 0) {
        return;
    }

    struct yk_encoder_peer *link = yk_allocate(sizeof *link);

    *link = (struct yk_encoder_peer){.all = encoders, .fd = fd, .pipe = -1};
    if (make_room(encoders) && yk_poll_open(poll->loop, &link->poll, fd, link, on_readable) == 0) {
        LIST_INSERT_HEAD(&encoders->links, link, entry);
    } else {
        close(fd);
        free(link);
    }
}

static int open_listener(struct yk_encoders *encoders)
{
    int fd = yk_encoder_socket_open(&encoders->address, LINKS_MAX);

    if (fd < 0) {
        return -fd;
    }
    encoders->listener = fd;
    return -yk_poll_open(encoders->surfaces->loop, &encoders->poll, fd, encoders, on_connection);
}

void yk_encoders_open(struct yk_encoders *encoders, struct yk_surfaces *surfaces)
{
    const char *own_path = getenv(YK_PRESENTING_VARIABLE);

    if (yk_local_private_socket() != NULL && (own_path == NULL || own_path[0] == 0)) {
        return;
    }
    encoders->surfaces = surfaces;

    int error = yk_presenting_address(&encoders->address) ? open_listener(encoders) : ENAMETOOLONG;

    if (error != 0) {
        yk_log(YK_LOG_WARNING,
               "Laptop sources cannot connect: cannot create %s: %s; check that path, and restart "
               "the control server",
               encoders->address.sun_path, strerror(error));
    }
}

void yk_encoders_close(struct yk_encoders *encoders)
{
    while (!LIST_EMPTY(&encoders->links)) {
        close_link(LIST_FIRST(&encoders->links));
    }
    if (yk_handle_is_open(&encoders->poll)) {
        yk_handle_close(&encoders->poll);
        close(encoders->listener);
        unlink(encoders->address.sun_path);
    }
}
