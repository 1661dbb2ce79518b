/* source_encryption.h - "--encrypt", "--plain" and "--reset encrypt" for a video source. */
#pragma once

#include "setup/draft.h"

/* Writes or removes "driver.encrypt". Call this after "driver.source" has been set or removed. */
bool yk_source_set_encryption(struct yk_draft *draft, const struct yk_options *options,
                              struct yk_refusal *why);
/* Warns on standard error if screens or other players may lose the source to its encryption. */
void yk_source_warn_encrypted(const struct yk_draft *draft, const struct yk_options *options,
                              bool has_key);
