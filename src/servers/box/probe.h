/* probe.h - checks an input with a sandboxed yoke-encoder, at low priority and never as root. The
 * functions block, are thread-safe, and return true if the input plays. */
#pragma once

#include "media/encoder_status.h"
#include "media/fingerprint.h"
#include "media/probe.h"

struct yk_box_probe {
    /* The detail has cause and remedy for an owner without a shell, and no secret or file name.
     * YK_FAULT_PROCESS_FAILED means that the check failed, and the input may be fine. */
    struct yk_encoder_problem fault;
    char certificate[YK_TLS_FINGERPRINT_SIZE]; /* the one that was rejected; "": none */

    bool is_image;     /* a file to which "seconds" applies, which may be animated */
    int width, height; /* of the content: upright, in square pixels */
    int duration_ms;   /* of a video file; 0: unknown */
    int pages;         /* of a PDF, which is an image; otherwise 0 */
    size_t jpeg_size;
    uint8_t jpeg[YK_PROBE_JPEG_MAX]; /* the content's shape, within the pixel count of 640x360 */
};

/* `source` is a stream URL, a page's packet, "capture:/dev/..." or "test". `size` is "WxH", "auto" or "", and
 * `certificate` the fingerprint to trust or "". Takes up to 20 s, or 50 s for a page. */
bool yk_probe_input(struct yk_box_probe *probe, const char *source, const char *size,
                    const char *certificate);
/* `label` is the user's name of the file at `path`. Takes up to 60 s. */
bool yk_probe_file(struct yk_box_probe *probe, const char *path, const char *label);
