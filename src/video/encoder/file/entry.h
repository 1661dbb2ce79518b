/* entry.h - opens the files of a listing, and records which cannot be played. */
#pragma once

#include "encoder/file/clip.h"
#include "encoder/file/listing.h"

struct yk_opener {
    struct yk_broker broker;
    const struct yk_encoder_settings *settings;
    int64_t started_at;        /* wall clock */
    struct yk_failure restart; /* a failure that a new process may not have */
};

/* The first page from `page` on that is worth opening now, or YK_NO_PAGE. A file that is not a PDF
 * has only page 0. */
int yk_entry_next_page(const struct yk_listing_entry *entry, int page);
/* Opens that page or, if it is bad, a later one. NULL if none is ready. */
struct yk_clip *yk_entry_open(struct yk_opener *opener, struct yk_listing_entry *entry, int page);
/* Tries a new file or a doubtful page before its turn. */
void yk_entry_check(struct yk_opener *opener, struct yk_listing_entry *entry);
/* Records a failure during playback. */
void yk_entry_reject(struct yk_listing_entry *entry, const struct yk_failure *failure);
