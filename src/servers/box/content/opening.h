/* opening.h - locks a source's folder, and brings its lists into line with the files in it. */
#pragma once

#include "box/content/store.h"

/* Locks the folder and reads its lists. Returns NULL after an error. */
struct yk_content_store *yk_content_open(const char *node, struct yk_box_reply *reply);
void yk_content_close(struct yk_content_store *store);
/* Lets other requests in during slow work. Locking again reloads the lists. */
void yk_content_unlock(struct yk_content_store *store);
bool yk_content_lock(struct yk_content_store *store);
