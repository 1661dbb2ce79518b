/* body_hash.h - tells whether a sender's frame differs from its previous one. */
#pragma once

#include "core/wire/frame.h"

/* FNV-1a, continued from `value`. */
static inline uint64_t yk_hash_add(uint64_t value, struct yk_slice bytes)
{
    for (size_t i = 0; i < bytes.size; i++) {
        value = (value ^ bytes.data[i]) * UINT64_C(0x100000001b3);
    }
    return value;
}

static inline uint64_t yk_slice_hash(struct yk_slice bytes)
{
    return yk_hash_add(UINT64_C(0xcbf29ce484222325), bytes);
}

/* Of the body of the frame that was decoded last. */
static inline uint64_t yk_body_hash(const struct yk_decoder *decoder)
{
    return yk_slice_hash(yk_json_encoded(&decoder->json, decoder->body_token));
}
