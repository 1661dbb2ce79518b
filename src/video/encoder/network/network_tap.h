/* network_tap.h - looks into the input buffers of a connection for what libavformat does not report:
 * scrambled packets, the key tags of HLS playlists, and whether data still arrives. */
#pragma once

#include <libavformat/avformat.h>
#include <stdbool.h>

#define YK_TAP_PIDS 8192
#define YK_TAP_INPUTS 32

/* All zeros is the initial state. */
struct yk_tap {
    int64_t data_at; /* when data other than a playlist last arrived; av_gettime_relative() */
    /* private */
    bool is_scrambled[YK_TAP_PIDS];
    int scrambled_packets;
    bool has_drm_key, has_plain_key, has_sample_key;
    struct yk_tap_input {
        AVIOContext *io; /* NULL: unused */
        int64_t position;
        bool is_playlist;
    } inputs[YK_TAP_INPUTS];
};

/* Watches an input, which must be removed before it is closed. Ignores NULL, and too many. */
void yk_tap_add(struct yk_tap *tap, AVIOContext *io);
void yk_tap_remove(struct yk_tap *tap, const AVIOContext *io);
/* Removes all inputs. */
void yk_tap_clear(struct yk_tap *tap);
/* Looks at the new data of all watched inputs. Call this before each read from the network. */
void yk_tap_sample(struct yk_tap *tap);
/* Looks once at an input that cannot be watched yet. Waits for its first bytes. */
void yk_tap_peek(struct yk_tap *tap, AVIOContext *io);

/* HLS hides the PIDs of its tracks, so there this is true if any track is scrambled. */
bool yk_tap_is_scrambled(const struct yk_tap *tap, const AVStream *stream, bool is_hls);
/* True if the playlists have keys, but only those of DRM systems. */
bool yk_tap_has_drm(const struct yk_tap *tap);
/* True if the playlists have a key whose failure would result in garbage instead of an error. */
bool yk_tap_may_be_encrypted(const struct yk_tap *tap);
