/* previews.h - which sources have a preview, and who may see it (docs/control/previews.md).
 * The pictures themselves are the shell's, in control/previews/preview_cache.h. */
#pragma once

#include "control/core/access/call.h"

/* GET /sources/ID/preview. If the caller may have the picture, the answer has the type "preview",
 * the source's `id`, and the `reason` and `text` to send while there is none. */
void yk_get_preview(struct yk_call *call);
/* Returns the new `preview_status` of a source. */
json_t *yk_preview_status(struct yk_control *control, const struct yk_device *source);

/* The inputs YK_CONTROL_PREVIEWS and YK_CONTROL_PREVIEW_PROBLEM. */
void yk_previews_set_service(struct yk_control *control, struct yk_preview_service service);
void yk_previews_set_problem(struct yk_control *control, const struct yk_preview_problem *problem);
