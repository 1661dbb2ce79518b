/* setting_fault.h - whether a screen's device has followed the settings that its node has saved. */
#pragma once

#include "core/site/peers.h"

/* The sender of one of these keys waits while the node announces `applying`, up to the limit. */
#define YK_AWAITED_SETTINGS (YK_SETTING_BIT(YK_SETTING_POWER) | YK_SETTING_BIT(YK_SETTING_ROTATE))
#define YK_APPLYING_WAIT (15 * YK_SECOND)
/* The keys that a device applies, and so can refuse. */
#define YK_DEVICE_SETTINGS (YK_AWAITED_SETTINGS | YK_SETTING_BIT(YK_SETTING_BEZEL))

/* The fault that keeps the device from following these keys, or YK_FAULT_NONE. While the node
 * announces `applying`, that may be a fault of their previous values. */
enum yk_fault yk_setting_fault(const struct yk_peer *screen, yk_setting_set keys);
