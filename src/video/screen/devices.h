/* devices.h - looks up what the player's devices need, before the sandbox hides it. */
#pragma once

#include <stddef.h>

#define YK_DECODERS_MAX 64

struct yk_decoders {
    size_t count;
    const char *paths[YK_DECODERS_MAX + 1]; /* point into `storage`; the last one is NULL */
    char storage[YK_DECODERS_MAX][32];
};

/* Finds the V4L2 memory-to-memory devices and the media controllers of decoders that this user can
 * open. Cameras and capture cards are left out. */
void yk_devices_find_decoders(struct yk_decoders *decoders);
