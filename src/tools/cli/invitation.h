/* invitation.h - collects what another host needs to join this host's site. */
#pragma once

#include "cli/token.h"
#include "command/access.h"

/* Fills a zeroed token with the network and the key. `given_key` is a key file from the command
 * line; NULL: the one that `access` names. The caller wipes the token. */
bool yk_invitation_fill(struct yk_token *token, const struct yk_access *access,
                        const char *given_key, struct yk_refusal *why);
