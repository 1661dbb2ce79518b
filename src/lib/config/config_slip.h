/* config_slip.h - recognises common mistakes in hand-written JSON, such as a missing comma, and
 * names them in plain words. */
#pragma once

#include <stdbool.h>

#include "base/refusal.h"
#include "core/wire/types.h"

/* Refuses text that is not valid JSON, with the position of the first mistake and how to correct
 * it. Returns false and leaves `why` unchanged when the mistake is not a known one. */
bool yk_config_refuse_slip(const char *path, struct yk_slice text, struct yk_refusal *why);

/* Refuses the first integer in the text that does not fit 64 bits, with its path and value. Returns
 * false and leaves `why` unchanged when there is none, or when the text is larger or more deeply
 * nested than a frame may be. */
bool yk_config_refuse_overflow(struct yk_slice text, struct yk_refusal *why);
