/* image.h - applies the metadata of still images that FFmpeg does not: EXIF orientation and ICC
 * profiles. Functions that return int return 0 or a libav error. */
#pragma once

#include <lcms2.h>
#include <libavcodec/avcodec.h>

/* The EXIF orientation, 1 to 8, of a JPEG, PNG, WebP or TIFF file; 0 if it has none. */
unsigned yk_image_orientation(enum AVCodecID codec, const AVPacket *file);
/* Sets the frame's display matrix to an EXIF orientation. */
int yk_image_orient(AVFrame *frame, unsigned orientation);
/* From the frame's profile to sRGB. NULL unless it has a valid one for pixels of the type `from`. */
cmsHTRANSFORM yk_image_transform(const AVFrame *frame, uint32_t from, uint32_t to);
/* Transforms packed pixels in place. */
void yk_image_apply(cmsHTRANSFORM transform, AVFrame *frame);
/* Like yk_convert, but adds a backdrop and converts from an embedded RGB profile to sRGB. */
int yk_image_convert(AVFrame *frame, int width, int height);
