/* input.h - plays an input of libavformat from start to end. */
#pragma once

#include "encoder/decoder.h"
#include "encoder/source.h"

/* `format` may be NULL; `options` is NAME=VALUE:NAME=VALUE. Returns 0 or a libav error. */
int yk_input_open(AVFormatContext **input, const char *format, const char *url,
                  const char *options);
/* Closes the input, and returns the libav error that ended it. */
int yk_input_play(struct yk_source *source, AVFormatContext *input);
