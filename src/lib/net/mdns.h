/* mdns.h - announces a service through the host's avahi-daemon, whenever that runs.
 * Avahi's library waits for the daemon's answers, so it has a thread that nothing waits for. */
#pragma once

#include "base/endpoint.h"

struct yk_mdns;

/* Starts to announce, on the interface that has the endpoint's address. `name` is copied.
 * `type` and the TXT `record`, which may be NULL, must stay valid. Returns NULL, and logs that, when
 * there is no thread. */
struct yk_mdns *yk_mdns_start(const char *name, const char *type, const char *record,
                              struct yk_endpoint endpoint);
/* Ends the announcement within a second; the thread frees `mdns`, which may be NULL. */
void yk_mdns_stop(struct yk_mdns *mdns);
