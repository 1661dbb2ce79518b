#include "gateway/child.h"

#include <poll.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/isolate.h"
#include "base/packet.h"
#include "gateway/copier.h"
#include "media/cipher.h"
#include "media/sandbox.h"
#include "screen/damage.h"
#include "screen/datagram.h"
#include "screen/receiver.h"

#define MEMORY_MAX ((size_t)256 << 20)
#define TURN_MAX 512 /* datagrams */
#define GATHER_MS 10 /* waking up for each datagram would cost more than all other work */
#define POLL_MS 50
#define FACTS_PERIOD (250 * YK_MS)

struct child {
    struct yk_bytes out;
    struct yk_copier copier;
    struct yk_damage damage;
    yk_time started_at, moved_at, facts_at;
    uint64_t frames, picture_ms;
    struct yk_receiver receiver;
};

static void flush(struct child *child)
{
    for (size_t done = 0; done < child->out.size;) {
        ssize_t size = write(YK_CHILD_CHANNEL, child->out.data + done, child->out.size - done);

        if (size < 0) {
            _exit(YK_EXIT_OK);
        }
        done += (size_t)size;
    }
    child->out.size = 0;
}

/* Returns false if datagrams remain. */
static bool receive(struct child *child, int socket, yk_time now)
{
    struct yk_stream_datagram datagram;
    bool has_ended = false;
    unsigned count = 0;

    for (; count < TURN_MAX && yk_stream_datagram_receive(&datagram, socket); count++) {
        has_ended |= yk_receiver_handle(&child->receiver, datagram.sender, datagram.bytes, now);
    }
    if (yk_receiver_tick(&child->receiver, now) || has_ended) {
        yk_copier_close(&child->copier);
    }
    return count < TURN_MAX;
}

static void copy(struct child *child, yk_time now)
{
    struct yk_remux *remux = &child->receiver.remux;
    bool is_playable = remux->tracks[YK_SLOT_VIDEO].codec == YK_CODEC_H264;
    uint8_t packet[YK_TS_SIZE];

    if (!remux->is_open) {
        return;
    }
    if (child->copier.out == NULL) {
        yk_copier_open(&child->copier, remux, &child->out);
    }
    while (is_playable && yk_remux_read(remux, packet, sizeof packet) == sizeof packet) {
        yk_copier_handle(&child->copier, packet);
    }
    remux->read = remux->written = 0; /* most of the ring then never needs memory */
    if (remux->frames != child->frames) {
        child->frames = remux->frames;
        child->moved_at = now;
    }
    if (child->picture_ms == 0 && (!is_playable || child->copier.has_intra_refresh ||
                                   child->copier.audio_state != YK_AUDIO_AWAITED)) {
        child->picture_ms = (now - child->started_at) / YK_MS + 1;
        child->facts_at = 0;
    }
}

static void write_facts(struct child *child, const struct yk_screen_facts *facts)
{
    const struct yk_track *tracks = child->receiver.remux.tracks;
    uint32_t codecs = tracks[YK_SLOT_VIDEO].codec | tracks[YK_SLOT_AUDIO].codec << 8 |
                      (child->copier.has_intra_refresh ? YK_RECORD_INTRA_REFRESH : 0);
    uint8_t message[YK_SCREEN_MESSAGE_MAX];

    yk_record_write(&child->out,
                    (struct yk_record){
                        YK_RECORD_FACTS, codecs, {message, yk_screen_facts_write(facts, message)}});
}

static enum yk_playback_state sound_of(const struct yk_copier *copier, struct yk_supply supply)
{
    if (copier->audio_state == YK_AUDIO_RUNNING) {
        return YK_PLAYBACK_ON;
    }
    return supply.has_bad_audio ? YK_PLAYBACK_BAD_TRACK : YK_PLAYBACK_OFF;
}

static void report(struct child *child, yk_time now)
{
    struct yk_supply supply = yk_receiver_supply(&child->receiver, now);
    /* A slide show stands still only once its next frame is overdue. */
    yk_time due_at = child->moved_at + (yk_time)(supply.frame_interval * YK_SECOND);
    struct yk_screen_facts facts = {.picture_ms = child->picture_ms,
                                    .still_ms = now > due_at ? (now - due_at) / YK_MS : 0};

    yk_damage_check(&child->damage, supply.wants_key_frame, now);
    facts.key_frame_requests = child->damage.requests;
    yk_receiver_report(&child->receiver, &facts, child->started_at, now);
    if (child->copier.video != NULL) {
        const AVCodecParameters *video = child->copier.video->streams[0]->codecpar;

        facts.width = (uint64_t)video->width;
        facts.height = (uint64_t)video->height;
        yk_screen_fact_set(facts.codec, sizeof facts.codec, avcodec_get_name(video->codec_id));
        yk_screen_fact_set(facts.sound, sizeof facts.sound,
                           yk_playback_name(sound_of(&child->copier, supply)));
    }
    write_facts(child, &facts);
    child->facts_at = now;
}

static bool load_cipher(const struct yk_screen_selection *selection, struct yk_refusal *why)
{
    return !selection->key.is_set || yk_cipher_load() ||
           yk_refuse(why, YK_EXIT_INTERNAL, "OpenSSL has no ChaCha20-Poly1305; check openssl.cnf");
}

static void enter_sandbox(struct child *child, const struct yk_screen_selection *selection)
{
    struct yk_screen_facts facts = {0};
    struct yk_refusal why;

    if (!load_cipher(selection, &why) || !yk_sandbox_calls(YK_SANDBOX_PREVIEW, &why)) {
        yk_screen_fact_set(facts.trouble, sizeof facts.trouble, why.text);
        write_facts(child, &facts);
        flush(child);
        _exit(why.exit);
    }
}

void yk_gateway_child_run(pid_t parent, int channel)
{
    static struct child child;
    struct yk_screen_selection selection;
    int socket;

    yk_child_isolate(parent, channel, MEMORY_MAX);
    if (yk_packet_receive(YK_CHILD_CHANNEL, &selection, sizeof selection, &socket, 0) !=
        sizeof selection) {
        _exit(YK_EXIT_INTERNAL);
    }
    av_log_set_level(AV_LOG_QUIET);
    yk_receiver_start(&child.receiver, (struct yk_preferences){.selection = selection,
                                                               .avoided_codec = YK_CODEC_S302M});
    enter_sandbox(&child, &selection);
    child.started_at = child.moved_at = yk_now();
    for (;;) {
        yk_time now = yk_now();
        bool is_drained = receive(&child, socket, now);

        copy(&child, now);
        if (now - child.facts_at >= FACTS_PERIOD) {
            report(&child, now);
        }
        flush(&child);
        if (is_drained) {
            poll(NULL, 0, GATHER_MS);
            poll(&(struct pollfd){.fd = socket, .events = POLLIN}, 1, POLL_MS);
        }
    }
}
