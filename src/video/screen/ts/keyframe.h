/* keyframe.h - finds the frames at which a decoder can start. The random access flag is optional,
 * and some multiplexers set it on every frame, so H.264, HEVC and MPEG-2 are judged by content. */
#pragma once

#include "screen/ts/codec.h"

enum yk_keyframe_entry {
    YK_ENTRY_UNDECIDED, /* no picture data yet */
    YK_ENTRY_NONE,
    YK_ENTRY_POSSIBLE, /* has the decoder's parameters, but may refer to earlier frames */
    YK_ENTRY_KEYFRAME,
};

/* Zero this at the start of each frame. */
struct yk_keyframe_scan {
    enum yk_keyframe_entry entry;
    uint64_t window; /* the last bytes, inverted so that the initial zeros are not a start code */
    bool has_parameters, is_marked;
    bool is_reopened; /* parameter sets have followed a picture that had none */
};

/* Scans the next video packet and updates `entry`, which falls only when the scan is reopened. */
void yk_keyframe_scan(struct yk_keyframe_scan *scan, enum yk_codec codec, const uint8_t *packet);
