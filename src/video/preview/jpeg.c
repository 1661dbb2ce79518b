#include "preview/jpeg.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>
#include <turbojpeg.h>

#define QUALITY 80
#define QUALITY_STEP 25 /* down, for noise that does not fit */
#define COMMENT_MAX 32  /* bytes of the segment */

/* The library cannot write comments. One must follow the JFIF segment, which is the first. */
static size_t add_comment(uint8_t *jpeg, size_t size, const struct yk_preview_image *image)
{
    uint8_t comment[COMMENT_MAX] = {0xff, 0xfe};
    size_t at = 4 + ((size_t)jpeg[4] << 8 | jpeg[5]);
    size_t length = 4 + (size_t)snprintf((char *)comment + 4, COMMENT_MAX - 4, "content=%ux%u",
                                         image->width, image->height);

    assert(at < size);
    comment[3] = (uint8_t)(length - 2);
    memmove(jpeg + at + length, jpeg + at, size - at);
    memcpy(jpeg + at, comment, length);
    return size + length;
}

struct yk_slice yk_preview_compress(uint8_t out[YK_PREVIEW_JPEG_ROOM],
                                    const struct yk_preview_image *image)
{
    tjhandle compressor = tjInitCompress();
    struct yk_slice jpeg = {out, 0};

    assert(tjBufSize(YK_PREVIEW_WIDTH, YK_PREVIEW_HEIGHT, TJSAMP_420) <= YK_PREVIEW_JPEG_ROOM);
    if (compressor == NULL) {
        return jpeg;
    }
    for (int quality = QUALITY; quality > 0 && jpeg.size == 0; quality -= QUALITY_STEP) {
        unsigned long size = YK_PREVIEW_JPEG_ROOM;

        if (tjCompress2(compressor, image->pixels, YK_PREVIEW_WIDTH, 0, YK_PREVIEW_HEIGHT, TJPF_RGB,
                        &out, &size, TJSAMP_420, quality, TJFLAG_NOREALLOC) == 0 &&
            size <= YK_PREVIEW_JPEG_MAX - COMMENT_MAX) {
            jpeg.size = add_comment(out, size, image);
        }
    }
    tjDestroy(compressor);
    return jpeg;
}
