/* draw.h - turns a page of a PDF, HEIF or SVG file into a frame. This runs only in the renderer's
 * child, whose exit frees everything. Functions that return int return 0 or an error. */
#pragma once

#include <dlfcn.h>
#include <libavutil/frame.h>

#include "encoder/file/signature.h"
#include "encoder/video_format.h"

#define YK_PAGES_MAX 200

/* Calls a function of a library that was loaded with yk_draw_load. */
#define YK_CALL(name, ...) \
    (__extension__(__typeof__(&(name))) dlsym(RTLD_DEFAULT, #name))(__VA_ARGS__)

static inline bool yk_draw_load(const char *library)
{
    return dlopen(library, RTLD_LAZY | RTLD_GLOBAL) != NULL;
}

struct yk_render_request {
    enum yk_file_kind kind;
    int page;    /* from 0 */
    size_t size; /* of the file */
    struct yk_encoder_settings settings;
};

struct yk_render_result {
    int error;
    int pages;
    double width, height; /* in the file's own units */
};

struct yk_drawing {
    const struct yk_render_request *request;
    const uint8_t *file;
    struct yk_render_result result; /* filled as far as it is known, also after an error */
    AVFrame *frame;                 /* starts empty */
};

/* The format in which the page is sent. False if the result has no plausible size. */
bool yk_render_format(const struct yk_render_request *request,
                      const struct yk_render_result *result, struct yk_video_format *format);

int yk_draw_pdf(struct yk_drawing *drawing);
int yk_draw_svg(struct yk_drawing *drawing);
int yk_draw_heif(struct yk_drawing *drawing);
