/* sealing.h - makes the sealed copy that a `keep` request carries. It blocks. */
#pragma once

#include "box/link/request.h"

/* Sets the request's arguments and payload, which the caller frees. Key and counter come from the
 * same snapshot as the content, so nothing is ever sealed with a key that ended before it was saved.
 * If the code is discarded, the request stays empty, and erases the box's copy. */
bool yk_sealing_fill(struct yk_box_request *request, const char *database, struct yk_refusal *why);
