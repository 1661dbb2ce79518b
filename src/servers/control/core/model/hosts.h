/* hosts.h - the address from which each device was last heard. It is saved, so that a host that is
 * down when control starts is still recognized as one host.
 *
 *   hosts  ID: address, removed (by "yoke remove" on that host) */
#pragma once

#include "control/core/model/devices.h"
#include "diagnosis/trouble.h"

/* Records the address of an announcement, if it has one. */
void yk_host_note(struct yk_control *control, struct yk_device *device, const struct yk_peer *peer);
/* To be called after the records were loaded. Drops those of devices that no longer exist. */
void yk_hosts_loaded(struct yk_control *control);
/* For a device that is removed, or has moved to another network. */
void yk_host_forget(struct yk_control *control, struct yk_device *device);
/* The address as text; NULL: unknown. */
const char *yk_host_of(const struct yk_control *control, const char *id);
/* True from the node's removal until it announces itself again. */
bool yk_is_removed(const struct yk_control *control, const char *id);
void yk_host_set_removed(struct yk_control *control, const struct yk_device *device,
                         bool is_removed);
/* True when at most one host is heard, which is then usually the server's own. */
bool yk_lacks_other_hosts(const struct yk_control *control);
/* yk_site_why_unheard, also for a device that was not heard since the start. */
struct yk_refused yk_control_why_unheard(const struct yk_control *control, const struct yk_id *id);
/* True if an offline device's host sends with another key. Then fills the empty `trouble`. */
bool yk_host_explain_key(const struct yk_control *control, const struct yk_id *id,
                         struct yk_trouble *trouble);
