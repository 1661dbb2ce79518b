/* key_mark.h - an empty file beside a node's state, which records that the node has had a site key.
 * A host that loses its site's files could not otherwise be told from one that never had a key. */
#pragma once

#include "base/refusal.h"

#define YK_KEY_MARK_SUFFIX ".keyed" /* appended to the path of the state file */

/* Creates or removes the mark; the next save of the state makes that durable. A failure is ignored,
 * because a node must start with a full or read-only disk. */
void yk_key_mark_set(const char *state_file, bool has_key);
/* A mark without its state file does not count. */
bool yk_key_mark_is_set(const char *state_file);
/* For the node with the configuration `path`, which has the mark and no "psk_file". Gives false. */
bool yk_key_mark_refuse(const char *path, struct yk_refusal *why);
