/* desktop_picture.h - the converted picture of a desktop, which is updated row by row. */
#pragma once

#include <libavutil/frame.h>
#include <stdbool.h>

/* Zero this at the start. */
struct yk_desktop_picture {
    AVFrame *frame; /* RGB, or with the BT.601 matrix; written in place, even while referenced */
    AVFrame *strip; /* a few rows, for comparison */
    bool is_empty;
};

/* Starts an empty picture if the size differs. Returns 0 or a libav error. */
int yk_desktop_picture_resize(struct yk_desktop_picture *picture, enum AVPixelFormat screen_format,
                              int width, int height);
/* Replaces the rows from `top`, which is even. Returns true if that changed the picture. */
bool yk_desktop_picture_update(struct yk_desktop_picture *picture, const AVFrame *rows, int top);
void yk_desktop_picture_free(struct yk_desktop_picture *picture);
