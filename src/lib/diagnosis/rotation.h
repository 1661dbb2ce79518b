/* rotation.h - recognizes a host that has missed a round of a key rotation. The others accept its
 * old key and hear it, but it drops what they sign with the new one. No node announces which keys it
 * accepts, so this only explains a failure: a node that has both keys looks the same. */
#pragma once

#include "core/site/peer.h"

#define YK_ROTATION_TEXT_MAX (YK_ID_MAX + 128)

/* True when the node is live, and signs with another key than `key`, a fingerprint. False if it
 * cannot save, which explains a missing answer better. `node` may be NULL. */
bool yk_may_lack_key(const struct yk_peer *node, const char *key);
/* Writes why such a node does not hear `sender`, who signs with `key`. Returns `out`. */
const char *yk_rotation_text(char out[YK_ROTATION_TEXT_MAX], const struct yk_peer *node,
                             const char *sender, const char *key);
