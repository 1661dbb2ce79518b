/* url.h - URLs, which may hold passwords. */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#define YK_PAGE_PREFIX "page:"
#define YK_URL_MAX 4096         /* bytes, terminated */
#define YK_URL_REDACTED_MAX 128 /* bytes, terminated */

/* The size of the "page:" that begins the URL of a web page, or 0. The functions below keep it. */
size_t yk_url_prefix_size(const char *url);

/* Writes the only form of a URL that may be shown: "rtsp://camera:554/...". The login, the path and
 * the query are dropped, since devices take passwords and tokens in all three. If the host could be
 * part of a password, it is dropped too. Accepts any text. Returns `out`. */
const char *yk_url_redact(char out[YK_URL_REDACTED_MAX], const char *url);
#define YK_URL_REDACTED(url) yk_url_redact((char[YK_URL_REDACTED_MAX]){0}, (url))
/* Copies the text, with each URL in that form. `is_cut`: its end may be missing. Returns `out`. */
const char *yk_url_redact_all(char *out, size_t capacity, const char *text, bool is_cut);

/* Writes the URL with a lower-case scheme and a percent-encoded login, so that a password may be
 * typed with @ / ? # in it. False when it has no valid host and port, contains a control character
 * or is too long. */
bool yk_url_normalize(char out[YK_URL_MAX], const char *url);

/* True if both URLs spell scheme, host and port alike, in any case. A default port may be
 * left out. */
bool yk_url_has_same_origin(const char *a, const char *b);

/* Writes the normalized URL of an entry in the playlist at the normalized URL `base`. An entry
 * without a login gets that of `base` if scheme, host and port are the same. False when the result
 * is not valid. */
bool yk_url_resolve(char out[YK_URL_MAX], const char *base, const char *entry);
