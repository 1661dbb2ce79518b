#include "preview/jpeg.h"

#include <assert.h>
#include <turbojpeg.h>

#define QUALITY 80
#define QUALITY_STEP 25 /* down, for noise that does not fit */

struct yk_slice yk_preview_compress(uint8_t out[YK_PREVIEW_JPEG_ROOM],
                                    const uint8_t pixels[YK_PREVIEW_PIXELS_SIZE])
{
    tjhandle compressor = tjInitCompress();
    struct yk_slice jpeg = {out, 0};

    assert(tjBufSize(YK_PREVIEW_WIDTH, YK_PREVIEW_HEIGHT, TJSAMP_420) <= YK_PREVIEW_JPEG_ROOM);
    if (compressor == NULL) {
        return jpeg;
    }
    for (int quality = QUALITY; quality > 0 && jpeg.size == 0; quality -= QUALITY_STEP) {
        unsigned long size = YK_PREVIEW_JPEG_ROOM;

        if (tjCompress2(compressor, pixels, YK_PREVIEW_WIDTH, 0, YK_PREVIEW_HEIGHT, TJPF_RGB, &out,
                        &size, TJSAMP_420, quality, TJFLAG_NOREALLOC) == 0 &&
            size <= YK_PREVIEW_JPEG_MAX) {
            jpeg.size = size;
        }
    }
    tjDestroy(compressor);
    return jpeg;
}
