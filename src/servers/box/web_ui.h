/* web_ui.h - the name and address under which a first box offers its web UI. */
#pragma once

#include "base/hostname.h"

#define YK_WEB_UI_PORT ":9755"

/* Writes the box's name in multicast DNS. False unless the web UI's certificate has it. */
bool yk_web_ui_name(char out[YK_HOSTNAME_MAX + 1]);
/* Returns `asked`, a request's Host or NULL, if that is this name or an address of the box. The
 * browser may be unable to reach `otherwise`, or have no authority for it. */
const char *yk_web_ui_host(const char *asked, const char *otherwise);
