/* dvb_segments.h - rewrites the segments of a DVB subtitle packet (ETSI EN 300 743). Pure. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define YK_DVB_UNIT 1000
#define YK_DVB_GROWTH_MAX 32 /* bytes that these functions write in addition to their input */

/* The size of the frame, in YK_DVB_UNIT of the picture that is centred in it. */
struct yk_dvb_frame {
    int width, height;
};

/* What a decoder knows from the packets so far. Starts zeroed. */
struct yk_dvb_page {
    uint16_t id;
    uint8_t version;
    uint8_t timeout_s;
    bool is_shown;
    bool is_complete; /* the last packet needs no earlier ones */
};

/* Copies the valid segments, and returns their size. Pages get consecutive versions, because a
 * decoder ignores a repeated one, as at the start of a loop. They end `late_s` earlier, and keep
 * their place on the picture. */
size_t yk_dvb_rewrite(uint8_t *out, const uint8_t *in, size_t size, struct yk_dvb_page *page,
                      struct yk_dvb_frame frame, int late_s);
/* Writes an empty page, and returns its size. */
size_t yk_dvb_write_empty(uint8_t *out, struct yk_dvb_page *page);
