#include "screen/ts/remux.h"

#include <assert.h>
#include <bitstream/mpeg/pes.h>
#include <bitstream/mpeg/psi.h>
#include <bitstream/mpeg/ts.h>

#include "media/reception.h"

#define MAP_PID 0x20
#define ATSC_CAPTIONS "GA94\3" /* starts them in MPEG-2 user data, and in an SEI message */
#define DVB_SUBTITLES "\x20\0" /* data identifier and stream ID, before the segments */
#define LEAD_IN 8       /* null packets; libavformat needs several packets to find their size */
#define PRIMER_FRAME 32 /* bytes */
#define PRIMER_PAYLOAD (4 * PRIMER_FRAME)

_Static_assert(PMT_HEADER_SIZE + DESC05_HEADER_SIZE + PSI_CRC_SIZE +
                       YK_SLOT_END * (PMT_ES_SIZE + DESC05_HEADER_SIZE + YK_TRACK_SETUP_MAX) <=
                   PSI_MAX_SIZE,
               "all tracks fit into one PMT");

void yk_remux_init(struct yk_remux *remux, const struct yk_selector *selector)
{
    memset(remux, 0, offsetof(struct yk_remux, staged));
    remux->selector = selector;
    remux->video_counter = -1;
}

/* ---- the ring */

static void put(struct yk_remux *remux, const uint8_t *packet, uint16_t pid)
{
    size_t at = remux->written % YK_RING_SIZE;
    size_t first = YK_RING_SIZE - at < YK_TS_SIZE ? YK_RING_SIZE - at : YK_TS_SIZE;
    uint8_t copy[YK_TS_SIZE];

    assert(remux->written - remux->read <= YK_RING_SIZE - YK_TS_SIZE);
    memcpy(copy, packet, sizeof copy);
    ts_set_pid(copy, pid);
    memcpy(remux->ring + at, copy, first);
    memcpy(remux->ring, copy + first, YK_TS_SIZE - first);
    remux->written += YK_TS_SIZE;
}

size_t yk_remux_read(struct yk_remux *remux, uint8_t *out, size_t capacity)
{
    size_t at = remux->read % YK_RING_SIZE;
    size_t size = remux->written - remux->read;
    size_t first;

    size = size < capacity ? size : capacity;
    first = YK_RING_SIZE - at < size ? YK_RING_SIZE - at : size;
    memcpy(out, remux->ring + at, first);
    memcpy(out + first, remux->ring, size - first);
    remux->read += size;
    return size;
}

/* ---- streams */

static void put_section(struct yk_remux *remux, uint8_t *section, uint16_t pid)
{
    uint16_t done = 0;

    for (uint8_t counter = 0; done < PSI_HEADER_SIZE + psi_get_length(section); counter++) {
        uint8_t packet[YK_TS_SIZE] = {0}, used = 0;

        psi_split_section(packet, &used, section, &done);
        psi_split_end(packet, &used);
        ts_set_cc(packet, counter);
        put(remux, packet, pid);
    }
}

static void put_tables(struct yk_remux *remux)
{
    uint8_t section[PSI_HEADER_SIZE + PSI_MAX_SIZE] = {0}, *entry = section + PAT_HEADER_SIZE;
    struct yk_track tracks[YK_SLOT_END];

    pat_init(section);
    pat_set_length(section, PAT_PROGRAM_SIZE);
    psi_set_current(section);
    patn_init(entry);
    patn_set_program(entry, 1);
    patn_set_pid(entry, MAP_PID);
    psi_set_crc(section);
    put_section(remux, section, PAT_PID);
    for (enum yk_slot slot = 0; slot < YK_SLOT_END; slot++) {
        tracks[slot] = remux->tracks[slot];
        tracks[slot].pid = tracks[slot].pid != 0 ? (uint16_t)(YK_REMUX_FIRST_PID + slot) : 0;
    }
    yk_tracks_write(section, tracks, YK_SLOT_END);
    put_section(remux, section, MAP_PID);
}

/* LOAS frames that have no configuration, and so decode to nothing. */
static void put_latm_primer(struct yk_remux *remux)
{
    static const uint8_t header[] = {0x56, 0xe0, PRIMER_FRAME - 3};
    uint8_t packet[YK_TS_SIZE], *pes = packet + TS_HEADER_SIZE;

    memset(packet, 0x80, sizeof packet); /* useSameStreamMux */
    ts_init(packet);
    ts_set_unitstart(packet);
    ts_set_payload(packet);
    pes_init(pes);
    pes_set_streamid(pes, PES_STREAM_ID_AUDIO_MPEG);
    pes_set_length(pes, YK_TS_SIZE - TS_HEADER_SIZE - PES_HEADER_SIZE);
    pes_set_headerlength(pes, YK_TS_SIZE - TS_HEADER_SIZE - PES_HEADER_SIZE_NOPTS - PRIMER_PAYLOAD);
    for (size_t at = YK_TS_SIZE - PRIMER_PAYLOAD; at < YK_TS_SIZE; at += PRIMER_FRAME) {
        memcpy(packet + at, header, sizeof header);
    }
    for (unsigned i = 0; i < YK_REMUX_PROBE_SIZE / PRIMER_PAYLOAD; i++) {
        ts_set_cc(packet, i & 0xf);
        put(remux, packet, YK_REMUX_FIRST_PID + YK_SLOT_AUDIO);
    }
}

/* libavformat ignores LATM's stream type and recognises it only by probing, which would wait for
 * real audio and discard the keyframe. mpv probes only if the first YK_REMUX_PROBE_SIZE bytes have
 * no tables. So for LATM a longer lead-in triggers the probe, and a primer completes it at once. */
static void put_preamble(struct yk_remux *remux)
{
    bool is_latm = remux->tracks[YK_SLOT_AUDIO].codec == YK_CODEC_LATM;
    unsigned lead_in = is_latm ? YK_REMUX_PROBE_SIZE / YK_TS_SIZE + 1 : LEAD_IN;
    uint8_t padding[YK_TS_SIZE];

    ts_pad(padding);
    for (unsigned i = 0; i < lead_in; i++) {
        put(remux, padding, YK_TS_NULL_PID);
    }
    put_tables(remux);
    if (is_latm) {
        put_latm_primer(remux);
    }
}

static void end_stream(struct yk_remux *remux)
{
    remux->has_ended |= remux->is_open;
    remux->is_open = remux->wants_restart = remux->has_jumped = false;
    remux->has_audio_started = remux->has_audio_ended = false;
    remux->read = remux->written;
    remux->waiting_since = 0;
}

/* Starts a stream with the staged frame. */
static void start_stream(struct yk_remux *remux)
{
    end_stream(remux);
    remux->is_open = true;
    remux->has_whole_frames = remux->is_marked_whole;
    memcpy(remux->tracks, remux->selector->tracks, sizeof remux->tracks);
    put_preamble(remux);
    for (size_t i = 0; i < remux->staged_count; i++) {
        put(remux, remux->staged[i], YK_REMUX_FIRST_PID + YK_SLOT_VIDEO);
    }
    remux->staged_count = 0;
}

static bool has_changed(const struct yk_remux *remux, enum yk_slot slot)
{
    return !yk_track_is_same(&remux->tracks[slot], &remux->selector->tracks[slot]);
}

void yk_remux_follow(struct yk_remux *remux)
{
    if (has_changed(remux, YK_SLOT_VIDEO)) {
        end_stream(remux);
        remux->tracks[YK_SLOT_VIDEO] = remux->selector->tracks[YK_SLOT_VIDEO];
        remux->staged_count = 0;
    }
    if (remux->is_open && remux->tracks[YK_SLOT_AUDIO].pid != 0 &&
        has_changed(remux, YK_SLOT_AUDIO)) {
        remux->has_audio_ended = true;
    }
}

/* ---- packets */

/* Ended audio counts, too: the restart removes the delay that waiting for it has caused. */
static bool needs_start(const struct yk_remux *remux)
{
    return !remux->is_open || remux->wants_restart || remux->has_jumped || remux->has_audio_ended ||
           has_changed(remux, YK_SLOT_AUDIO) || remux->has_whole_frames != remux->is_marked_whole;
}

/* Keeps and scans the packets of a frame. Returns false when the frame is of no further interest.
 * Parameter sets may have a PES packet of their own, or follow other frames within one, even at
 * its end. */
static bool stage(struct yk_remux *remux, const uint8_t *packet)
{
    bool is_decided = remux->scan.entry != YK_ENTRY_UNDECIDED;
    bool is_finished = is_decided && !needs_start(remux) && !remux->has_early_parameters;

    if (remux->staged_count == YK_REMUX_STAGED_MAX || is_finished) {
        remux->staged_count = 0;
    }
    if (ts_get_unitstart(packet) &&
        (is_decided || remux->staged_count == 0 || !remux->scan.has_parameters)) {
        remux->scan = (struct yk_keyframe_scan){0};
        remux->staged_count = 0;
    } else if (remux->staged_count == 0) {
        return false;
    }
    memcpy(remux->staged[remux->staged_count++], packet, YK_TS_SIZE);
    yk_keyframe_scan(&remux->scan, remux->tracks[YK_SLOT_VIDEO].codec, packet);
    remux->has_early_parameters |= remux->scan.is_reopened;
    return true;
}

static void handle_video(struct yk_remux *remux, const uint8_t *packet, yk_time now)
{
    enum yk_keyframe_entry entry = stage(remux, packet) ? remux->scan.entry : YK_ENTRY_NONE;
    bool is_overdue;

    remux->has_608 |= ts_get_unitstart(packet) &&
                      memmem(packet, YK_TS_SIZE, ATSC_CAPTIONS, sizeof ATSC_CAPTIONS - 1) != NULL;
    if (remux->waiting_since == 0 || !needs_start(remux)) {
        remux->waiting_since = now;
    }
    /* A running stream that has keyframes can wait longer for one. */
    is_overdue =
        now - remux->waiting_since >=
        (remux->is_open && remux->key_interval != 0 ? YK_KEY_INTERVAL_MAX : YK_KEY_TIMEOUT);
    if (needs_start(remux) &&
        (entry == YK_ENTRY_KEYFRAME || (entry == YK_ENTRY_POSSIBLE && is_overdue))) {
        start_stream(remux);
    } else if (remux->is_open) {
        put(remux, packet, YK_REMUX_FIRST_PID + YK_SLOT_VIDEO);
    }
    remux->video_counter = remux->is_open ? ts_get_cc(packet) : -1;
    remux->frames += remux->is_open && ts_get_unitstart(packet);
    if (entry == YK_ENTRY_KEYFRAME) {
        remux->key_interval = remux->key_at != 0 ? now - remux->key_at : 0;
        remux->key_at = now;
        remux->staged_count = 0;
    }
}

static void handle_audio(struct yk_remux *remux, const uint8_t *packet, bool has_jumped)
{
    if (remux->has_audio_started) {
        remux->has_audio_ended |= has_jumped;
    } else {
        remux->has_audio_started =
            ts_get_unitstart(packet) && yk_selector_is_in_sync(remux->selector, ts_get_pid(packet));
    }
    if (remux->has_audio_started && !remux->has_audio_ended) {
        put(remux, packet, YK_REMUX_FIRST_PID + YK_SLOT_AUDIO);
        remux->has_new_audio = true;
    }
}

/* Without a parser, nothing removes the two bytes before DVB subtitles, and the decoder rejects
 * them. So they become a part of the PES header. */
static void handle_subtitles(struct yk_remux *remux, const uint8_t *packet, enum yk_slot slot)
{
    const size_t prefix = sizeof DVB_SUBTITLES - 1;
    uint8_t copy[YK_TS_SIZE];
    struct yk_slice payload = yk_ts_payload(packet), content = yk_ts_content(packet);

    memcpy(copy, packet, sizeof copy);
    if (remux->has_whole_frames && payload.size - content.size >= PES_HEADER_SIZE_NOPTS &&
        content.size >= prefix && memcmp(content.data, DVB_SUBTITLES, prefix) == 0) {
        copy[payload.data - packet + PES_HEADER_SIZE_NOPTS - 1] += prefix;
    }
    put(remux, copy, (uint16_t)(YK_REMUX_FIRST_PID + slot));
}

/* libavformat passes a frame on when the next one starts. So this starts one, with too few bytes to
 * be used. It repeats the counter, which the discontinuity flag permits. */
static void end_frame(struct yk_remux *remux)
{
    uint8_t packet[YK_TS_SIZE];

    memset(packet, 0xff, sizeof packet);
    ts_init(packet);
    ts_set_unitstart(packet);
    ts_set_payload(packet);
    ts_set_cc(packet, (uint8_t)remux->video_counter);
    ts_set_adaptation(packet, YK_TS_SIZE - TS_HEADER_SIZE - 2);
    tsaf_set_discontinuity(packet);
    put(remux, packet, YK_REMUX_FIRST_PID + YK_SLOT_VIDEO);
}

static bool is_full(const struct yk_remux *remux)
{
    return remux->written - remux->read > YK_RING_SIZE - YK_TS_SIZE;
}

void yk_remux_mark(struct yk_remux *remux, struct yk_marker marker)
{
    remux->is_marked_whole = marker.has_whole_frames;
    if (remux->is_open && remux->video_counter >= 0 && !is_full(remux)) {
        end_frame(remux);
    }
    remux->video_counter = -1;
}

void yk_remux_handle(struct yk_remux *remux, const uint8_t *packet, bool has_jumped, yk_time now)
{
    uint16_t pid = ts_get_pid(packet);
    enum yk_slot slot = 0;

    while (slot < YK_SLOT_END && remux->tracks[slot].pid != pid) {
        slot++;
    }
    if (pid == PAT_PID || slot == YK_SLOT_END) {
        return;
    }
    if (is_full(remux)) {
        end_stream(remux); /* the reader is too slow */
    }
    if (slot == YK_SLOT_VIDEO) {
        remux->has_jumped |= has_jumped;
        handle_video(remux, packet, now);
    } else if (remux->is_open && slot == YK_SLOT_AUDIO) {
        handle_audio(remux, packet, has_jumped);
    } else if (remux->is_open) {
        handle_subtitles(remux, packet, slot);
    }
}
