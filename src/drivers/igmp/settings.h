/* settings.h - reads the igmp driver's part of the configuration. */
#pragma once

#include <jansson.h>
#include <limits.h>
#include <net/if.h>

#include "drivers/igmp/command.h"
#include "media/browser_link.h"
#include "media/encoder_settings.h"
#include "media/encryption.h"

struct yk_igmp_settings {
    char interface[IF_NAMESIZE];        /* a name or an IPv4 address; "": the kernel chooses */
    struct yk_command command;          /* count 0: no command */
    bool has_screen;                    /* yoke-screen or yoke-gateway is the player */
    bool is_browser;                    /* it is yoke-gateway */
    struct yk_link_hash link;           /* set if `is_browser` */
    unsigned blank_after;               /* likewise; minutes, 0: never */
    bool has_encoder;                   /* `command` is yoke-encoder */
    struct yk_encoder_settings encoder; /* as configured: no addresses, no defaults */
    enum yk_encryption encryption;
    char cache_option[PATH_MAX]; /* YK_ENCODER_CACHE and the path of the node's cache folder */
};

/* Reads the object "driver". False and `why` when it is invalid; nothing is kept then. */
bool yk_igmp_settings_parse(struct yk_igmp_settings *settings, const json_t *config,
                            struct yk_refusal *why);
/* Chooses the cache folder: in the unit's cache directory, or else beside the state file. */
void yk_igmp_settings_place_cache(struct yk_igmp_settings *settings, const char *node_id,
                                  const char *state_file);
/* Creates that folder and returns its path. If the source prepares no videos, it removes the folder
 * and returns NULL. `error` gets 0 or an errno. */
const char *yk_igmp_settings_make_cache(const struct yk_igmp_settings *settings, int *error);
/* The source if it is a URL, which must not be shown; otherwise NULL. */
const char *yk_igmp_settings_url(const struct yk_igmp_settings *settings);
/* The stream process's arguments, as yk_command_expand returns them. They never include that URL. */
const char **yk_igmp_settings_argv(const struct yk_igmp_settings *settings,
                                   const char *const values[YK_PLACEHOLDER_END], bool is_encrypted);
void yk_igmp_settings_fini(struct yk_igmp_settings *settings);
