/* alert_survey.h - which nodes are to blame for a problem now, by the shared verdict. */
#pragma once

#include "control/core/model/devices.h"

/* Returns a new object {ID: finding} with every node that is to blame. A finding has:
 *   code, detail, remedy  of the verdict
 *   group                 the key of its problem group
 *   screens               the IDs of the screens that it affects
 *   host                  its address, only if it is offline by itself
 *   network               its network's number, if it is offline and not all networks are cut off
 *   cut_off, subnet       only if its network is cut off
 *   excused               true: only TVs that were switched off on purpose have this fault */
json_t *yk_alert_survey(struct yk_control *control);
