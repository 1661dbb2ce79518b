/* cleanup.h - removes what an interrupted request or a copied disk has left. The caller holds the
 * state's lock. */
#pragma once

#include "box/link/request.h"

enum yk_box_cleanup {
    YK_BOX_CLEANUP_NODE,
    YK_BOX_CLEANUP_NODE_AND_MEDIA,
    YK_BOX_CLEANUP_APPLIANCES
};

/* Notes on disk what must go unless the request finishes. Frees the array `ids`. */
bool yk_box_cleanup_note(enum yk_box_cleanup what, json_t *ids, struct yk_box_reply *reply);
/* Syncs the request's changes, and then drops the note. */
void yk_box_cleanup_cancel(void);
/* Does what is noted, if anything. */
void yk_box_cleanup_run(void);

/* Removes the nodes that were added on the box `original`, without telling the site. Uploads and
 * streams are kept. */
bool yk_box_cleanup_copy(const char *original, struct yk_refusal *why);
/* Deletes a kept stream, if there is one. */
void yk_box_cleanup_kept(const char *id);
