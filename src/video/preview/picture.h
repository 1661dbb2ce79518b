/* picture.h - decoding and scaling, in a child. These functions end the child when they fail. */
#pragma once

#include <libavcodec/avcodec.h>

#include "preview/report.h"

#define YK_PREVIEW_SOURCE_WIDTH_MAX 4096 /* only their product is limited */
#define YK_PREVIEW_SOURCE_HEIGHT_MAX 2304

/* Makes FFmpeg's libraries silent and single-threaded. */
void yk_preview_prepare_libraries(void);
/* Returns `memory`, unless it is NULL. */
__attribute__((returns_nonnull)) void *yk_preview_need(void *memory);
void yk_preview_check_size(int64_t width, int64_t height);
AVCodecContext *yk_preview_open_decoder(enum AVCodecID codec);
/* Writes the frame as a viewer would see it, with black bars where its shape differs. */
void yk_preview_scale(struct yk_preview_image *image, AVFrame *frame);
