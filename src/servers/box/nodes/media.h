/* media.h - root's part in the folder that holds a source's uploads. */
#pragma once

#include "box/link/request.h"

#define YK_BOX_MEDIA_PATH_MAX 128
const char *yk_box_media_path(char out[YK_BOX_MEDIA_PATH_MAX], const char *id, const char *rest);
#define YK_BOX_MEDIA_PATH(id) yk_box_media_path((char[YK_BOX_MEDIA_PATH_MAX]){0}, id, "")

/* Creates the folder, or renames that of `old_id` unless it is NULL. */
bool yk_box_media_provide(const char *id, const char *old_id, struct yk_box_reply *reply);
bool yk_box_media_delete(const char *id, struct yk_refusal *why);

/* Creates the label of a new source (base/source_label.h). */
void yk_box_media_write_label(const char *id, const json_t *view);
/* Returns a new object with the label's name; NULL if there is no such folder. */
json_t *yk_box_media_read_label(const char *id);
