#include "encoder/sender.h"

#include <assert.h>
#include <errno.h>
#include <libavutil/fifo.h>
#include <libavutil/intreadwrite.h>
#include <libavutil/opt.h>
#include <libavutil/time.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "encoder/compat.h"
#include "encoder/dvb_subtitles.h"
#include "media/cipher.h"
#include "media/pacer.h"
#include "media/packer.h"

#define TS_PID_COUNT 8192
#define TS_UNIT_START 0x4000 /* in the PID's field */
#define AUDIO_PID 0x101      /* the muxer's default */
#define TS_VERSION_COUNT 32
#define BUFFER_SIZE (32 * YK_TS_SIZE)
#define FRAME_PACKETS_MAX (1 << 17) /* 23 MiB */
#define FIRST_TIME_US 10000000 /* leaves room for packets that are due before the first frame */
#define PCR_LEAD_US 200000     /* a frame must have arrived before it is due: ISO 13818-1, 2.4.2 */
#define SEND_TIMEOUT_US 3000000
#define WARNING_PERIOD_US 60000000
#define NOTICE_PERIOD_US 1000000

struct yk_sender {
    int socket;
    AVFormatContext *muxer;
    int64_t origin;                          /* the clock's time at timestamp 0 */
    int64_t last_video_at;                   /* the latest pts, on the clock */
    int64_t last_dts[YK_SENDER_TRACK_COUNT]; /* in the muxer's time base */
    enum AVCodecID codecs[YK_SENDER_TRACK_COUNT];
    int tables_version;
    uint8_t counters[TS_PID_COUNT];
    struct yk_marker marker;
    AVFifo *frame;   /* the packets of a frame that lets audio pass */
    bool is_staging; /* the muxer writes to `frame` */
    struct yk_packer packer;
    struct yk_pacer pacer;
    struct yk_sealer sealer;
    pid_t sealing_process;
    int64_t next_notice_at;
    int sent, error;       /* for the current packet: datagrams, and errno of a failed send */
    int64_t failing_since; /* 0 while datagrams get out */
    int64_t next_warning_at;
};

static void describe_error(struct yk_failure *failure, int error)
{
    yk_fail(failure, YK_FAULT_PROCESS_FAILED,
            error == EPERM ? "allow the stream in this host's firewall"
                           : "check the interface with \"ip address\"",
            "cannot send to the multicast group: %s", strerror(error));
}

static void send_datagram(void *context, struct yk_slice datagram)
{
    struct yk_sender *sender = context;
    int64_t due = yk_pacer_due(&sender->pacer, datagram.size), now;

    while ((now = av_gettime_relative()) < due) {
        av_usleep((unsigned)(due - now));
    }
    if (send(sender->socket, datagram.data, datagram.size, 0) < 0) {
        sender->error = errno;
    } else {
        sender->sent++;
    }
    yk_pacer_sent(&sender->pacer, datagram.size, now, av_gettime_relative());
}

static void send_sealed(void *context, struct yk_slice datagram)
{
    struct yk_sender *sender = context;
    uint8_t sealed[YK_SEALED_MAX];
    struct yk_failure failure;
    size_t size;

    assert(getpid() == sender->sealing_process); /* a forked copy would repeat nonces */
    size = yk_cipher_seal(&sender->sealer, sealed, datagram);
    if (size == 0) {
        yk_fail(&failure, YK_FAULT_PROCESS_FAILED, "restarting",
                "cannot encrypt: out of memory or nonces");
        yk_status_failed(&failure);
        _exit(YK_EXIT_NOT_YET);
    }
    if (av_gettime_relative() >= sender->next_notice_at) {
        sender->next_notice_at = av_gettime_relative() + NOTICE_PERIOD_US;
        send_datagram(sender, yk_slice_of(sender->sealer.notice));
    }
    send_datagram(sender, (struct yk_slice){sealed, size});
}

bool yk_sender_encrypt(struct yk_sender *sender, int input, struct yk_failure *failure)
{
    sender->packer.send = send_sealed;
    sender->sealing_process = getpid();
    if (recv(input, &sender->sealer, sizeof sender->sealer, MSG_TRUNC) != sizeof sender->sealer) {
        return yk_fail(failure, YK_FAULT_PROCESS_FAILED, "restart the agent",
                       "cannot encrypt: no key from the agent");
    }
    return yk_cipher_load() || yk_fail(failure, YK_FAULT_PROCESS_FAILED, "check openssl.cnf",
                                       "cannot encrypt: OpenSSL has no ChaCha20-Poly1305");
}

struct yk_sender *yk_sender_open(const struct sockaddr_in *group, struct in_addr interface, int ttl,
                                 struct yk_failure *failure)
{
    struct yk_sender *sender = calloc(1, sizeof *sender);

    if (sender == NULL || (sender->socket = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0)) < 0 ||
        (sender->frame = av_fifo_alloc2(1, YK_TS_SIZE, AV_FIFO_FLAG_AUTO_GROW)) == NULL ||
        setsockopt(sender->socket, IPPROTO_IP, IP_MULTICAST_IF, &interface, sizeof interface) !=
            0 ||
        setsockopt(sender->socket, IPPROTO_IP, IP_MULTICAST_TTL, &ttl, sizeof ttl) != 0 ||
        connect(sender->socket, (const struct sockaddr *)group, sizeof *group) != 0) {
        describe_error(failure, errno);
        yk_sender_close(sender);
        return NULL;
    }
    sender->origin = av_gettime_relative() - FIRST_TIME_US;
    av_fifo_auto_grow_limit(sender->frame, FRAME_PACKETS_MAX);
    sender->tables_version = -1;
    sender->packer.send = send_datagram;
    sender->packer.context = sender;
    return sender;
}

static void free_muxer(AVFormatContext *muxer)
{
    if (muxer != NULL && muxer->pb != NULL) {
        av_freep(&muxer->pb->buffer);
        avio_context_free(&muxer->pb);
    }
    avformat_free_context(muxer);
}

void yk_sender_close(struct yk_sender *sender)
{
    if (sender == NULL) {
        return;
    }
    free_muxer(sender->muxer);
    av_fifo_freep2(&sender->frame);
    if (sender->socket >= 0) {
        close(sender->socket);
    }
    free(sender);
}

int64_t yk_sender_now(const struct yk_sender *sender)
{
    int64_t now = av_gettime_relative();

    return sender == NULL ? now : FFMAX(now, sender->last_video_at + 1000);
}

/* ---- packets */

/* A new muxer would restart the continuity counters, which receivers count as loss. */
static void renumber(struct yk_sender *sender, uint8_t *packet)
{
    uint8_t *counter = &sender->counters[AV_RB16(packet + 1) % TS_PID_COUNT];
    bool has_payload = (packet[3] & 0x10) != 0;

    *counter = (*counter + has_payload) & 0x0f;
    packet[3] = (packet[3] & 0xf0) | *counter;
}

static bool has_uncompressed_audio(const struct yk_sender *sender)
{
    return sender->codecs[YK_TRACK_AUDIO] == AV_CODEC_ID_S302M;
}

static void add_packet(struct yk_sender *sender, uint8_t *packet)
{
    /* A block of uncompressed audio must arrive whole or not at all. */
    if (has_uncompressed_audio(sender) && AV_RB16(packet + 1) == (TS_UNIT_START | AUDIO_PID)) {
        yk_packer_end_datagram(&sender->packer);
    }
    renumber(sender, packet);
    yk_packer_add(&sender->packer, packet);
}

/* Releases the lock for the pauses between bursts. */
static void add_staged_packets(struct yk_sender *sender, pthread_mutex_t *lock)
{
    uint8_t packet[YK_TS_SIZE];

    while (av_fifo_read(sender->frame, packet, 1) >= 0) {
        int64_t due = yk_pacer_due(&sender->pacer, YK_SEALED_MAX);
        int64_t pause = due != 0 ? due - av_gettime_relative() : 0;

        if (pause > 0) {
            pthread_mutex_unlock(lock);
            av_usleep((unsigned)pause);
            pthread_mutex_lock(lock);
        }
        add_packet(sender, packet);
    }
}

/* Never returns an error, because that would stop the muxer permanently. */
static int write_packets(void *context,
#if YK_FFMPEG_7
                         const
#endif
                         uint8_t *bytes,
                         int size)
{
    struct yk_sender *sender = context;
    uint8_t packet[YK_TS_SIZE];

    assert(size % YK_TS_SIZE == 0);
    for (int at = 0; at < size; at += YK_TS_SIZE) {
        memcpy(packet, bytes + at, sizeof packet);
        if (!sender->is_staging || av_fifo_write(sender->frame, packet, 1) < 0) {
            add_packet(sender, packet);
        }
    }
    return size;
}

/* Waits for a link that is down, because the stream then resumes by itself. Other errors may need
 * a new socket, which the sandbox forbids. */
static void handle_send_error(struct yk_sender *sender)
{
    bool is_offline = sender->error == ENETDOWN || sender->error == ENETUNREACH;
    int64_t now = av_gettime_relative();
    struct yk_failure failure;

    describe_error(&failure, sender->error);
    if (sender->failing_since == 0 || is_offline) {
        sender->failing_since = now;
    }
    if (now - sender->failing_since > SEND_TIMEOUT_US) {
        yk_status_failed(&failure);
        _exit(YK_EXIT_NOT_YET);
    }
    if (now >= sender->next_warning_at) {
        fprintf(stderr, "%s\n", yk_failure_describe(&failure).detail);
        sender->next_warning_at = now + WARNING_PERIOD_US;
    }
}

/* ---- the muxer */

static int open_muxer(struct yk_sender *sender)
{
    int result = avformat_alloc_output_context2(&sender->muxer, NULL, "mpegts", NULL);
    uint8_t *buffer = result < 0 ? NULL : av_malloc(BUFFER_SIZE);

    if (buffer == NULL) {
        return result < 0 ? result : AVERROR(ENOMEM);
    }
    sender->muxer->pb =
        avio_alloc_context(buffer, BUFFER_SIZE, 1, sender, NULL, write_packets, NULL);
    if (sender->muxer->pb == NULL) {
        av_free(buffer);
        return AVERROR(ENOMEM);
    }
    sender->muxer->flags |= AVFMT_FLAG_FLUSH_PACKETS;
    sender->muxer->max_delay = PCR_LEAD_US;
    return av_opt_set_int(sender->muxer->priv_data, "tables_version", sender->tables_version, 0);
}

static int add_track(struct yk_sender *sender, const AVCodecParameters *parameters)
{
    AVStream *stream = avformat_new_stream(sender->muxer, NULL);

    return stream == NULL ? AVERROR(ENOMEM) : avcodec_parameters_copy(stream->codecpar, parameters);
}

/* The tracks may belong to the old muxer. */
static int replace_muxer(struct yk_sender *sender, struct yk_sender_tracks tracks)
{
    AVFormatContext *old = sender->muxer;
    int result = open_muxer(sender);

    for (int i = 0; result >= 0 && i < YK_SENDER_TRACK_COUNT && tracks.of[i] != NULL; i++) {
        result = add_track(sender, tracks.of[i]);
    }
    if (result >= 0) {
        result = yk_dvb_add_streams(sender->muxer);
    }
    if (result >= 0) {
        result = avformat_write_header(sender->muxer, NULL);
    }
    free_muxer(old);
    return FFMIN(result, 0);
}

int yk_sender_start(struct yk_sender *sender, struct yk_sender_tracks tracks,
                    struct yk_marker marker)
{
    enum AVCodecID codecs[YK_SENDER_TRACK_COUNT];

    for (int i = 0; i < YK_SENDER_TRACK_COUNT; i++) {
        codecs[i] = tracks.of[i] == NULL ? AV_CODEC_ID_NONE : tracks.of[i]->codec_id;
    }
    if (memcmp(codecs, sender->codecs, sizeof codecs) != 0) {
        memcpy(sender->codecs, codecs, sizeof codecs);
        sender->tables_version = (sender->tables_version + 1) % TS_VERSION_COUNT;
    }
    sender->marker = marker;
    sender->packer.is_urgent = has_uncompressed_audio(sender);
    return replace_muxer(sender, tracks);
}

void yk_sender_offer_keyframes(struct yk_sender *sender, bool is_offered)
{
    sender->marker.sends_key_frames = is_offered;
}

static int write_subtitles(struct yk_sender *sender, const AVPacket *frame)
{
    int result = 0;

    while (result >= 0 && !yk_dvb_write(sender->muxer, sender->origin, frame)) {
        struct yk_sender_tracks tracks = {0};

        for (int i = 0; i < YK_SENDER_TRACK_COUNT && sender->codecs[i] != AV_CODEC_ID_NONE; i++) {
            tracks.of[i] = sender->muxer->streams[i]->codecpar;
        }
        sender->tables_version = (sender->tables_version + 1) % TS_VERSION_COUNT;
        result = replace_muxer(sender, tracks);
    }
    return result;
}

static void set_timestamps(struct yk_sender *sender, enum yk_track track, AVPacket *packet)
{
    assert(packet->pts != AV_NOPTS_VALUE && packet->dts != AV_NOPTS_VALUE);
    if (track == YK_TRACK_VIDEO) {
        sender->last_video_at = FFMAX(sender->last_video_at, packet->pts);
    }
    packet->pts -= sender->origin;
    packet->dts -= sender->origin;
    av_packet_rescale_ts(packet, AV_TIME_BASE_Q, sender->muxer->streams[track]->time_base);
    packet->dts = FFMAX(packet->dts, sender->last_dts[track] + 1);
    packet->pts = FFMAX(packet->pts, packet->dts);
    sender->last_dts[track] = packet->dts;
}

/* A receiver that has just joined needs a marker and the tables before the keyframe. */
static void introduce_keyframe(struct yk_sender *sender)
{
    uint8_t packet[YK_TS_SIZE];

    yk_marker_write(packet, sender->marker);
    yk_packer_add(&sender->packer, packet);
    av_opt_set(sender->muxer->priv_data, "mpegts_flags", "+resend_headers", 0);
}

static yk_time packer_now(void)
{
    return (yk_time)av_gettime_relative() * (YK_MS / 1000);
}

static int write_packet(struct yk_sender *sender, enum yk_track track, AVPacket *packet,
                        pthread_mutex_t *lock)
{
    int result;

    assert(sender->muxer != NULL && track < sender->muxer->nb_streams);
    sender->sent = sender->error = 0;
    if (track == YK_TRACK_VIDEO && (result = write_subtitles(sender, packet)) < 0) {
        av_packet_unref(packet);
        return result;
    }
    if (track == YK_TRACK_VIDEO && (packet->flags & AV_PKT_FLAG_KEY) != 0) {
        introduce_keyframe(sender);
    }
    set_timestamps(sender, track, packet);
    packet->stream_index = (int)track;
    sender->is_staging = lock != NULL;
    result = av_write_frame(sender->muxer, packet);
    sender->is_staging = false;
    av_packet_unref(packet);
    if (lock != NULL) {
        add_staged_packets(sender, lock);
    }
    if (result >= 0 && track != YK_TRACK_VIDEO) {
        result = av_write_frame(sender->muxer, NULL); /* or it collects audio for half the lead */
    }
    if (result >= 0 && track == YK_TRACK_VIDEO) {
        yk_packer_end_frame(&sender->packer, sender->marker, packer_now());
    } else {
        yk_packer_flush(&sender->packer, packer_now());
    }
    if (sender->sent > 0) {
        sender->failing_since = 0;
    }
    if (sender->sent > 0 && track == YK_TRACK_VIDEO) {
        yk_status_sending();
    }
    if (sender->error != 0) {
        handle_send_error(sender);
    }
    return FFMIN(result, 0);
}

int yk_sender_write(struct yk_sender *sender, enum yk_track track, AVPacket *packet)
{
    return write_packet(sender, track, packet, NULL);
}

int yk_sender_write_yielding(struct yk_sender *sender, AVPacket *packet, pthread_mutex_t *lock)
{
    return write_packet(sender, YK_TRACK_VIDEO, packet, lock);
}

void yk_sender_pause(struct yk_sender *sender)
{
    yk_packer_flush(&sender->packer, packer_now() + 2 * YK_BLOCK_TIME);
}
