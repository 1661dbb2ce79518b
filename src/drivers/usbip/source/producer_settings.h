/* producer_settings.h - reads a usbip producer's part of the configuration. */
#pragma once

#include <limits.h>
#include <netinet/in.h>

#include "drivers/driver.h"
#include "drivers/usbip/source/binder.h"

struct yk_usbip_export {
    char busid[YK_USBIP_BUSID_MAX + 1];
    struct yk_usbip_identity identity;
    bool is_anywhere;  /* no busid is configured: locate.h sets it */
    bool is_in_socket; /* not configured: sockets.h adds and removes it */
};

struct yk_usbip_settings {
    size_t count; /* 0 ... YK_USBIP_BUSIDS_MAX; 0 only with sockets */
    struct yk_usbip_export exports[YK_USBIP_BUSIDS_MAX];
    size_t socket_count;
    char sockets[YK_USBIP_BUSIDS_MAX][YK_USBIP_BUSID_MAX + 1]; /* export whatever is there */
    bool encrypt;               /* serve the devices over TLS, without usbipd */
    bool usbipd;                /* start a usbipd of our own */
    bool encrypts_with_key;     /* a site key turns `usbipd` into `encrypt` */
    bool reclaim;               /* free devices whose importer is gone */
    char host[INET_ADDRSTRLEN]; /* "": the address of the control interface */
    uint16_t port;
    char journal_file[PATH_MAX];
};

/* True if a source with this "driver", which may be invalid, is encrypted. One that would start
 * usbipd is encrypted instead if it has a site key, unless it has "encrypt": false. */
bool yk_usbip_is_encrypted(const json_t *config, bool has_key);

/* Reads the object "driver". False and `why` when it is invalid. */
bool yk_usbip_settings_parse(struct yk_usbip_settings *settings, const json_t *config,
                             const struct yk_driver_facts *site, struct yk_refusal *why);

/* Applies yk_usbip_is_encrypted. Call it after yk_usbip_settings_media, which would refuse the
 * configured media of a source that the key has encrypted. */
void yk_usbip_settings_follow_key(struct yk_usbip_settings *settings, bool has_key);

/* Copies host and port from the configured media where the driver's part does not set them.
 * False and `why` when the two contradict each other. Null media are fine: the driver makes
 * them. */
bool yk_usbip_settings_media(struct yk_usbip_settings *settings, struct yk_slice media,
                             struct yk_refusal *why);
