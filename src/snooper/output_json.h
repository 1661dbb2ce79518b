/* output_json.h - writes frames and changes as JSON, for standard output and for other outputs.
 * Values are passed on unchanged. */
#pragma once

#include "monitor/change_json.h"
#include "snooper/snoop.h"

/* Write one whole object to `bytes`, without a line end, and return it. */
struct yk_slice yk_frame_json(uint8_t bytes[YK_SNOOP_LINE_MAX], struct yk_timestamp at,
                              const struct yk_received_frame *received);
struct yk_slice yk_change_json(uint8_t bytes[YK_SNOOP_LINE_MAX], const struct yk_snoop *snoop,
                               struct yk_timestamp at, const struct yk_change *change);

#define YK_FROM_TEXT_MAX 24
/* Writes "10.0.0.1:9753" to `out` and returns it. */
const char *yk_from_text(char out[YK_FROM_TEXT_MAX], const struct yk_address *from);
