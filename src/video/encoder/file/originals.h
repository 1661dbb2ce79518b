/* originals.h - a source's files, by the keys of their prepared copies. */
#pragma once

#include <limits.h>

#include "encoder/file/copy.h"

struct yk_originals {
    const char *path; /* the source's file or folder */
    struct yk_original {
        struct yk_copy_key key;
        char name[NAME_MAX + 1];
    } *items; /* as of the last listing */
    size_t count;
};

/* False if the source cannot be listed, as when its disk is not mounted. */
bool yk_originals_list(struct yk_originals *originals, const struct yk_encoder_settings *settings);
/* NULL if no file has a copy of this name. */
const struct yk_original *yk_originals_find(const struct yk_originals *originals, const char *copy);
/* Returns a descriptor, or -1. */
int yk_originals_open(const struct yk_originals *originals, const char *copy);
