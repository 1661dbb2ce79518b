/* image.h - updates and factory reset. The disk image's scripts do the work. */
#pragma once

#include "box/link/request.h"

/* The image's version and the state of its update; NULL on a host that does not run the image. */
json_t *yk_box_image_describe(void);
/* Verifies an upload's signature and version, and starts its installation. */
bool yk_box_image_update(const json_t *arguments, struct yk_box_reply *reply);
bool yk_box_image_require_idle(struct yk_box_reply *reply);
/* Makes the next boot erase the box's data. */
bool yk_box_image_request_reset(struct yk_box_reply *reply);
/* Sends `describe` to this box's own address, as the control server would. */
bool yk_box_image_check_service(struct yk_refusal *why);
