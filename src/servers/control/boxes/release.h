/* release.h - keeps a box that does not encrypt by default from publishing a video source. */
#pragma once

#include "box/link/link.h"

/* Like yk_box_call. If the request relies on that default, the box is first asked for its release,
 * which an update or a rollback may have changed. An old one gives the refusal YK_BOX_OUTDATED. */
enum yk_box_outcome yk_box_call_checked(struct in_addr address, const struct yk_box_secret *secret,
                                        const struct yk_box_request *request,
                                        struct yk_box_reply *reply);
