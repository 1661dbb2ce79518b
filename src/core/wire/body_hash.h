/* body_hash.h - tells whether a sender's frame differs from its previous one. */
#pragma once

#include "core/wire/frame.h"

/* FNV-1a of the body of the frame that was decoded last. */
static inline uint64_t yk_body_hash(const struct yk_decoder *decoder)
{
    struct yk_slice body = yk_json_encoded(&decoder->json, decoder->body_token);
    uint64_t value = UINT64_C(0xcbf29ce484222325);

    for (size_t i = 0; i < body.size; i++) {
        value = (value ^ body.data[i]) * UINT64_C(0x100000001b3);
    }
    return value;
}
