#include "encoder/file/cmyk.h"

#include <lcms2.h>
#include <stdbool.h>
#include <sys/stat.h>
#include <turbojpeg.h>
#include <unistd.h>

#include "encoder/file/image.h"

#define DIVISOR_MAX 8 /* of the sizes at which JPEG can be decoded */

static bool decode(AVFrame *inks, int fd)
{
    struct stat info;
    uint8_t *file = fstat(fd, &info) == 0 ? malloc((size_t)info.st_size) : NULL;
    tjhandle decoder = tjInitDecompress();
    bool is_decoded =
        file != NULL && decoder != NULL && av_frame_get_buffer(inks, 0) >= 0 &&
        pread(fd, file, (size_t)info.st_size, 0) == info.st_size &&
        tjDecompress2(decoder, file, (unsigned long)info.st_size, inks->data[0], inks->width,
                      inks->linesize[0], inks->height, TJPF_CMYK, 0) == 0;

    tjDestroy(decoder);
    free(file);
    return is_decoded;
}

void yk_cmyk_correct(AVFrame *frame, int fd, int side)
{
    /* Adobe's programs store the inks inverted, and the others have followed. */
    cmsHTRANSFORM transform = yk_image_transform(frame, TYPE_CMYK_8_REV, TYPE_RGBA_8);
    AVFrame *inks;
    int divisor = 1;

    if (transform == NULL) {
        return;
    }
    while (divisor < DIVISOR_MAX && FFMAX(frame->width, frame->height) >= 2 * divisor * side) {
        divisor *= 2;
    }
    if ((inks = av_frame_alloc()) != NULL && av_frame_copy_props(inks, frame) >= 0) {
        inks->format = AV_PIX_FMT_RGB0;
        inks->width = (frame->width + divisor - 1) / divisor;
        inks->height = (frame->height + divisor - 1) / divisor;
        if (decode(inks, fd)) {
            yk_image_apply(transform, inks);
            av_frame_unref(frame);
            av_frame_move_ref(frame, inks);
        }
    }
    av_frame_free(&inks);
    cmsDeleteTransform(transform);
}
