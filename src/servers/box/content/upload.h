/* upload.h - receives a file in pieces, and publishes it once it is complete and playable. */
#pragma once

#include "box/content/store.h"

#define YK_UPLOAD_BYTES_MAX 8000000000LL

struct yk_upload_space {
    json_int_t free, total; /* `free` is without the reserve and what unfinished uploads need */
};

struct yk_upload_space yk_upload_space(void);
/* Where the next piece must start. */
json_int_t yk_upload_offset(const struct yk_content_item *upload);

/* These set the store's reply. The first begins an upload, or finds the unfinished one. */
bool yk_upload_begin(struct yk_content_store *store, const char *name, json_int_t bytes,
                     const char *stamp);
bool yk_upload_put(struct yk_content_store *store, const char *id, json_int_t offset,
                   struct yk_box_payload piece);
