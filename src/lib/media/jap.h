/* jap.h - the channels and switching modes of Just Add Power, for its driver, the setup commands
 * and a box's form. */
#pragma once

#include <string.h>

#define YK_JAP_CHANNEL_MAX 9999  /* the lowest channel is 0, an ordinary channel */
#define YK_JAP_PARK_CHANNEL 9999 /* by default; normally no encoder uses it */
#define YK_JAP_MODE_NAMES "unified or flexible"

enum yk_jap_mode {
    YK_JAP_MODE_AUTO, /* not configured */
    YK_JAP_UNIFIED,   /* one channel, switched with command/channel */
    YK_JAP_FLEXIBLE   /* a channel for each service, switched with command/cli */
};

/* Returns NULL for YK_JAP_MODE_AUTO. */
static inline const char *yk_jap_mode_name(enum yk_jap_mode mode)
{
    return mode == YK_JAP_UNIFIED ? "unified" : mode == YK_JAP_FLEXIBLE ? "flexible" : NULL;
}

/* Returns YK_JAP_MODE_AUTO for an unknown name. */
static inline enum yk_jap_mode yk_jap_mode_of(const char *name)
{
    return strcmp(name, "unified") == 0    ? YK_JAP_UNIFIED
           : strcmp(name, "flexible") == 0 ? YK_JAP_FLEXIBLE
                                           : YK_JAP_MODE_AUTO;
}
