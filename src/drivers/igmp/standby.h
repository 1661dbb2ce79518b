/* standby.h - carries out the decisions of failover.h: joins the fallback's group, watches the
 * stream that the player does not have, and gives the player one or the other. The membership of
 * the paired source is not touched. */
#pragma once

#include "drivers/driver.h"

struct yk_igmp;
struct yk_igmp_standby;

/* For a driver with a screen. `changed` is called when the driver has to report again. NULL when
 * there is no memory. */
struct yk_igmp_standby *yk_igmp_standby_open(struct yk_igmp *driver, void (*changed)(void *driver));
/* The loop has to run once more, to free the memory. */
void yk_igmp_standby_close(struct yk_igmp_standby *standby);

/* Sets the fallback's announced media; size 0: there is no fallback. */
void yk_igmp_standby_set(struct yk_igmp_standby *standby, struct yk_slice media, bool is_off_hours);
/* The player cannot decrypt the fallback: see yk_igmp_sealing_follow. */
void yk_igmp_standby_follow(struct yk_igmp_standby *standby, const char *notice);
/* Call this when the paired source's media change, but not for a repeated attach. */
void yk_igmp_standby_source_changed(struct yk_igmp_standby *standby);

/* True from the switch to the fallback until the paired source gives a picture again. */
bool yk_igmp_standby_is_in_use(const struct yk_igmp_standby *standby);
/* While it is in use: what is wrong with the paired source, and whether its datagrams arrive.
 * YK_FAULT_OFF_HOURS means that nothing is. */
yk_faults yk_igmp_standby_explain(const struct yk_igmp_standby *standby, char text[YK_REFUSAL_MAX]);
bool yk_igmp_standby_source_arrives(const struct yk_igmp_standby *standby);
enum yk_fallback_use yk_igmp_standby_use(const struct yk_igmp_standby *standby);
void yk_igmp_standby_describe(const struct yk_igmp_standby *standby, struct yk_driver_traits *out);
