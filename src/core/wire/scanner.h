/* scanner.h - reads the short texts inside frames, such as addresses and tiles. Each function
 * removes what it has read from the start of `text`; after a failure the rest is unspecified. */
#pragma once

#include "core/wire/types.h"

YK_MUST_USE bool yk_scan_word(struct yk_slice *text, const char *word);
/* A decimal number up to `most`, without sign or leading zeros. */
YK_MUST_USE bool yk_scan_number(struct yk_slice *text, uint64_t most, uint64_t *number);
YK_MUST_USE bool yk_scan_byte(struct yk_slice *text, uint8_t most, uint8_t *number);
/* Accepts the same addresses as inet_pton, which the core may not call. */
YK_MUST_USE bool yk_scan_ipv4(struct yk_slice *text, uint8_t out[4]);
