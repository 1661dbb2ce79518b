/* site_file.h - gives this host its site: YK_SITE_FILE, and the key beside it. Whoever runs this is
 * root, or owns the folder. */
#pragma once

#include "config/config.h"
#include "core/wire/auth.h"

#define YK_SITE_FOLDER "/etc/yoke" /* of YK_SITE_FILE */
#define YK_SITE_KEY YK_SITE_FOLDER "/" YK_SITE_KEY_NAME
#define YK_BOX_STATE_FOLDER "/var/lib/yoke-box"
#define YK_BOX_STATE_FILE YK_BOX_STATE_FOLDER "/box.json"

struct yk_site_file {
    const char *folder; /* YK_SITE_FOLDER */
    /* "0.0.0.0": the kernel chooses the interface. Gets what counts on this host afterwards. */
    struct yk_network network;
    bool
        was_there; /* gets true when this host had the same site already, and nothing was written */
    bool is_implied; /* nobody has asked for it, so a node that has lost its key prevents it */
    bool is_new;     /* set by yk_site_file_begin */
    char fingerprint[YK_FINGERPRINT_SIZE]; /* gets that of the key */
};

/* True when NAME.json in the folder is not for a node. */
bool yk_site_file_reserves(const char *name);

/* True when a file is the relay's configuration. "relay" is not reserved: nodes have had that ID. */
bool yk_site_file_is_relay(const char *path);

/* Refuses, before anybody is asked for a key, a folder that is missing or closed to this user. */
bool yk_site_file_check(const char *folder, struct yk_refusal *why);

/* Writes the key and then the file that names it, or neither; a file is never replaced. Refuses
 * when this host is in another site, and when one of its nodes would change: one that runs
 * open without a psk_file, or one that would move to another network. The refusal names the file. */
bool yk_site_file_write(struct yk_site_file *site, struct yk_slice key, struct yk_refusal *why);

/* The same with a new key: the beginning of a site. */
bool yk_site_file_begin(struct yk_site_file *site, struct yk_refusal *why);
