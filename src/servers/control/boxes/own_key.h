/* own_key.h - the server's side of a key rotation: it makes the new key, and changes the keys in
 * its own memory as the boxes have changed their files. */
#pragma once

#include "control/core/model/box_job.h"
#include "core/wire/auth.h"

struct yk_own_key {
    struct yk_box_key fresh;
    struct yk_box_key current; /* "": still the one that was loaded at the start */
};

/* Adds the new key to a job that needs it. A job without an address is applied to `auth`. */
bool yk_own_key_prepare(struct yk_own_key *own, struct yk_auth *auth, struct yk_box_job *job,
                        struct yk_refusal *why);
