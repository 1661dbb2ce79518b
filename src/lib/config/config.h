/* config.h - the agent's configuration file, yoke.json(5). */
#pragma once

#include <jansson.h>

#include "base/command_member.h"
#include "base/endpoint.h"
#include "base/hostname.h"
#include "base/interface.h"
#include "base/refusal.h"
#include "config/config_paths.h"
#include "core/wire/auth.h"
#include "core/wire/types.h"
#include "display/settings.h"
#include "drivers/driver.h"
#include "net/network.h"
#include "tv_tuner/settings.h"

#define YK_CONFIG_FILE_MAX (64 * 1024) /* bytes; a real one is under a kilobyte */
#define YK_PATH_MAX 4096
#define YK_STATUS_DIRECTORY "/run/yoke"
#define YK_STATE_DIRECTORY "/var/lib/yoke"
#define YK_CONTROL_FILE "/etc/yoke/control.json"
#define YK_SITE_FILE "/etc/yoke/site.json" /* network and key of all agents and tools of a host */
#define YK_SITE_KEY_NAME "site.psk"        /* in the folder of that file */
#define YK_OPEN_REMEDY "use \"psk_file\": null only if anyone on the network may switch screens"

/* What "psk_file" says, in the node's file or else in the site's. */
enum yk_key_choice {
    YK_KEY_CHOICE_NONE, /* neither has the member */
    YK_KEY_CHOICE_OPEN, /* null */
    YK_KEY_CHOICE_FILE,
};

struct yk_config {
    struct yk_driver_facts site; /* role, kind, node_id (points to id.text), control_group */
    struct yk_id id;
    char name[YK_NAME_BYTES_MAX + 1];
    struct yk_network network;
    char media_interface[IF_NAMESIZE]; /* "driver.interface", only for tools; "": none */
    char psk_file[YK_PATH_MAX];        /* "": open mode, without a key */
    char psk_file_next[YK_PATH_MAX];   /* "": no second key */
    enum yk_key_choice key_choice;
    /* The site's file, when interface or key come from there; else NULL. */
    const char *interface_from, *key_from;
    bool has_foreign_site; /* the site's file is there, but does not apply to this file's owner */
    char state_file[YK_PATH_MAX];
    char status_socket[YK_PATH_MAX];
    bool status_socket_given; /* false: the default path, YK_STATUS_DIRECTORY, id and ".sock" */
    bool telemetry;
    struct yk_endpoint telemetry_at;
    struct yk_hostnames telemetry_names;
    uint32_t tracked;
    enum yk_log_level log_level;
    const struct yk_driver_ops *driver;
    void *driver_self;           /* result of driver->parse; freed by yk_config_fini */
    uint8_t media[YK_FRAME_MAX]; /* canonical JSON object */
    size_t media_size;           /* 0: null */
    json_t *document;            /* the whole file */
    struct yk_display_settings display;
    struct yk_tv_tuner_settings tuner;
    const struct yk_tv_tuner_ops *tuner_ops; /* NULL: there is no set-top box */
    struct yk_legacy_paths legacy;
};

/* Reads and checks the whole file, including the driver's part and the media. What it leaves out
 * comes from `site`, a file like YK_SITE_FILE that need not exist; NULL: from none. If there is a
 * key beside `site`, one of the two files must have "psk_file". Each refusal names the file, the
 * member, its value and the remedy. After a success only, `config` must be released with
 * yk_config_fini. */
bool yk_config_load(struct yk_config *config, const char *path, const char *site,
                    struct yk_refusal *why);
/* The same for a document that is to become that file. `root` belongs to `config` from now on. */
bool yk_config_parse(struct yk_config *config, json_t *root, const char *path, const char *site,
                     struct yk_refusal *why);
void yk_config_fini(struct yk_config *config);
/* True for a source whose driver tunes: one with {channel} in its URL. */
bool yk_config_has_url_tuner(const struct yk_config *config);

/* True with YOKE_STANDALONE=1: the site's file and the agents in YK_STATUS_DIRECTORY are ignored. */
bool yk_config_is_standalone(void);

/* For tools: reads only "network" and the names of the key files, and ignores all other members.
 * `path` may be NULL: then all comes from `site`. `status_socket` is filled if the file has a valid
 * path; there is no default. */
bool yk_config_load_network(struct yk_config *config, const char *path, const char *site,
                            struct yk_refusal *why);

/* Refuses to commission a node that would be open although nobody chose that. `path` is the file
 * that the refusal names. */
bool yk_config_check_key_choice(const struct yk_config *config, const char *path,
                                struct yk_refusal *why);

/* Loads the keys that the configuration names, like yk_key_load. */
bool yk_config_load_keys(const struct yk_config *config, struct yk_auth *auth,
                         void (*warn)(const char *line), struct yk_refusal *why);

/* Reads the node's id from the name of its file, /etc/yoke/ID.json. False when that is not an
 * id. */
bool yk_config_id_of(const char *path, struct yk_id *id);
