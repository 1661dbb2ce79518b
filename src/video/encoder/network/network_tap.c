#include "encoder/network/network_tap.h"

#include <libavutil/time.h>
#include <string.h>

#define PLAYLIST_START "#EXTM3U"
#define KEY_TAG "\n#EXT-X-KEY:"
#define SCRAMBLED_PACKETS_MIN 8 /* other formats can resemble a packet by chance */

enum { SIZE = 188, TWO = 2 * SIZE, SYNC = 0x47, HAS_PAYLOAD = 0x10, SCRAMBLED = 0x80 };

/* A packet counts once two more have begun, so the last TWO bytes are left for the next call. */
static void scan_packets(struct yk_tap *tap, const uint8_t *at, const uint8_t *end)
{
    while (end - at > TWO && (at = memchr(at, SYNC, (size_t)(end - at - TWO))) != NULL) {
        bool is_packet = at[SIZE] == SYNC && at[TWO] == SYNC;

        if (is_packet && (at[3] & HAS_PAYLOAD) != 0) {
            bool is_scrambled = (at[3] & SCRAMBLED) != 0;

            tap->is_scrambled[(at[1] << 8 | at[2]) % YK_TAP_PIDS] = is_scrambled;
            tap->scrambled_packets +=
                is_scrambled && tap->scrambled_packets < SCRAMBLED_PACKETS_MIN;
        }
        at += is_packet ? SIZE : 1;
    }
}

static const uint8_t *find(const uint8_t *at, const uint8_t *end, const char *text)
{
    return memmem(at, (size_t)(end - at), text, strlen(text));
}

/* libavformat ignores KEYFORMAT, and takes an unknown method to mean no encryption. */
static void note_key(struct yk_tap *tap, const uint8_t *at, const uint8_t *end)
{
    bool is_sampled =
        find(at, end, "METHOD=SAMPLE-AES") != NULL && find(at, end, "METHOD=SAMPLE-AES-") == NULL;
    bool is_supported = is_sampled || find(at, end, "METHOD=AES-128") != NULL;
    bool is_plain = find(at, end, "KEYFORMAT=\"identity\"") != NULL ||
                    (find(at, end, "KEYFORMAT=") == NULL && find(at, end, "URI=\"skd:") == NULL);

    if (find(at, end, "METHOD=NONE") == NULL) {
        tap->has_sample_key |= is_sampled;
        tap->has_plain_key |= is_supported && is_plain;
        tap->has_drm_key |= !is_supported || !is_plain;
    }
}

static void scan_playlist(struct yk_tap *tap, const uint8_t *at, const uint8_t *end)
{
    const uint8_t *line_end;

    while ((at = find(at, end, KEY_TAG)) != NULL && (line_end = find(at + 1, end, "\n")) != NULL) {
        note_key(tap, at, line_end);
        at = line_end;
    }
}

static void scan(struct yk_tap *tap, struct yk_tap_input *input)
{
    const uint8_t *start = input->io->buffer, *end = input->io->buf_end;
    size_t size = (size_t)(end - start);
    int64_t added = input->io->pos - input->position; /* negative after a seek backward */

    if (added == 0) {
        return;
    }
    input->position = input->io->pos;
    input->is_playlist |=
        find(start, start + FFMIN(size, strlen(PLAYLIST_START)), PLAYLIST_START) != NULL;
    if (input->is_playlist) {
        scan_playlist(tap, start, end);
    } else {
        tap->data_at = av_gettime_relative();
        scan_packets(tap, added > 0 ? end - FFMIN(added + TWO, end - start) : start, end);
    }
}

static struct yk_tap_input *find_input(struct yk_tap *tap, const AVIOContext *io)
{
    for (int i = 0; i < YK_TAP_INPUTS; i++) {
        if (tap->inputs[i].io == io) {
            return &tap->inputs[i];
        }
    }
    return NULL;
}

void yk_tap_add(struct yk_tap *tap, AVIOContext *io)
{
    struct yk_tap_input *input = find_input(tap, NULL);

    if (input != NULL) {
        *input = (struct yk_tap_input){.io = io};
    }
}

void yk_tap_remove(struct yk_tap *tap, const AVIOContext *io)
{
    struct yk_tap_input *input = io != NULL ? find_input(tap, io) : NULL;

    if (input != NULL) {
        scan(tap, input);
        input->io = NULL;
    }
}

void yk_tap_clear(struct yk_tap *tap)
{
    memset(tap->inputs, 0, sizeof tap->inputs);
}

void yk_tap_sample(struct yk_tap *tap)
{
    for (int i = 0; i < YK_TAP_INPUTS; i++) {
        if (tap->inputs[i].io != NULL) {
            scan(tap, &tap->inputs[i]);
        }
    }
}

void yk_tap_peek(struct yk_tap *tap, AVIOContext *io)
{
    if (io->pos == 0) {
        (void)avio_r8(io);
        io->buf_ptr = io->buffer;
    }
    scan_playlist(tap, io->buffer, io->buf_end);
}

bool yk_tap_is_scrambled(const struct yk_tap *tap, const AVStream *stream, bool is_hls)
{
    return stream != NULL && stream->pts_wrap_bits == 33 &&
           (is_hls ? tap->scrambled_packets == SCRAMBLED_PACKETS_MIN
                   : tap->is_scrambled[(unsigned)stream->id % YK_TAP_PIDS]);
}

bool yk_tap_has_drm(const struct yk_tap *tap)
{
    return tap->has_drm_key && !tap->has_plain_key;
}

bool yk_tap_may_be_encrypted(const struct yk_tap *tap)
{
    return tap->has_drm_key || tap->has_sample_key;
}
