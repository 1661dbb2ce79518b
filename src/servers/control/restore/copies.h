/* copies.h - gets the site's database from its boxes, with only the recovery code. */
#pragma once

#include "control/restore/search.h"

/* Writes the newest sealed copy that opens to the new file `path`. The member `remark` of `outcome`
 * names the boxes whose copies were passed over. The list `fetched` gets the IDs of all boxes that
 * have sent a copy. */
bool yk_copies_fetch(struct yk_box_key sealing_key, const struct yk_box_search *search,
                     const char *path, json_t *outcome, json_t *fetched, struct yk_refusal *why);
