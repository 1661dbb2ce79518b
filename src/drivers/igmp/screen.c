#include "drivers/igmp/screen.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "core/wire/json.h"
#include "drivers/igmp/arrival.h"
#include "media/protocol.h"

#define CONNECT_MS 1000
#define SILENT_MS 2000   /* without a datagram, until the stream counts as missing */
#define STILL_MS 3000    /* without a new picture, until the picture counts as frozen */
#define SHOWN_MS 1000    /* for so long a new picture stays reported: a change is a frame to all */
#define UNREAD_MAX 16384 /* datagrams; more than the socket's buffer holds */
#define COUNT_PERIOD_MS 5000
#define COUNT_MAX (UINT64_C(1) << 40)
#define LOSS_STEP 5 /* percent; rounded, so that the reported text rarely changes */

struct yk_igmp_screen {
    uv_loop_t *loop;
    void *owner;
    void (*changed)(void *owner);
    void (*damaged)(void *owner);
    struct yk_id node;
    struct sockaddr_un address;
    uv_timer_t timer;
    uv_poll_t *connection; /* NULL: not connected */
    int fd;                /* the connection's socket */
    int error;             /* why it is not connected */
    int stream;            /* -1: none */
    bool is_clear;
    struct yk_screen_selection selection;
    uint64_t generation;           /* number of the last order to play */
    struct yk_screen_request text; /* the last one */
    struct yk_screen_facts facts;
    struct yk_screen_facts counted;                     /* at the end of the last period */
    uint64_t counted_at;                                /* loop time in ms */
    uint64_t lost_percent, datagrams_per_s, bits_per_s; /* in that period */
    uint64_t shown_at;             /* loop time in ms when a picture was reported */
    char reported[YK_REFUSAL_MAX]; /* the last text of yk_igmp_screen_shows */
};

static void free_handle(uv_handle_t *handle)
{
    free(handle);
}

static void free_screen(uv_handle_t *timer)
{
    free(timer->data);
}

static void disconnect(struct yk_igmp_screen *screen, int error)
{
    if (screen->connection != NULL) {
        uv_close((uv_handle_t *)screen->connection, free_handle);
        close(screen->fd);
        screen->connection = NULL;
    }
    screen->error = error;
    memset(&screen->facts, 0, sizeof screen->facts);
}

/* ---- orders */

static void send_order(struct yk_igmp_screen *screen)
{
    struct yk_screen_request request = {
        .order = YK_SCREEN_PLAY, .generation = screen->generation, .selection = screen->selection};
    uint8_t message[YK_SCREEN_MESSAGE_MAX];

    if (screen->connection == NULL || (screen->stream < 0 && !screen->is_clear)) {
        return;
    }
    if (screen->is_clear) {
        request.order = YK_SCREEN_STOP;
    }
    if (!yk_screen_send(screen->fd,
                        (struct yk_slice){message, yk_screen_request_write(&request, message)},
                        screen->stream)) {
        disconnect(screen, errno);
    }
}

void yk_igmp_screen_select(struct yk_igmp_screen *screen, struct yk_screen_selection selection)
{
    if (screen != NULL) {
        screen->selection = selection;
    }
}

void yk_igmp_screen_play(struct yk_igmp_screen *screen, int socket)
{
    if (screen == NULL) {
        return;
    }
    /* The player's user has no network (yoke-screen@.service), and must not get one with the
     * stream. The call fails with "not connected", but has its effect. */
    (void)shutdown(socket, SHUT_WR);
    screen->stream = socket;
    screen->is_clear = false;
    screen->generation++;
    screen->counted_at = uv_now(screen->loop);
    memset(&screen->counted, 0, sizeof screen->counted);
    screen->lost_percent = screen->datagrams_per_s = screen->bits_per_s = 0;
    screen->shown_at = 0;
    send_order(screen);
}

void yk_igmp_screen_hold(struct yk_igmp_screen *screen)
{
    if (screen != NULL) {
        screen->stream = -1;
        screen->is_clear = false;
    }
}

void yk_igmp_screen_clear(struct yk_igmp_screen *screen)
{
    screen->stream = -1;
    screen->is_clear = true;
    send_order(screen);
}

static void send_text(struct yk_igmp_screen *screen)
{
    uint8_t message[YK_SCREEN_MESSAGE_MAX];

    if (screen->connection != NULL &&
        !yk_screen_send(screen->fd,
                        (struct yk_slice){message, yk_screen_request_write(&screen->text, message)},
                        -1)) {
        disconnect(screen, errno);
    }
}

bool yk_igmp_screen_say(struct yk_igmp_screen *screen, const char *text, bool is_large)
{
    struct yk_slice whole = yk_slice_of(text);
    struct yk_screen_request request = {.order = YK_SCREEN_TEXT, .large = is_large};

    memcpy(request.text, text, yk_utf8_cut(whole, sizeof request.text - 1));
    if (strcmp(request.text, screen->text.text) != 0 || is_large != screen->text.large) {
        screen->text = request;
        send_text(screen);
    }
    return screen->connection != NULL;
}

/* ---- facts */

/* Counts up to now, bounded: a player that somebody took over may report any numbers. */
static uint64_t since(uint64_t now, uint64_t before)
{
    return now - before < COUNT_MAX ? now - before : COUNT_MAX;
}

static void count_packets(struct yk_igmp_screen *screen)
{
    const struct yk_screen_facts *now = &screen->facts, *before = &screen->counted;
    uint64_t ms = uv_now(screen->loop) - screen->counted_at;
    uint64_t lost = since(now->lost, before->lost);
    uint64_t all = lost + since(now->packets, before->packets);

    if (now->lost < before->lost || now->packets < before->packets ||
        now->datagrams < before->datagrams) { /* the player was started again */
        memset(&screen->counted, 0, sizeof screen->counted);
    } else if (ms >= COUNT_PERIOD_MS) {
        screen->lost_percent = all == 0 ? 0 : (lost * 100 + all - 1) / all;
        screen->datagrams_per_s = since(now->datagrams, before->datagrams) * 1000 / ms;
        screen->bits_per_s = since(now->bytes, before->bytes) * 8000 / ms;
        screen->counted_at = uv_now(screen->loop);
        screen->counted = *now;
    }
}

static yk_faults append_problem(char text[YK_REFUSAL_MAX], enum yk_playback_feature feature,
                                const char *state)
{
    enum yk_fault fault = yk_playback_fault(feature, yk_playback_parse(state));

    if (fault != YK_FAULT_NONE) {
        yk_append(text, YK_REFUSAL_MAX, ", ", "%s", yk_fault_info(fault)->detail);
    }
    return YK_FAULT_BIT(fault);
}

/* A player may report only faults of the stream. A code from a newer player is ignored. */
static enum yk_fault reported_cause(const struct yk_screen_facts *facts)
{
    const yk_faults allowed =
        YK_FAULT_BIT(YK_FAULT_UNSUPPORTED_PAYLOAD) | YK_FAULT_BIT(YK_FAULT_EMPTY_STREAM) |
        YK_FAULT_BIT(YK_FAULT_PROGRAM_MISSING) | YK_FAULT_BIT(YK_FAULT_SCRAMBLED) |
        YK_FAULT_BIT(YK_FAULT_NO_VIDEO) | YK_FAULT_BIT(YK_FAULT_DECODER_TOO_SLOW) |
        YK_FAULT_BIT(YK_FAULT_PACKET_LOSS);
    enum yk_fault fault = yk_fault_parse(yk_slice_of(facts->cause));

    return (YK_FAULT_BIT(fault) & allowed) != 0 ? fault : YK_FAULT_NONE;
}

/* Returns false unless the stream arrives and the player knows why there is no picture. */
static bool explain_stream(const struct yk_igmp_screen *screen, yk_faults *faults,
                           char text[YK_REFUSAL_MAX])
{
    const struct yk_screen_facts *facts = &screen->facts;
    enum yk_fault cause = reported_cause(facts);

    if (cause == YK_FAULT_NONE || facts->generation != screen->generation ||
        facts->silent_ms >= SILENT_MS ||
        (cause == YK_FAULT_DECODER_TOO_SLOW && facts->still_ms < STILL_MS)) {
        return false;
    }
    *faults = YK_FAULT_BIT(cause);
    snprintf(text, YK_REFUSAL_MAX, "%s", yk_fault_info(cause)->detail);
    if (facts->cause_detail[0] != '\0') {
        yk_append(text, YK_REFUSAL_MAX, " ", "(%s)", facts->cause_detail);
    }
    return true;
}

/* COMPATIBILITY: control servers up to 9424c83 match "of its packets are lost" here, and the
 * prefixes "no player at " and "screen: " below. */
static yk_faults describe_picture(const struct yk_igmp_screen *screen, char text[YK_REFUSAL_MAX])
{
    const struct yk_screen_facts *facts = &screen->facts;
    yk_faults faults = 0;
    int used = facts->width == 0
                   ? snprintf(text, YK_REFUSAL_MAX, "playing video")
                   : snprintf(text, YK_REFUSAL_MAX, "playing %s video at %ux%u", facts->codec,
                              (unsigned)facts->width, (unsigned)facts->height);

    if (screen->lost_percent > 0) {
        faults |= YK_FAULT_BIT(YK_FAULT_PACKET_LOSS);
        used += snprintf(
            text + used, YK_REFUSAL_MAX - (size_t)used, ", up to %u %% of its packets are lost",
            (unsigned)((screen->lost_percent + LOSS_STEP - 1) / LOSS_STEP * LOSS_STEP));
    }
    if (facts->second_sender[0] != 0) {
        faults |= YK_FAULT_BIT(YK_FAULT_SHARED_GROUP);
        snprintf(text + used, YK_REFUSAL_MAX - (size_t)used, ", %s sends to the same group",
                 facts->second_sender);
    }
    if (reported_cause(facts) == YK_FAULT_DECODER_TOO_SLOW) {
        faults |= YK_FAULT_BIT(YK_FAULT_DECODER_TOO_SLOW);
        yk_append(text, YK_REFUSAL_MAX, ", ", "decoder too slow");
    }
    faults |= append_problem(text, YK_PLAYBACK_SOUND, facts->sound);
    return faults | append_problem(text, YK_PLAYBACK_DECODING, facts->decoding);
}

bool yk_igmp_screen_shows(const struct yk_igmp_screen *screen, yk_faults *faults,
                          char text[YK_REFUSAL_MAX])
{
    const struct yk_screen_facts *facts = &screen->facts;
    const char *why = NULL;

    if (screen->connection == NULL) {
        *faults = YK_FAULT_BIT(YK_FAULT_PLAYER_MISSING);
        snprintf(text, YK_REFUSAL_MAX,
                 "no player at %s (%s); start yoke screen (under systemd: systemctl restart "
                 "yoke-screen@%s)",
                 screen->address.sun_path, strerror(screen->error), screen->node.text);
        return false;
    }
    if (explain_stream(screen, faults, text)) {
        return false;
    }
    if (facts->picture_ms == 0 && facts->trouble[0] != 0) {
        *faults = YK_FAULT_BIT(YK_FAULT_PLAYER_FAILED);
        snprintf(text, YK_REFUSAL_MAX, "screen: %s", facts->trouble);
        return false;
    }
    *faults = YK_FAULT_BIT(YK_FAULT_NO_PICTURE);
    if (facts->generation != screen->generation) {
        why = "waiting for the player to open the stream";
    } else if (facts->silent_ms >= SILENT_MS) {
        *faults = YK_FAULT_BIT(YK_FAULT_NO_STREAM);
        why = yk_igmp_nothing_arrives;
    } else if (facts->picture_ms == 0) {
        *faults = YK_FAULT_BIT(facts->datagrams == 0 ? YK_FAULT_NO_STREAM : YK_FAULT_NO_PICTURE);
        why = facts->datagrams == 0   ? "no stream received yet"
              : facts->waiting_ms > 0 ? "receiving the stream, waiting for a keyframe"
                                      : "receiving the stream, no frame decoded yet";
    } else if (facts->still_ms >= STILL_MS) {
        *faults = YK_FAULT_BIT(YK_FAULT_PICTURE_FROZEN);
        why = "receiving the stream, but the video is frozen; restart the source";
    }
    if (why != NULL) {
        snprintf(text, YK_REFUSAL_MAX, "%s", why);
        return false;
    }
    *faults = describe_picture(screen, text);
    return true;
}

void yk_igmp_screen_see(const struct yk_igmp_screen *screen, struct yk_stream_seen *stream)
{
    const struct yk_screen_facts *facts = &screen->facts;

    if (screen->connection == NULL || screen->stream < 0 ||
        facts->generation != screen->generation) {
        return;
    }
    *stream = (struct yk_stream_seen){.is_known = true,
                                      .arrives = facts->silent_ms < SILENT_MS,
                                      .is_measured = true,
                                      .bits_per_s = screen->bits_per_s,
                                      .datagrams_per_s = screen->datagrams_per_s,
                                      .decoder_errors = facts->decoder_errors,
                                      .delay_ms = facts->delay_ms,
                                      .dropped_frames = facts->dropped_frames,
                                      .frame_rate = facts->frame_rate,
                                      .height = facts->height,
                                      .hold_ms = facts->hold_ms,
                                      .key_frame_ms = facts->key_frame_ms,
                                      .lost_packets = facts->lost,
                                      .lost_percent = screen->lost_percent,
                                      .repaired_packets = facts->repaired,
                                      .width = facts->width};
    memcpy(stream->second_sender, facts->second_sender, sizeof stream->second_sender);
    yk_screen_fact_set(stream->decoder, sizeof stream->decoder, facts->decoder);
    yk_screen_fact_set(stream->sound, sizeof stream->sound, facts->sound);
    yk_playback_describe(stream->decoder_problem, YK_PLAYBACK_DECODING,
                         yk_playback_parse(facts->decoding));
    yk_playback_describe(stream->sound_problem, YK_PLAYBACK_SOUND, yk_playback_parse(facts->sound));
}

/* A player that somebody took over may say something else a thousand times a second. What is held
 * back here is reported after the next facts, or when the driver is polled. */
static void report_changes(struct yk_igmp_screen *screen)
{
    uint64_t now = uv_now(screen->loop);
    char text[YK_REFUSAL_MAX];
    yk_faults faults;
    bool shows;

    if (screen->stream < 0) {
        return;
    }
    shows = yk_igmp_screen_shows(screen, &faults, text);
    if (!shows && now - screen->shown_at < SHOWN_MS) {
        screen->reported[0] = 0; /* a picture that is back is reported at once */
        return;
    }
    if (strcmp(text, screen->reported) != 0) {
        screen->shown_at = shows ? now : screen->shown_at;
        memcpy(screen->reported, text, sizeof text);
        screen->changed(screen->owner);
    }
}

/* ---- the connection */

static void on_facts(uv_poll_t *connection, int status, int events)
{
    struct yk_igmp_screen *screen = connection->data;
    uint8_t message[YK_SCREEN_MESSAGE_MAX];
    struct yk_screen_facts facts;
    ssize_t size = yk_screen_receive(screen->fd, message, NULL);

    (void)status;
    (void)events;
    if (size > 0 && yk_screen_facts_read(&facts, (struct yk_slice){message, (size_t)size})) {
        if (facts.generation == screen->generation &&
            facts.key_frame_requests > screen->facts.key_frame_requests) {
            screen->damaged(screen->owner);
        }
        screen->facts = facts;
        count_packets(screen);
    } else if (size == 0 || (size < 0 && errno != EAGAIN)) {
        disconnect(screen, size == 0 ? ECONNRESET : errno);
    }
    report_changes(screen);
}

/* What came while there was no player is old: it would be shown late, and count as a picture. */
static void discard_unread(const struct yk_igmp_screen *screen)
{
    for (int i = 0; i < UNREAD_MAX && screen->stream >= 0; i++) {
        if (recv(screen->stream, NULL, 0, MSG_DONTWAIT) < 0) {
            return;
        }
    }
}

static void try_to_connect(uv_timer_t *timer)
{
    struct yk_igmp_screen *screen = timer->data;
    uv_poll_t *connection;
    int fd;

    if (screen->connection != NULL) {
        return;
    }
    fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    connection = fd < 0 ? NULL : malloc(sizeof *connection);
    if (connection == NULL ||
        connect(fd, (const struct sockaddr *)&screen->address, sizeof screen->address) != 0 ||
        uv_poll_init(screen->loop, connection, fd) != 0) {
        screen->error = errno;
        free(connection);
        if (fd >= 0) {
            close(fd);
        }
        return;
    }
    connection->data = screen;
    screen->connection = connection;
    screen->fd = fd;
    uv_poll_start(connection, UV_READABLE, on_facts);
    discard_unread(screen);
    send_order(screen);
    send_text(screen);
}

struct yk_igmp_screen *yk_igmp_screen_open(uv_loop_t *loop, const char *node_id, void *owner,
                                           void (*changed)(void *owner),
                                           void (*damaged)(void *owner))
{
    struct yk_igmp_screen *screen = calloc(1, sizeof *screen);

    if (screen == NULL || !yk_id_parse(&screen->node, yk_slice_of(node_id))) {
        free(screen);
        return NULL;
    }
    screen->loop = loop;
    screen->owner = owner;
    screen->changed = changed;
    screen->damaged = damaged;
    screen->stream = screen->fd = -1;
    screen->text.order = YK_SCREEN_TEXT;
    yk_screen_address(&screen->address, &screen->node);
    uv_timer_init(loop, &screen->timer);
    screen->timer.data = screen;
    uv_timer_start(&screen->timer, try_to_connect, CONNECT_MS, CONNECT_MS);
    try_to_connect(&screen->timer);
    return screen;
}

void yk_igmp_screen_close(struct yk_igmp_screen *screen)
{
    disconnect(screen, 0);
    uv_close((uv_handle_t *)&screen->timer, free_screen);
}
