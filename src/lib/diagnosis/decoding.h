/* decoding.h - whether a screen can decode a source. What is not known is allowed, but a screen
 * must announce that it can decrypt. */
#pragma once

#include "core/site/peers.h"

#define YK_CANNOT_DECODE "cannot-decode" /* the reason of a refused switch, in JSON */

/* What a screen decodes, or what a source sends. */
struct yk_decoding_end {
    yk_formats formats;
    const struct yk_id *system; /* its switcher, or "none" */
    const char *id;
};

/* Why a screen cannot show a source. Only the remedy names the source. */
struct yk_misfit {
    const char *cause; /* NULL: it can */
    char remedy[256];  /* "": only another source helps */
};

/* The formats that a source's media can be received in. 0 when `source` is NULL, or its media are
 * missing or of another kind. */
yk_formats yk_formats_of(const struct yk_peer *source);
bool yk_formats_fit(yk_formats decodes, yk_formats source);
/* Either may be NULL. */
bool yk_can_decode(const struct yk_peer *screen, const struct yk_peer *source);
/* False for NULL. */
bool yk_is_browser(const struct yk_peer *screen);
/* True when only the encryption of `source`, which may be NULL, keeps the screen from showing it. */
bool yk_lacks_decryption(const struct yk_peer *screen, const struct yk_peer *source);
struct yk_misfit yk_decoding_misfit(struct yk_decoding_end screen, struct yk_decoding_end source);
/* The same for two nodes. Either may be NULL. */
struct yk_misfit yk_decoding_refusal(const struct yk_peer *screen, const struct yk_peer *source);
