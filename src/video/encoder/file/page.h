/* page.h - gets a page from the renderer. For one thread at a time. */
#pragma once

#include "encoder/file/draw.h"

/* Fills `frame` as yk_convert would, and `result` as far as it is known. Returns 0 or an error. With
 * `may_defer`, a page that takes long gives YK_ERROR_DEFERRED, and a later call has the outcome. */
int yk_page_read(int fd, struct yk_render_request *request, bool may_defer,
                 struct yk_render_result *result, AVFrame *frame);
