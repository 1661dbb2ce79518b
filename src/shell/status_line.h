/* status_line.h - describes a node in the "Status:" line of `systemctl status`. No I/O. */
#pragma once

#include "core/site/site.h"
#include "diagnosis/condition.h"
#include "service/notify.h"

/* Appends a text like "active, showing cam, 4 nodes online". A problem's label comes before it, and
 * its cause after it. */
void yk_status_line_add(char line[YK_NOTIFY_MAX], const struct yk_site *site,
                        const struct yk_peer *self, const struct yk_condition *condition,
                        yk_time now);
