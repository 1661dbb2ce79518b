/* tables.h - the programs and tracks that a stream declares in its PAT and PMTs. biTStream
 * assembles and validates the sections (ADR 40). */
#pragma once

#include "screen/ts/pids.h"
#include "screen/ts/track.h"

#define YK_PROGRAMS_MAX 256
#define YK_TRACKS_MAX 32 /* per program */

/* A partly received section, allocated by biTStream. */
struct yk_section {
    uint8_t *bytes;
    uint16_t size;
};

struct yk_program {
    uint16_t number, map_pid;
    uint16_t rank; /* PAT section * 256 + position */
    uint64_t map_hash;
    yk_time changed_at; /* when it was listed, or its PMT last changed */
    struct yk_section section;
    size_t count; /* 0 until the PMT arrives */
    struct yk_track tracks[YK_TRACKS_MAX];
};

struct yk_tables {
    struct yk_section section;
    uint64_t pat_hash;
    size_t count;
    struct yk_program programs[YK_PROGRAMS_MAX]; /* in the order of the PAT */
};

/* Frees and forgets everything. `tables` must be zeroed before its first use. */
void yk_tables_reset(struct yk_tables *tables);
/* Handles any packet. Returns true when it belongs to the PAT or a PMT. A track that a PMT
 * relabels loses its detected codec in `pids`. */
bool yk_tables_handle(struct yk_tables *tables, struct yk_pids *pids, const uint8_t *packet);
