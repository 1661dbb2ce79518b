#include "snooper/outputs.h"

#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>
#include <unistd.h>

#include "base/interface.h"
#include "base/name.h"
#include "command/print.h"
#include "snooper/media_print.h"

#define REPORT_EVERY (2 * YK_SECOND)

struct output {
    struct yk_stream streams[YK_STREAMS_MAX];
    int epoll; /* watches all sockets; the data of an event is the stream's index */
    yk_time report_due;
    int ifindex; /* the interface on which groups are joined */
    struct in_addr address;
    bool received, full_reported, far_reported, interface_reported;
};

static bool is_wanted(const struct yk_options *options)
{
    return options->media;
}

static bool is_json(const struct yk_snoop *snoop)
{
    return snoop->options->json;
}

static bool open_output(void *self, const struct yk_snoop *snoop, struct yk_refusal *why)
{
    struct output *output = self;

    (void)snoop;
    output->epoll = epoll_create1(EPOLL_CLOEXEC);
    if (output->epoll < 0) {
        return yk_refuse(why, YK_EXIT_INTERNAL,
                         "--media: out of file descriptors; raise the limit (ulimit -n)");
    }
    for (size_t i = 0; i < YK_STREAMS_MAX; i++) {
        output->streams[i].socket.fd = -1;
    }
    return true;
}

/* ---- choosing the streams */

static struct yk_stream *find(struct output *output, const struct yk_id *id)
{
    for (size_t i = 0; i < YK_STREAMS_MAX; i++) {
        if (yk_id_equal(&output->streams[i].id, id)) {
            return &output->streams[i];
        }
    }
    return NULL;
}

/* Returns a free entry, else that of a producer that is silent. */
static struct yk_stream *find_slot(struct output *output, const struct yk_snoop *snoop)
{
    const struct yk_id none = {.size = 0};
    struct yk_stream *slot = find(output, &none);

    for (size_t i = 0; slot == NULL && i < YK_STREAMS_MAX; i++) {
        if (!yk_peers_is_live(&snoop->observer->site.peers, &output->streams[i].id)) {
            slot = &output->streams[i];
        }
    }
    return slot;
}

static void close_socket(struct yk_stream *stream)
{
    if (stream->socket.fd >= 0) {
        stream->lost += yk_stream_lost(&stream->socket);
        yk_stream_close(&stream->socket);
    }
}

/* Removes the socket from epoll: a reserved socket stays open when it is released. */
static void unwatch(struct output *output, struct yk_stream *stream)
{
    if (stream->socket.fd >= 0) {
        epoll_ctl(output->epoll, EPOLL_CTL_DEL, stream->socket.fd, NULL);
    }
    close_socket(stream);
}

static void leave(struct output *output, const struct yk_snoop *snoop, struct yk_stream *stream,
                  struct yk_timestamp at, const char *reason)
{
    char sum[160], words[256];

    yk_stream_sum_text(sum, stream, at.now);
    snprintf(words, sizeof words, "left: %s; total: %s", reason, sum);
    yk_stream_print(stream, is_json(snoop), at, "left", words);
    unwatch(output, stream);
    *stream = (struct yk_stream){.socket = {.fd = -1}};
}

/* Joins the stream's group. After a failure the next announcement tries again; only a new reason
 * is printed. */
static void join(struct output *output, const struct yk_snoop *snoop, struct yk_stream *stream,
                 struct yk_timestamp at)
{
    struct epoll_event event = {.events = EPOLLIN,
                                .data.u32 = (uint32_t)(stream - output->streams)};
    struct yk_refusal why = {.text = ""};

    if (yk_interface_find(snoop->access.network.interface, &output->ifindex, &output->address,
                          &why) &&
        yk_stream_open(&stream->socket, &stream->target, output->ifindex, output->address, &why) &&
        epoll_ctl(output->epoll, EPOLL_CTL_ADD, stream->socket.fd, &event) != 0) {
        yk_refuse(&why, YK_EXIT_INTERNAL,
                  "cannot poll the socket; raise the open file limit (ulimit -n)");
        close_socket(stream);
    }
    if (stream->socket.fd < 0) {
        bool is_new = strcmp(stream->problem, why.text) != 0;

        snprintf(stream->problem, sizeof stream->problem, "%s", why.text);
        if (is_new) {
            yk_stream_print(stream, is_json(snoop), at, "unmeasured", stream->problem);
        }
        return;
    }
    stream->problem[0] = '\0';
    stream->meter.window_since = at.now;
    yk_stream_print(stream, is_json(snoop), at, "joined", "joined; waiting for the first packet");
}

static void print_full(struct output *output, const struct yk_id *id)
{
    if (!output->full_reported) {
        output->full_reported = true;
        yk_print_error(
            "%s and others are not measured: the limit is %d groups; select one with --media %s",
            id->text, YK_STREAMS_MAX, id->text);
    }
}

static void begin(struct output *output, const struct yk_snoop *snoop, const struct yk_frame *frame,
                  const struct yk_stream_address *target, enum yk_stream_media media,
                  struct yk_timestamp at)
{
    struct yk_stream *stream = find_slot(output, snoop);

    if (stream == NULL) {
        print_full(output, &frame->origin);
        return;
    }
    if (stream->id.size > 0) {
        leave(output, snoop, stream, at, "the source is offline and the group limit was reached");
    }
    stream->id = frame->origin;
    stream->is_encrypted = yk_media_is_sealed(frame->as.ann.media);
    stream->target = *target;
    if (media == YK_STREAM_GROUP) {
        join(output, snoop, stream, at);
        return;
    }
    snprintf(stream->problem, sizeof stream->problem,
             "its media has no usable group and port; assign the source a group in 239.0.0.0/8");
    yk_stream_print(stream, is_json(snoop), at, "unmeasured", stream->problem);
}

static bool is_called(struct yk_slice announced, const char *word)
{
    char name[YK_NAME_BYTES_MAX + 1];

    if (announced.size == 0) {
        return false;
    }
    snprintf(name, sizeof name, "%.*s", (int)announced.size, (const char *)announced.data);
    return yk_name_equal(word, name);
}

/* True for the producer that the options name by id, name or alias, or for every one when they
 * name none. */
static bool is_chosen(const struct yk_snoop *snoop, const struct yk_frame *frame)
{
    const char *producer = snoop->options->producer;

    if (frame->as.ann.role != YK_ROLE_PRODUCER || producer == NULL) {
        return frame->as.ann.role == YK_ROLE_PRODUCER;
    }
    return yk_name_equal(producer, frame->origin.text) || is_called(frame->as.ann.name, producer) ||
           is_called(frame->as.ann.alias, producer);
}

/* Here, the group of such a source can only carry another one's stream. */
static bool is_out_of_reach(struct output *output, const struct yk_snoop *snoop,
                            const struct yk_received_frame *received)
{
    const struct yk_peer *peer =
        yk_peers_find(&snoop->observer->site.peers, &received->frame.origin);

    if (peer == NULL || yk_reaches(yk_peer_place(peer), YK_OWN_NETWORK)) {
        return false;
    }
    if (!output->far_reported) {
        yk_print_error("--media: %s is in another network and its stream is not routed; measure "
                       "such sources in their own network",
                       peer->entry.id.text);
    }
    output->far_reported = true;
    return true;
}

/* Repeated at each announcement, because the interface may appear later or be replaced. */
static void join_media_interface(struct output *output, const struct yk_snoop *snoop,
                                 const struct yk_stream *stream)
{
    const char *interface = snoop->access.media_interface;
    struct yk_refusal why;

    if (interface[0] == '\0' || stream == NULL || stream->socket.fd < 0 ||
        stream->socket.reserved) {
        return;
    }
    if (!yk_stream_join_also(&stream->socket, interface, &why) && !output->interface_reported) {
        output->interface_reported = true;
        yk_print_error("--media: not measuring on driver.interface: %s", why.text);
    }
}

static void on_frame(void *self, const struct yk_snoop *snoop, struct yk_timestamp at,
                     const struct yk_received_frame *received)
{
    struct output *output = self;
    struct yk_stream *stream;
    struct yk_stream_address target;
    enum yk_stream_media media;

    if (received->verdict != YK_DROP_NONE || received->frame.type != YK_TYPE_ANN ||
        !is_chosen(snoop, &received->frame)) {
        return;
    }
    output->received = true;
    if (is_out_of_reach(output, snoop, received)) {
        return;
    }
    media =
        yk_stream_target_read(&target, received->frame.as.ann.media, snoop->access.network.group);
    stream = find(output, &received->frame.origin);
    if (stream != NULL &&
        (media == YK_STREAM_NO_GROUP || !yk_stream_address_equal(&stream->target, &target) ||
         stream->is_encrypted != yk_media_is_sealed(received->frame.as.ann.media))) {
        leave(output, snoop, stream, at,
              media == YK_STREAM_NO_GROUP ? "the source no longer announces a group"
                                          : "the source's media changed");
        stream = NULL;
    }
    if (stream == NULL && media != YK_STREAM_NO_GROUP) {
        begin(output, snoop, &received->frame, &target, media, at);
    } else if (stream != NULL && stream->socket.fd < 0 && media == YK_STREAM_GROUP) {
        join(output, snoop, stream, at);
    }
    join_media_interface(output, snoop, find(output, &received->frame.origin));
}

/* A stream is left when its producer says bye. A producer that only becomes silent may still
 * send its stream, so it is still measured. */
static void changed(void *self, const struct yk_snoop *snoop, struct yk_timestamp at,
                    const struct yk_change *change)
{
    struct yk_stream *stream = change->kind == YK_CHANGE_NODE_GONE ? find(self, &change->id) : NULL;

    if (stream != NULL) {
        leave(self, snoop, stream, at, "the source was stopped");
    }
}

/* ---- measuring */

static void print_change(const struct yk_snoop *snoop, const struct yk_stream *stream,
                         struct yk_timestamp at, enum yk_meter_change change, yk_time gap)
{
    char words[64], duration[32];

    switch (change) {
    case YK_METER_STARTED:
        yk_stream_print(stream, is_json(snoop), at, "present", "first packet received");
        break;
    case YK_METER_RESUMED:
        snprintf(words, sizeof words, "resumed after a gap of %s", yk_duration(duration, gap));
        yk_stream_print(stream, is_json(snoop), at, "present", words);
        break;
    case YK_METER_SILENT:
        yk_stream_print(stream, is_json(snoop), at, "silent", "stream interrupted");
        break;
    case YK_METER_SAME:
        break;
    }
}

static void count(const struct yk_snoop *snoop, struct yk_stream *stream, struct yk_timestamp at)
{
    uint64_t packets, bytes;
    enum yk_meter_change change;
    yk_time gap;

    yk_stream_read(&stream->socket, &packets, &bytes);
    change = yk_meter_count(&stream->meter, packets, bytes, at.now, &gap);
    print_change(snoop, stream, at, change, gap);
}

static int descriptor(const void *self)
{
    return ((const struct output *)self)->epoll;
}

static bool ready(void *self, const struct yk_snoop *snoop, struct yk_timestamp at)
{
    struct output *output = self;
    struct epoll_event events[YK_STREAMS_MAX];
    int found = epoll_wait(output->epoll, events, YK_STREAMS_MAX, 0);

    for (int i = 0; i < found; i++) {
        count(snoop, &output->streams[events[i].data.u32], at);
    }
    return true;
}

/* A new address or a replaced network interface ends the membership in the kernel: joins all
 * groups again. */
static void follow_interface(struct output *output, const struct yk_snoop *snoop,
                             struct yk_timestamp at)
{
    struct yk_refusal why;
    struct in_addr address;
    int ifindex;

    if (!yk_interface_find(snoop->access.network.interface, &ifindex, &address, &why) ||
        (ifindex == output->ifindex && address.s_addr == output->address.s_addr)) {
        return;
    }
    for (size_t i = 0; i < YK_STREAMS_MAX; i++) {
        if (output->streams[i].socket.fd >= 0) {
            unwatch(output, &output->streams[i]);
            join(output, snoop, &output->streams[i], at);
        }
    }
}

static void report(struct output *output, const struct yk_snoop *snoop, struct yk_timestamp at)
{
    char words[160];

    for (size_t i = 0; i < YK_STREAMS_MAX; i++) {
        struct yk_stream *stream = &output->streams[i];

        if (stream->id.size == 0 || stream->problem[0] != '\0') {
            continue;
        }
        stream->rates = yk_meter_next_rates(&stream->meter, at.now);
        if (!snoop->options->quiet) {
            yk_stream_print(stream, is_json(snoop), at, "rate",
                            yk_stream_rate_text(words, stream, at.now));
        }
    }
}

static yk_time deadline(const void *self)
{
    const struct output *output = self;
    yk_time due = output->report_due;

    for (size_t i = 0; i < YK_STREAMS_MAX; i++) {
        yk_time its = yk_meter_deadline(&output->streams[i].meter);

        due = its < due ? its : due;
    }
    return due;
}

static bool flush(void *self, const struct yk_snoop *snoop, struct yk_refusal *why)
{
    struct output *output = self;
    struct yk_timestamp at = snoop->passed;

    for (size_t i = 0; i < YK_STREAMS_MAX; i++) {
        struct yk_stream *stream = &output->streams[i];

        if (yk_meter_deadline(&stream->meter) <= at.now) {
            count(snoop, stream, at); /* unread packets are no gap */
            print_change(snoop, stream, at, yk_meter_pass(&stream->meter, at.now), 0);
        }
    }
    if (at.now >= output->report_due) {
        if (output->report_due != 0) {
            follow_interface(output, snoop, at);
            report(output, snoop, at);
        }
        output->report_due = at.now + REPORT_EVERY;
    }
    return yk_snoop_flush_output(self, snoop, why);
}

static void print_nobody(const struct yk_snoop *snoop)
{
    const char *producer = snoop->options->producer;

    if (producer != NULL) {
        yk_print_error("--media %s: no source with this ID or name; see yoke list", producer);
    } else {
        yk_print_error("--media: no sources found; see yoke list");
    }
}

static enum yk_exit close_output(void *self, const struct yk_snoop *snoop, struct yk_timestamp at)
{
    struct output *output = self;

    ready(output, snoop, at);
    for (size_t i = 0; i < YK_STREAMS_MAX; i++) {
        if (output->streams[i].id.size > 0) {
            leave(output, snoop, &output->streams[i], at, "exiting");
        }
    }
    if (snoop->started && !output->received) {
        print_nobody(snoop);
    }
    close(output->epoll);
    return YK_EXIT_OK;
}

const struct yk_output yk_output_media = {
    .is_wanted = is_wanted,
    .size = sizeof(struct output),
    .open = open_output,
    .received = on_frame,
    .changed = changed,
    .flush = flush,
    .descriptor = descriptor,
    .ready = ready,
    .deadline = deadline,
    .close = close_output,
};
