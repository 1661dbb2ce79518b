/* token.h - the line that `yoke invite` prints and `yoke join` reads: the site's key, its control
 * group, and the network of the host that invites. It has letters and digits alone, so that a
 * double click selects all of it, and fits into a line of a terminal. */
#pragma once

#include "base/refusal.h"
#include "config/config.h"

#define YK_TOKEN_KEY_MAX 255 /* bytes of the key; longer ones are copied as files */
#define YK_TOKEN_MAX (4 + 2 * (YK_TOKEN_KEY_MAX + 18)) /* characters, with the end of the text */

#define YK_TOKEN_PASTED_MAX 4096 /* bytes of a token with its padding */

struct yk_token {
    uint8_t group[4];
    uint16_t port;
    /* An address of the host that invites, and how many of its bits are the network's; 0:
     * unknown */
    uint8_t address[4];
    uint8_t prefix;
    uint8_t key[YK_TOKEN_KEY_MAX];
    size_t key_size;
};

void yk_token_write(const struct yk_token *token, char text[YK_TOKEN_MAX]);

/* True if `text` is the start of a token, and the rest is missing. */
bool yk_token_is_partial(const char *text);
/* Reads a token, ignoring what yk_paste_clean removes. A refusal says what is wrong, and shows
 * nothing of the token. */
bool yk_token_read(struct yk_token *token, const char *text, struct yk_refusal *why);
