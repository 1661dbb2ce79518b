/* web.h - the page and the API on the network (docs/reference/control-api.md). */
#pragma once

#include "control/configuration.h"
#include "control/server.h"

/* Adds the surface; the arguments are borrowed until it closes. Returns the origin of the page,
 * which is kept up to date until then. */
const char *yk_web_add(struct yk_surfaces *all, struct yk_monitoring *monitoring,
                       const struct yk_web_config *config);
/* Writes how a laptop reaches a link or origin that is on loopback; false: it is not. */
bool yk_web_tunnel(char out[YK_REFUSAL_MAX], const char *link);
