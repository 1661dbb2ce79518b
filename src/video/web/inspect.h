/* inspect.h - finds out what a tab shows, by running page/web/inspect.js in its document and in the
 * frames that make up most of it. */
#pragma once

#include "media/web.h"
#include "web/tab.h"

/* YK_WEB_SHOW, or what is wrong. YK_WEB_PART_STALLED: a frame that fills the picture is still
 * empty. YK_WEB_HUNG: the wait has ended without an answer. */
struct yk_web_report yk_inspect(struct yk_tab *tab, uint64_t deadline);
/* Why the tab has no document. `error` is Chromium's name for it, or "". */
struct yk_web_report yk_inspect_error(const struct yk_tab *tab, const char *error);
