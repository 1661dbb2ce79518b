/* browser_link.h - the link of a browser screen: http://HOST:9750/#CODE. A browser does not send
 * the fragment. Only the code's hash is stored. */
#pragma once

#include "base/refusal.h"
#include "media/fingerprint.h"

#define YK_GATEWAY_PORT 9750
#define YK_GATEWAY_SCREENS_MAX 16 /* on one host */
#define YK_LINK_CODE_LENGTH 16    /* 80 bits */

/* In lower case and without hyphens, which would cost key presses on a remote control. */
struct yk_link_code {
    char text[YK_LINK_CODE_LENGTH + 1];
};

/* The SHA-256 of a code's text, in lower-case hex digits. */
struct yk_link_hash {
    char hex[YK_TLS_FINGERPRINT_SIZE];
};

bool yk_link_code_make(struct yk_link_code *code, struct yk_refusal *why);
/* Reads a code as people type it: in any case, with hyphens, and with O, I or L for 0 and 1. */
bool yk_link_code_parse(struct yk_link_code *code, const char *text);
struct yk_link_hash yk_link_hash_of(const struct yk_link_code *code);
