/* network_select.h - chooses the program and tracks of a network source. A track counts only once
 * it has delivered a packet, since servers announce tracks that never do. */
#pragma once

#include <libavformat/avformat.h>

#include "encoder/network/network_ladder.h"
#include "encoder/sender.h"

#define YK_STREAMS_MAX 1000 /* as in libavformat */

struct yk_selection {
    AVFormatContext *format;
    int program; /* 0: any; set once the video is chosen */
    const char *language;
    const AVStream *tracks[YK_TRACK_COUNT]; /* NULL: none yet */
    bool is_settled, has_variants;
    int other_packets[YK_TRACK_COUNT]; /* of other tracks, since the chosen one's last packet */
    bool has_delivered[YK_STREAMS_MAX];
};

/* Gives the ladder the HLS variants with video. Stops the download of all but the one that it
 * chooses, and one audio track. */
void yk_select_variant(struct yk_selection *selection, struct yk_ladder *ladder);
/* Takes note of a packet. Once settled, this may change the tracks. */
void yk_select_note(struct yk_selection *selection, const AVStream *stream);
/* Chooses among the tracks that have delivered. */
void yk_select_settle(struct yk_selection *selection);
/* The best track that is announced, whether or not it has delivered; NULL if there is none. */
const AVStream *yk_select_announced(const struct yk_selection *selection, enum yk_track track);
/* True when waiting cannot improve the choice. */
bool yk_select_is_complete(const struct yk_selection *selection);
bool yk_select_lacks_program(const struct yk_selection *selection);
