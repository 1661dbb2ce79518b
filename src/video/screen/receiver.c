#include "screen/receiver.h"

#include <bitstream/mpeg/ts.h>
#include <stdio.h>

#include "media/reception.h"

#define OTHER_MEMORY (10 * YK_SECOND)
#define CAUSE_DELAY_PLAYING (300 * YK_MS)
#define DISTURBANCE_MEMORY (2 * YK_SECOND)
#define FOREIGN_MAX 8
#define QUICK_START (2500 * YK_MS)      /* keyframes every 2 s, from a sender with bursts */
#define SPARSE_MEMORY (600 * YK_SECOND) /* scene cuts add keyframes only for a while */

/* ---- packets */

static void select_tracks(struct yk_receiver *receiver)
{
    yk_selector_update(&receiver->selector, receiver->remux.is_open);
    yk_remux_follow(&receiver->remux);
}

static void handle_null_packet(struct yk_receiver *receiver, const uint8_t *packet)
{
    struct yk_marker marker;

    if (yk_marker_read(&marker, packet)) {
        yk_timing_mark(&receiver->timing, marker);
        yk_remux_mark(&receiver->remux, marker);
    }
}

static void play_packet(struct yk_receiver *receiver, const uint8_t *packet, bool has_jumped)
{
    yk_time key_at = receiver->remux.key_at;

    yk_timing_handle(&receiver->timing, packet, has_jumped, receiver->heard_at);
    yk_remux_handle(&receiver->remux, packet, has_jumped, receiver->heard_at);
    receiver->is_damaged &= receiver->remux.key_at == key_at;
    if (receiver->timing.marker.sends_key_frames) {
        receiver->live_at = receiver->heard_at;
    } else if (key_at > receiver->live_at && receiver->heard_at - key_at > QUICK_START) {
        receiver->sparse_until = receiver->heard_at + SPARSE_MEMORY;
    }
}

static void handle_packet(void *context, struct yk_slice bytes)
{
    struct yk_receiver *receiver = context;
    const struct yk_track *chosen = receiver->selector.tracks;
    const uint8_t *packet = bytes.data;
    uint16_t pid = ts_get_pid(packet), video;
    bool is_clear = ts_get_scrambling(packet) == 0, is_table;
    struct yk_packet_report report;

    if (pid == YK_TS_NULL_PID) {
        handle_null_packet(receiver, packet);
        return;
    }
    if (ts_get_transporterror(packet)) {
        return;
    }
    report = yk_pids_handle(&receiver->pids, packet);
    is_table = is_clear && yk_tables_handle(&receiver->tables, &receiver->pids, packet);
    if (is_table || ts_get_unitstart(packet)) {
        select_tracks(receiver);
    }
    video = chosen[YK_SLOT_VIDEO].pid;
    /* Gaps in other programs or in tables do not damage the picture. */
    if (video == 0 || pid == video || (!is_table && pid == chosen[YK_SLOT_AUDIO].pid)) {
        receiver->packets++;
        receiver->lost += report.lost;
        receiver->disturbed_at = report.lost > 0 ? receiver->heard_at : receiver->disturbed_at;
    }
    if (video != 0 && pid == video && ts_has_payload(packet)) {
        receiver->pictures_at = receiver->heard_at;
        receiver->is_damaged |= report.lost > 0;
    }
    if (is_clear && !report.is_repeated) {
        play_packet(receiver, packet, report.has_jumped);
    }
}

/* ---- datagrams */

static void see_foreign(struct yk_receiver *receiver, struct yk_slice datagram)
{
    struct yk_rtp rtp = {0};

    receiver->foreign += receiver->foreign < FOREIGN_MAX;
    receiver->is_foreign_rtp =
        yk_rtp_parse(&rtp, datagram) && rtp.source == receiver->foreign_rtp.source;
    receiver->foreign_rtp = (struct yk_rtp){.source = rtp.source, .type = rtp.type};
}

static void handle_ordered(void *context, struct yk_slice datagram)
{
    struct yk_receiver *receiver = context;

    if (yk_framing_handle(&receiver->framing, datagram,
                          (struct yk_ts_sink){handle_packet, receiver})) {
        receiver->foreign -= receiver->foreign > 0;
    } else {
        see_foreign(receiver, datagram);
    }
}

/* Keepalives and short RTCP reports must not flush the datagrams that wait for reordering. */
static bool is_stray(const struct yk_receiver *receiver, struct yk_slice datagram)
{
    return datagram.size == 0 || (datagram.size < YK_TS_SIZE && !ts_validate(datagram.data) &&
                                  !yk_framing_continues(&receiver->framing, datagram));
}

/* The rest of a split packet, or an M2TS prefix, can look like an RTP header. */
static void handle_datagram(struct yk_receiver *receiver, struct yk_slice datagram, yk_time now)
{
    struct yk_reorder *reorder = &receiver->reorder;
    struct yk_rtp rtp;
    bool has_header = yk_rtp_parse(&rtp, datagram);
    bool is_known =
        has_header && reorder->is_rtp && rtp.source == reorder->source && rtp.type == reorder->type;
    bool may_be_rtp = has_header && yk_framing_aligned(datagram).stride == 0;

    if (is_known ||
        (may_be_rtp && (reorder->is_rtp || receiver->framing.held == 0) && yk_rtp_has_ts(&rtp))) {
        yk_reorder_rtp(reorder, &rtp, now);
    } else if ((may_be_rtp && reorder->is_rtp) || is_stray(receiver, datagram)) {
        see_foreign(receiver, datagram); /* such as RTCP or FEC on the same port */
    } else {
        yk_repair_handle(&receiver->repair, datagram, now);
    }
}

/* ---- senders */

void yk_receiver_cut_sender(struct yk_receiver *receiver)
{
    receiver->sender.port = 0;
    receiver->closed_at = receiver->sparse_until = 0;
    receiver->foreign = 0;
    receiver->is_damaged = false;
    receiver->is_resuming = false;
    receiver->framing = (struct yk_framing){0};
    receiver->selector = (struct yk_selector){.tables = &receiver->tables,
                                              .pids = &receiver->pids,
                                              .preferences = receiver->selector.preferences,
                                              .fault = YK_FAULT_EMPTY_STREAM};
    yk_reorder_init(&receiver->reorder, &receiver->pids, &receiver->framing,
                    (struct yk_ts_sink){handle_ordered, receiver});
    yk_repair_init(&receiver->repair, &receiver->reorder);
    receiver->timing = (struct yk_timing){.selector = &receiver->selector};
    yk_pids_init(&receiver->pids);
    yk_tables_reset(&receiver->tables);
    yk_remux_init(&receiver->remux, &receiver->selector);
}

void yk_receiver_start(struct yk_receiver *receiver, struct yk_preferences preferences)
{
    memset(receiver, 0, offsetof(struct yk_receiver, framing));
    receiver->selector.preferences = preferences;
    yk_decryption_start(&receiver->decryption, &preferences.selection.key);
    yk_receiver_cut_sender(receiver);
}

static bool is_same(struct yk_address a, struct yk_address b)
{
    return a.port == b.port && memcmp(a.ip, b.ip, sizeof a.ip) == 0;
}

/* True when the present sender is silent, or sends no pictures and this one may: anybody can fill
 * a group with datagrams, and be the first. */
static bool may_replace(const struct yk_receiver *receiver, struct yk_slice datagram, yk_time now)
{
    struct yk_rtp rtp;
    struct yk_slice stream = yk_rtp_parse(&rtp, datagram) ? rtp.payload : datagram;

    return receiver->sender.port == 0 || now - receiver->heard_at >= YK_SENDER_TIMEOUT ||
           (now - receiver->pictures_at >= YK_PICTURES_TIMEOUT && stream.size >= YK_TS_SIZE &&
            (ts_validate(stream.data) || yk_framing_aligned(datagram).stride != 0));
}

/* Frames after an outage build on the picture from before it, such as a slide that has been
 * withdrawn since. Starting anew is quick only if the sender offers keyframes. */
static bool is_outdated(const struct yk_receiver *receiver, yk_time now)
{
    return receiver->timing.marker.sends_key_frames &&
           now - receiver->heard_at >= YK_STILL_MS * YK_MS;
}

/* Two mixed streams cannot be decoded, so one sender is used. */
static bool admit(struct yk_receiver *receiver, struct yk_address from, struct yk_slice datagram,
                  yk_time now)
{
    bool is_new = !is_same(from, receiver->sender);

    if (is_new || is_outdated(receiver, now)) {
        bool was_open = receiver->remux.is_open;

        if (!may_replace(receiver, datagram, now)) {
            receiver->other = from;
            receiver->other_at = now;
            return false;
        }
        yk_receiver_cut_sender(receiver);
        receiver->remux.has_ended = was_open;
        receiver->is_resuming = !is_new;
        receiver->sender = from;
        /* It was early, as a restarted encoder is, so its first keyframe was dropped. */
        if (is_same(from, receiver->other)) {
            receiver->other.port = 0;
            receiver->is_resuming = true;
        }
        receiver->pictures_at = now;
    }
    receiver->heard_at = now;
    return true;
}

static bool is_foreign(const struct yk_receiver *receiver)
{
    return receiver->selector.fault == YK_FAULT_EMPTY_STREAM &&
           receiver->foreign > (receiver->packets > 0 ? FOREIGN_MAX / 2 : 0);
}

/* Returns true when a stream has ended since the last call. */
static bool conclude(struct yk_receiver *receiver)
{
    enum yk_fault fault =
        is_foreign(receiver) ? YK_FAULT_UNSUPPORTED_PAYLOAD : receiver->selector.fault;
    bool has_ended = receiver->remux.has_ended;

    if (receiver->fault == YK_FAULT_NONE) {
        receiver->fault_at = receiver->heard_at;
    }
    receiver->fault = fault;
    if (receiver->remux.is_open) {
        receiver->closed_at = 0;
        receiver->is_resuming = false;
    } else if (receiver->closed_at == 0) {
        receiver->closed_at = receiver->heard_at;
    }
    receiver->remux.has_ended = false;
    /* The counters miss a loss of 16 packets, and that of a frame's end until the next frame. */
    if (receiver->repair.has_failed) {
        receiver->is_damaged = true;
        receiver->disturbed_at = receiver->heard_at;
    }
    receiver->repaired += receiver->repair.repaired;
    receiver->repair.has_failed = false;
    receiver->repair.repaired = 0;
    return has_ended;
}

bool yk_receiver_handle(struct yk_receiver *receiver, struct yk_address from,
                        struct yk_slice datagram, yk_time now)
{
    if (!yk_decryption_handle(&receiver->decryption, &from, &datagram, now)) {
        if (receiver->sender.port != 0 && !is_same(from, receiver->sender)) {
            receiver->other = from;
            receiver->other_at = now;
        }
        return false;
    }
    if (!admit(receiver, from, datagram, now)) {
        return false;
    }
    receiver->datagrams++;
    receiver->bytes += datagram.size;
    yk_pids_advance(&receiver->pids, now);
    handle_datagram(receiver, datagram, now);
    return conclude(receiver);
}

bool yk_receiver_tick(struct yk_receiver *receiver, yk_time now)
{
    if (receiver->sender.port == 0) {
        return false;
    }
    yk_repair_expire(&receiver->repair, now);
    yk_reorder_expire(&receiver->reorder, now);
    select_tracks(receiver);
    return conclude(receiver);
}

/* ---- facts */

static const struct yk_pid *pid_of(const struct yk_receiver *receiver, enum yk_slot slot)
{
    return yk_pids_find(&receiver->pids, receiver->remux.tracks[slot].pid);
}

/* Interpolated within the last PES packet, which can hold a third of a second of audio. */
static double end_of(const struct yk_pid *pid, yk_time flow)
{
    double clock = yk_pid_clock(pid, flow), end = pid->timestamp + yk_pid_interval(pid);

    return clock < end ? clock : end;
}

struct yk_supply yk_receiver_supply(const struct yk_receiver *receiver, yk_time now)
{
    const struct yk_timing *timing = &receiver->timing;
    const struct yk_remux *remux = &receiver->remux;
    uint16_t audio = remux->tracks[YK_SLOT_AUDIO].pid;
    yk_time flow = receiver->pids.flow;
    bool needs_key_frame =
        remux->is_open ? receiver->is_damaged || remux->wants_restart : receiver->is_resuming;

    return (struct yk_supply){
        .is_open = remux->is_open,
        .has_audio = remux->is_open && audio != 0 && !remux->has_audio_ended,
        .has_audio_ended = remux->has_audio_ended,
        .has_bad_audio = receiver->selector.has_bad_audio,
        .flow = flow,
        .frames = remux->frames,
        .video_end = end_of(pid_of(receiver, YK_SLOT_VIDEO), flow),
        .audio_end = end_of(pid_of(receiver, YK_SLOT_AUDIO), flow),
        .audio_lag = yk_selector_audio_lag(&receiver->selector, audio),
        .frame_interval = yk_pid_interval(pid_of(receiver, YK_SLOT_VIDEO)),
        .has_whole_frames = remux->has_whole_frames,
        .has_own_shape = timing->has_marker && timing->marker.has_own_shape,
        .wants_key_frame = needs_key_frame && timing->marker.sends_key_frames,
        .starts_quickly = timing->marker.sends_key_frames ||
                          (remux->key_at != 0 && now >= receiver->sparse_until),
        .is_disturbed = now - receiver->disturbed_at < DISTURBANCE_MEMORY,
        .is_timed = remux->is_open && !remux->has_jumped && timing->clock.count > 0,
        .is_immediate = yk_timing_is_immediate(timing),
        .video_ready = yk_timing_ready(timing, now),
        .due = yk_timing_position(timing, now)};
}

unsigned yk_receiver_frames_after(const struct yk_receiver *receiver, double position)
{
    const struct yk_remux *remux = &receiver->remux;
    unsigned begun = yk_pid_count_after(pid_of(receiver, YK_SLOT_VIDEO), position);
    unsigned unfinished = remux->video_counter >= 0, in_parser = !remux->has_whole_frames;
    unsigned held = unfinished + in_parser + receiver->timing.held_frames;

    return begun > held ? begun - held : 0;
}

static void report_cause(const struct yk_receiver *receiver, struct yk_screen_facts *facts)
{
    yk_time delay = receiver->remux.frames > 0 ? CAUSE_DELAY_PLAYING : YK_CAUSE_DELAY;
    char detail[sizeof facts->cause_detail] = "not MPEG-TS";

    if (receiver->fault == YK_FAULT_NONE || receiver->heard_at - receiver->fault_at < delay) {
        return;
    }
    if (!is_foreign(receiver)) {
        yk_selector_explain(&receiver->selector, detail, sizeof detail);
    } else if (receiver->is_foreign_rtp) {
        snprintf(detail, sizeof detail, "RTP payload type %u, not MPEG-TS",
                 receiver->foreign_rtp.type);
    }
    yk_screen_cause_set(facts, receiver->fault, detail);
}

static void write_sender(char *out, size_t capacity, struct yk_address from)
{
    if (from.port != 0) {
        snprintf(out, capacity, "%u.%u.%u.%u:%u", from.ip[0], from.ip[1], from.ip[2], from.ip[3],
                 from.port);
    }
}

void yk_receiver_report(const struct yk_receiver *receiver, struct yk_screen_facts *facts,
                        yk_time since, yk_time now)
{
    double interval = yk_pid_interval(pid_of(receiver, YK_SLOT_VIDEO));

    facts->datagrams = receiver->datagrams;
    facts->bytes = receiver->bytes;
    facts->packets = receiver->packets;
    facts->lost = receiver->lost;
    facts->repaired = receiver->repaired;
    facts->hold_ms = (uint64_t)(yk_timing_hold(&receiver->timing) * 1000 + 0.5);
    facts->silent_ms = (now - (receiver->heard_at != 0 ? receiver->heard_at : since)) / YK_MS;
    facts->key_frame_ms = receiver->remux.key_interval / YK_MS;
    facts->waiting_ms = receiver->closed_at != 0 ? (now - receiver->closed_at) / YK_MS : 0;
    facts->frame_rate = interval > 1 ? 1 : interval > 0 ? (uint64_t)(1 / interval + 0.5) : 0;
    report_cause(receiver, facts);
    yk_decryption_report(&receiver->decryption, facts, now);
    write_sender(facts->sender, sizeof facts->sender, receiver->sender);
    if (receiver->other.port != 0 && now - receiver->other_at < OTHER_MEMORY) {
        write_sender(facts->second_sender, sizeof facts->second_sender, receiver->other);
    }
}
