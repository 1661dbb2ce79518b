/* captions.h - decides which captions of a stream the player shows, and how. Pure. */
#pragma once

#include "screen/ts/selector.h"

#define YK_CAPTION_FONT_SIZE 46 /* in mpv's unit, for a picture that is at least as wide as 4:3 */

struct yk_caption_goal {
    bool is_on;
    bool is_transformed; /* the picture is rotated or cropped, which mpv does not do to captions */
    bool uses_v4l2;      /* such a decoder discards CEA-608 */
    char language[4];    /* "": the one that is preferred for audio */
};

/* Zeroed: none. */
struct yk_captions {
    unsigned id;         /* mpv's number of the track */
    struct yk_track dvb; /* without a PID: CEA-608 */
    bool is_in_picture;  /* drawn into the video before it is transformed */
    bool needs_software_decoding;
};

/* Prefers DVB subtitles. CEA-608 is not declared anywhere, so it is chosen even unless `has_608`. */
struct yk_captions yk_captions_choose(const struct yk_caption_goal *goal,
                                      const struct yk_track tracks[YK_SLOT_END], bool has_608);
bool yk_captions_are_608(const struct yk_captions *captions);
/* True if a stream that was loaded for one can continue with the other. */
bool yk_captions_are_same(const struct yk_captions *a, const struct yk_captions *b);
/* The size at which a full line of CEA-608 fits into a picture. */
unsigned yk_captions_font_size(uint64_t width, uint64_t height);
