/* jpeg.h - compresses a child's image. */
#pragma once

#include "preview/report.h"

#define YK_PREVIEW_JPEG_ROOM ((size_t)1 << 19) /* what the library needs for the worst case */

/* Returns at most YK_PREVIEW_JPEG_MAX bytes in `out`; none when memory runs out. A comment in the
 * JPEG gives the content's size: "content=102x180". */
struct yk_slice yk_preview_compress(uint8_t out[YK_PREVIEW_JPEG_ROOM],
                                    const struct yk_preview_image *image);
