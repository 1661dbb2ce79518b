/* set_words.h - reads the arguments of `yoke set`: nodes, and KEY=VALUE. */
#pragma once

#include "command/options.h"
#include "core/wire/settings.h"

struct yk_set_words {
    size_t node_count;
    const char *nodes[YK_WORDS_MAX];
    yk_setting_set keys;
    struct yk_settings values; /* without stamps, and without the fallback */
    const char *fallback;      /* its ID or name; NULL: none, or a reset */
};

/* Checks what can be checked without knowing the site. Strings point into `words`. */
bool yk_set_words_read(struct yk_set_words *read, const char *const *words, size_t count,
                       struct yk_refusal *why);
