/* set_words.h - reads the arguments of `yoke set`: nodes, and KEY=VALUE. */
#pragma once

#include "command/options.h"
#include "core/wire/message_words.h"
#include "core/wire/settings.h"

struct yk_set_words {
    size_t node_count;
    const char *nodes[YK_WORDS_MAX];
    yk_setting_set keys;
    struct yk_settings values;       /* without stamps, and without fallback and message */
    const char *fallback;            /* its ID or name; NULL: none, or a reset */
    struct yk_message_order message; /* without a text: none, or a reset */
    const char *message_options[YK_MESSAGE_OPTION_END]; /* the words that gave them; may be NULL */
};

/* Checks what can be checked without knowing the site. Strings point into `words`. */
bool yk_set_words_read(struct yk_set_words *read, const char *const *words, size_t count,
                       struct yk_refusal *why);
