/* jpeg.h - compresses a child's pixels. */
#pragma once

#include "preview/report.h"

#define YK_PREVIEW_JPEG_ROOM ((size_t)1 << 19) /* what the library needs for the worst case */

/* Returns at most YK_PREVIEW_JPEG_MAX bytes in `out`; none when memory runs out. */
struct yk_slice yk_preview_compress(uint8_t out[YK_PREVIEW_JPEG_ROOM],
                                    const uint8_t pixels[YK_PREVIEW_PIXELS_SIZE]);
