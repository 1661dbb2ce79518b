/* kept_copy.h - the sealed copy of the site's database that a box keeps, but cannot open. For any
 * thread of the network service. */
#pragma once

#include "box/link/request.h"

/* Returns the key that may fetch the copy; "": there is no copy. */
struct yk_box_key yk_kept_copy_psk(void);
/* 0: there is no copy. */
json_int_t yk_kept_copy_counter(void);
/* Replaces the copy and its key together. A request without a payload erases both. */
void yk_kept_copy_keep(const struct yk_box_request *request, bool runs_control,
                       struct yk_box_reply *reply);
void yk_kept_copy_fetch(struct yk_box_reply *reply);
