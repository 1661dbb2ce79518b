/* boxes.h - the records of boxes. No view shows a digest or the secret.
 *
 *   boxes          ID: name, address, adopted, code_digest (until its adoption is complete),
 *                  old_secret (after the secret was replaced, until the box has its new key),
 *                  next_secret (of that key, if the secret was replaced again meanwhile),
 *                  unlocked (why it has not got it)
 *   box_secrets    site: secret, from which each box's key is derived; previous: secret
 *   key_rotation   status: of the last one, as in the API; who: started it;
 *                  lost: time_ms, box, done_ms; of the last one that replaced the secret
 *   box_update     ID: who, until_ms; at most one
 *   continued      site: time_ms, backup_ms, box, old_box; of the last restore on a box
 *   box_discovery  discovery: waiting, problem; never saved */
#pragma once

#include "control/core/model/box_job.h"
#include "control/core/model/state.h"

#define YK_BOXES "boxes"
#define YK_BOX_SECRETS "box_secrets"
#define YK_BOX_SECRET_RECORD "site"
#define YK_KEY_ROTATION "key_rotation"
#define YK_BOX_UPDATE_TABLE "box_update"
#define YK_CONTINUED "continued"
#define YK_CONTINUED_RECORD "site"
#define YK_REPAIRS "repairs" /* the last one that kept the records: time_ms, intact */
#define YK_REPAIR_RECORD "database"
#define YK_BOX_DISCOVERY "box_discovery"
#define YK_BOX_DISCOVERY_RECORD "discovery"

void yk_boxes_set_discovery(struct yk_control *control, const struct yk_box_discovery *discovery);

/* Returns "" if the member is not a valid secret. */
struct yk_box_key yk_box_secret_read(const json_t *record, const char *member);
/* Returns "" if the site has no valid secret. */
struct yk_box_key yk_boxes_secret(const struct yk_control *control);
/* Returns "" unless the box may still have a key from an earlier secret. */
struct yk_box_key yk_box_old_secret(const struct yk_control *control, const char *box);
/* Returns a new string that recognizes the code, but does not reveal it. */
json_t *yk_boxes_code_digest(const struct yk_box_key *secret, const struct yk_box_code *code);
/* The ID of the box whose adoption with this code is not complete; NULL: there is none. */
const char *yk_boxes_find_unfinished(const struct yk_control *control,
                                     const struct yk_box_code *code);
