/* alert_survey.h - which nodes are to blame for a problem now, by the shared verdict.
 *
 *   hosts  ID: address; where a node was heard last, so that a host that is down at the start of
 *          control is still recognized as one host */
#pragma once

#include "control/core/model/devices.h"

#define YK_HOSTS "hosts"

/* Returns a new object {ID: finding} with every node that is to blame. A finding has:
 *   code, detail, remedy  of the verdict
 *   screens               the IDs of the screens that it affects
 *   host                  its address, only if it is offline by itself
 *   network               its network's number, if it is offline and not all networks are cut off
 *   cut_off, subnet       only if its network is cut off
 *   excused               true: only TVs that were switched off on purpose have this fault */
json_t *yk_alert_survey(struct yk_control *control);
/* True when a node that was last heard at this address in this network is online. */
bool yk_host_is_up(struct yk_control *control, const char *address, json_int_t network);
/* The address from which a node was last heard; NULL: unknown. */
const char *yk_host_of(const struct yk_control *control, const char *id);
