/* session.h - shows one page to one encoder (media/web.h): loads it, watches it, names what is wrong
 * with it, and tries again. */
#pragma once

#include "media/encoder_settings.h"

/* The encoder is on standard input. Returns when it has gone, or when only a new browser can help. */
void yk_session_run(const struct yk_encoder_settings *settings);
