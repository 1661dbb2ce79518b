/* report.h - what a child writes to its pipe: progress reports, then one with the outcome. If that
 * is YK_PREVIEW_OK, a struct yk_preview_image follows. The service trusts none of it. */
#pragma once

#include "media/preview.h"

#define YK_PREVIEW_PIXELS_SIZE ((size_t)YK_PREVIEW_WIDTH * YK_PREVIEW_HEIGHT * 3) /* RGB */
#define YK_PREVIEW_PIPE 3 /* the child's descriptor */
#define YK_PREVIEW_PROGRESS_INTERVAL (250 * YK_MS)
#define YK_PREVIEW_CHILD_TIME (24 * YK_SECOND) /* a child gives up by itself after this */

struct yk_preview_report {
    uint32_t is_final;
    uint32_t result; /* enum yk_preview_result */
    uint64_t bytes;  /* received so far */
    char reason[YK_PREVIEW_REASON_MAX];
};

struct yk_preview_image {
    uint8_t pixels[YK_PREVIEW_PIXELS_SIZE];
    uint16_t width, height; /* of the content, which is centred between black bars */
};

/* For the child. Call this often: it writes once per YK_PREVIEW_PROGRESS_INTERVAL. */
void yk_preview_progress(uint64_t bytes);
/* Both end the child. */
_Noreturn void yk_preview_deliver(const struct yk_preview_image *image);
__attribute__((format(printf, 2, 3))) _Noreturn void
yk_preview_give_up(enum yk_preview_result result, const char *format, ...);
