/* config_paths.h - resolves the relative paths in a configuration. They start at its directory.
 * Version 0.1.0 started them at the working directory, so a node's files may still be there. */
#pragma once

#include <jansson.h>
#include <stdbool.h>

#include "base/refusal.h"

/* The members of a node's configuration that name a file. */
enum yk_path_member {
    YK_MEMBER_STATE_FILE, /* first: the journal and the socket follow it */
    YK_MEMBER_PSK_FILE,
    YK_MEMBER_PSK_FILE_NEXT,
    YK_MEMBER_JOURNAL_FILE,
    YK_MEMBER_STATUS_SOCKET,
    YK_MEMBER_COMMAND,
    YK_MEMBER_ON_CHANGE,
    YK_MEMBER_COUNT
};

/* The result of looking for files at their 0.1.0 locations. */
struct yk_legacy_paths {
    char warnings[YK_MEMBER_COUNT][YK_REFUSAL_MAX]; /* "": none */
    bool state_not_found; /* state_file is relative and exists at no known location */
};

/* Rewrites the relative paths in `root`, the content of `file`. If `legacy` is not NULL, it must be
 * zeroed; files that exist only at their 0.1.0 location are then used and reported in it. */
void yk_config_resolve_paths(const char *file, const json_t *root, struct yk_legacy_paths *legacy);

/* Pass on the warnings about the key files, which tools also read, and about all other files. */
void yk_legacy_warn_keys(const struct yk_legacy_paths *legacy, void (*warn)(const char *line));
void yk_legacy_warn_others(const struct yk_legacy_paths *legacy, void (*warn)(const char *line));
