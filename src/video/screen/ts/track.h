/* track.h - one elementary stream of a PMT, with what its descriptors say. */
#pragma once

#include "screen/ts/codec.h"

#define YK_TRACK_SETUP_MAX 42  /* bytes; five subtitle languages or eight teletext pages */
#define YK_TAG_SUBTITLING 0x59 /* the descriptor of DVB subtitles */

struct yk_track {
    uint16_t pid; /* 0: no track */
    enum yk_codec codec;
    char language[4];
    bool is_secondary; /* audio description, commentary and the like */
    /* The descriptor that the decoder needs (Opus channels, subtitle pages); tag 0: none. */
    uint8_t setup[YK_TRACK_SETUP_MAX];
};

/* Reads an entry of a validated PMT. */
struct yk_track yk_track_read(uint8_t *pmt, uint8_t *entry);
/* Writes the PMT of program 1 for the tracks that have a PID. The first carries the PCR. */
void yk_tracks_write(uint8_t *pmt, const struct yk_track *tracks, size_t count);
/* True when a decoder that was opened for one can continue with the other. */
bool yk_track_is_same(const struct yk_track *a, const struct yk_track *b);
