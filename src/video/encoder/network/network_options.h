/* network_options.h - what libavformat may open for each scheme, and with which options. */
#pragma once

#include "encoder/network/network_upstream.h"

/* Opens input->format for input->url. `demuxer` is NULL to detect the format, or "rtsp" for RTSP
 * over UDP. Returns 0 or a libav error. */
int yk_upstream_open_format(struct yk_upstream *input, const char *demuxer);
