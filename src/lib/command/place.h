/* place.h - where the tools of a host find its control, and how both write JSON. */
#pragma once

#define YK_CONTROL_FOLDER "/run/yoke-control"
#define YK_CONTROL_SOCKET YK_CONTROL_FOLDER "/api.sock"
#define YK_CONTROL_GROUP "yoke-control" /* whose members may connect */
#define YK_CONTROL_API "/api/v1"
#define YK_CONTROL_LINK "%s/#token=%s" /* origin, token: a browser sends nothing after the # */
#define YK_CONTROL_DUMP (JSON_COMPACT | JSON_REAL_PRECISION(14)) /* times keep their milliseconds */
