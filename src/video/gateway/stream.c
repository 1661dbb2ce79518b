#include "gateway/stream.h"

#include <errno.h>
#include <unistd.h>

#include "base/packet.h"
#include "gateway/spawner.h"

#define READ_SIZE ((size_t)256 << 10)
#define HANG_TIME (3 * YK_SECOND)
#define RESTART_PERIOD YK_SECOND

static void stop_child(struct yk_gateway_stream *stream)
{
    if (stream->channel >= 0) {
        close(stream->channel);
        stream->channel = -1;
        yk_spawner_replace(stream->spawner, stream->screen, -1);
    }
    yk_bytes_free(&stream->input);
    yk_backlog_clear(&stream->backlog);
    yk_viewer_switch(stream->viewer);
    stream->video_codec = stream->audio_codec = YK_CODEC_NONE;
}

static void fail(struct yk_gateway_stream *stream)
{
    stop_child(stream);
    stream->facts.picture_ms = 0;
    stream->facts.still_ms = HANG_TIME / YK_MS; /* lets the last picture become stale */
    if (stream->facts.trouble[0] == '\0') {
        yk_screen_fact_set(stream->facts.trouble, sizeof stream->facts.trouble,
                           "the gateway failed to read the stream, and is trying again; if this "
                           "persists, set a size on the source");
    }
}

static void start_child(struct yk_gateway_stream *stream, yk_time now)
{
    int ends[2];

    stream->started_at = stream->facts_at = now;
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) {
        fail(stream);
        return;
    }
    stream->channel = ends[0];
    if (yk_packet_send(ends[0], &stream->selection, sizeof stream->selection, stream->socket,
                       MSG_DONTWAIT)) {
        yk_spawner_replace(stream->spawner, stream->screen, ends[1]);
    }
    close(ends[1]);
}

void yk_gateway_stream_play(struct yk_gateway_stream *stream, int socket,
                            struct yk_screen_selection selection, yk_time now)
{
    stop_child(stream);
    if (stream->socket >= 0) {
        close(stream->socket);
    }
    stream->socket = socket;
    stream->selection = selection;
    stream->facts = (struct yk_screen_facts){0};
    if (socket >= 0) {
        start_child(stream, now);
    }
}

static bool handle_record(struct yk_gateway_stream *stream, struct yk_record record, yk_time now)
{
    switch (record.type) {
    case YK_RECORD_FACTS:
        stream->facts_at = now;
        stream->video_codec = record.value & 0xff;
        stream->audio_codec = record.value >> 8 & 0xff;
        stream->has_intra_refresh = (record.value & YK_RECORD_INTRA_REFRESH) != 0;
        return stream->video_codec < YK_CODEC_END && stream->audio_codec < YK_CODEC_END &&
               yk_screen_facts_read(&stream->facts, record.bytes);
    case YK_RECORD_VIDEO_HEADER:
    case YK_RECORD_NEXT_HEADER:
    case YK_RECORD_AUDIO_HEADER:
    case YK_RECORD_KEYFRAME:
    case YK_RECORD_VIDEO:
    case YK_RECORD_AUDIO:
        yk_backlog_add(&stream->backlog, record);
        yk_viewer_offer(stream->viewer, record, &stream->backlog, now);
        return true;
    default:
        return false;
    }
}

bool yk_gateway_stream_read(struct yk_gateway_stream *stream, yk_time now)
{
    struct yk_bytes *input = &stream->input;
    ssize_t size =
        recv(stream->channel, yk_bytes_reserve(input, READ_SIZE), READ_SIZE, MSG_DONTWAIT);
    struct yk_slice rest = {input->data, input->size + (size > 0 ? (size_t)size : 0)};
    bool ok = size > 0 || (size < 0 && errno == EAGAIN);
    struct yk_record record;

    while (ok && yk_record_read(&record, &rest)) {
        ok = handle_record(stream, record, now);
    }
    if (!ok || rest.size > YK_RECORD_HEADER_SIZE + YK_RECORD_MAX) {
        fail(stream);
        return true;
    }
    memmove(input->data, rest.data, rest.size);
    input->size = rest.size;
    return stream->facts_at == now;
}

void yk_gateway_stream_tick(struct yk_gateway_stream *stream, yk_time now)
{
    if (stream->channel >= 0 && now - stream->facts_at >= HANG_TIME) {
        fail(stream);
    } else if (stream->channel < 0 && stream->socket >= 0 &&
               now - stream->started_at >= RESTART_PERIOD) {
        start_child(stream, now);
    }
}
