/* preview_answer.h - the HTTP response to GET /sources/ID/preview. */
#pragma once

#include "control/server.h"

/* Sends the picture, or says why there is none. `allowed` is the core's answer (core/previews.h). */
void yk_preview_answer(struct yk_exchange *exchange, const json_t *allowed);
