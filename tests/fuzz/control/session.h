/* session.h - one panel connection over a socket pair, served by the real panel code. */
#pragma once

#include "control/panels/panel.h"

/* Sends an input to a new site, closes the client's side, and returns all that the server wrote.
 * The input's first byte selects the account and the size of the writes. Checks what holds for both
 * protocols: the connection ends, replies are UTF-8 without NUL, and a viewer switches nothing. The
 * result is valid until the next call. */
const char *fuzz_panel_session(const struct yk_dialect *dialect, const uint8_t *data, size_t size);
