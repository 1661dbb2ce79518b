/* lost.h - the files that a source had on the box that this one replaces. The store's list `lost` is
 * that playlist, so a file that is uploaded again gets its place and times back. */
#pragma once

#include "box/content/store.h"

/* True for an item of `lost` that is still missing. */
bool yk_lost_is_missing(struct yk_content_store *store, const struct yk_content_item *lost);
/* Adds an item to the files, whose list must have room. If a file of this name is missing, the item
 * has its place and times, and the caller saves `lost` too. Otherwise it is the last, and zeroed. */
struct yk_content_item *yk_lost_make_place(struct yk_content_store *store, const char *name);

/* The network service's part of two requests that root has executed. The first adds each source's
 * `playlist` to the result of `export`, and `has_lost_files` while some of its files are missing. The
 * second saves the playlist that `recreate` was given. */
void yk_lost_export(struct yk_box_reply *reply);
void yk_lost_expect(const json_t *arguments, struct yk_box_reply *reply);

/* Gives the files that were recovered without a playlist their rows in `playlist`, the control
 * server's copy. They go to the front, in its order. */
bool yk_lost_mend(struct yk_content_store *store, const json_t *playlist);
