/* site_key.h - one round of a key rotation on this host. A round can be repeated, and the files
 * are usable after each of its steps. */
#pragma once

#include "box/link/request.h"

bool yk_box_key_round(const struct yk_box_request *request, struct yk_box_reply *reply);
