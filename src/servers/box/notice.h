/* notice.h - what a waiting box says on its TV, and in `yoke box`. */
#pragma once

#include "box/state.h"
#include "box/wired.h"

#define YK_BOX_NOTICE_FILE "/run/yoke-box-notice/notice"
#define YK_BOX_NOTICE_MAX 2048

/* Writes the lines for `yoke screen --notice`. `fingerprint` is that of the setup page's
 * certificate, or "" without that page. `problem` is "" if there is none. */
void yk_box_notice_write(char out[YK_BOX_NOTICE_MAX], const struct yk_box_state *state,
                         const struct yk_wired *wired, const char *fingerprint,
                         const char *problem);
