/* settings.h - relay.json, with the password and the certificates that it names. */
#pragma once

#include <openssl/types.h>

#include "config/config.h"
#include "core/wire/network_event.h"

#define YK_RELAY_FILE "/etc/yoke/relay.json"
#define YK_RELAY_TOPIC_MAX 200
#define YK_RELAY_PASSWORD_MAX 1024

struct yk_relay_settings {
    struct yk_config shared; /* only its network and keys */
    json_t *document;        /* owns the strings below */
    struct yk_id name;
    struct yk_relay_filter filter;
    const char *host, *user, *topic;
    const char *ca_file; /* NULL: the system's authorities */
    int port;
    char password[YK_RELAY_PASSWORD_MAX + 1];
    SSL_CTX *tls;
};

/* Reads the file and loads the site keys into `auth`; refuses open mode. Returns NULL and fills
 * `why` on failure, and `auth` is then unchanged. */
struct yk_relay_settings *yk_relay_settings_load(const char *path, struct yk_auth *auth,
                                                 void (*warn)(const char *line),
                                                 struct yk_refusal *why);
void yk_relay_settings_free(struct yk_relay_settings *settings);
