/* frame_check.h - finds out whether a decoded video frame is damaged. */
#pragma once

#include <libavcodec/avcodec.h>
#include <stdbool.h>

/* Call this before opening a decoder, once its threads are configured. */
void yk_frame_check_prepare(AVCodecContext *context);
/* For a frame as the decoder has returned it. */
bool yk_frame_is_damaged(const AVFrame *frame);
