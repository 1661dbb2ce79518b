/* configuration.h - control's configuration, yoke-control(8). */
#pragma once

#include "config/config.h"
#include "control/alerts/alerting.h"
#include "control/panels/settings.h"
#include "control/previews/preview_config.h"

#define YK_DATABASE_FOLDER "/var/lib/yoke-control"
#define YK_DATABASE_USUAL YK_DATABASE_FOLDER "/control.db"
#define YK_CERTIFICATE_FOLDER "/etc/yoke-control" /* the service cannot read /etc/yoke */
#define YK_USUAL_CERTIFICATE YK_CERTIFICATE_FOLDER "/page.crt"
#define YK_LISTEN_FILE YK_CERTIFICATE_FOLDER "/listen" /* `yoke control --start` writes it */
#define YK_LISTEN_REMEDY "run \"yoke control --start --listen ADDRESS:PORT\""

enum yk_address_origin { YK_ADDRESS_DEFAULT, YK_ADDRESS_SAVED, YK_ADDRESS_CONFIGURED };

/* The member `http`. */
struct yk_web_config {
    struct yk_endpoint listen;
    enum yk_address_origin listen_from;
    int listener; /* a socket at `listen` that was handed in; -1: none */
    struct yk_hostnames names;
    char certificate[YK_PATH_MAX], key[YK_PATH_MAX];
    uint8_t proxy[4];
    bool has_tls, has_proxy;
    bool is_plain; /* beyond loopback, with neither */
    bool is_read_only;
    /* On a first box, the site's network; else NULL. The server then listens on all addresses, and
     * without http.names, `names` has `own_name`. */
    const struct yk_network *follows;
    char own_name[YK_HOSTNAME_MAX + 1];
};

struct yk_control_config {
    struct yk_config shared; /* only its network and the names of its keys */
    struct yk_web_config web;
    char database[YK_PATH_MAX];
    json_int_t log_days, log_rows;
    bool has_log_rows; /* the file sets it */
    struct yk_panel_settings videohub, line;
    struct yk_alert_config alerts;
    struct yk_preview_config previews;
    json_t *document; /* the caller releases it, also after a failure */
};

/* Reads the file at `path`; NULL: the usual one, which need not be there. What it leaves out comes
 * from the site's file. Credentials of systemd count more than both usual files, and than the keys
 * they name. */
bool yk_control_config_load(struct yk_control_config *config, const char *path,
                            struct yk_refusal *why);
/* Replaces the paths of those credentials in a message with the files that they are copies of. */
void yk_control_config_name_originals(char text[YK_REFUSAL_MAX]);
/* Makes a loaded configuration what it would be with `listen` in YK_LISTEN_FILE. */
bool yk_control_config_move_web(struct yk_control_config *config, const struct yk_endpoint *listen,
                                struct yk_refusal *why);
/* Refuses to serve the page beyond loopback when nothing is said or made for its safety. */
bool yk_web_config_check(const struct yk_web_config *web, struct yk_refusal *why);
