/* alert_config.h - reads where alerts go: from the member `alerts` of the configuration, or from a
 * destination that was set in the web UI (core/alerts/destinations.h). No I/O. No refusal and no
 * view repeats a secret. */
#pragma once

#include <jansson.h>

#include "base/refusal.h"
#include "control/alerts/mail_config.h"
#include "control/alerts/webhook_format.h"
#include "control/core/control.h"

#define YK_WEBHOOK_URL_MAX 2048

struct yk_alert_config {
    char url[YK_WEBHOOK_URL_MAX + 1]; /* a secret */
    yk_time after;                    /* how long a problem must last; 0: the default */
    bool has_channel[YK_CHANNELS];
    struct yk_webhook_format format;
    struct yk_mail_config mail;
    bool waits_for_screen; /* see struct yk_control_options */
};

/* `alerts` may be NULL. */
bool yk_alert_config_read(struct yk_alert_config *config, const json_t *alerts,
                          struct yk_refusal *why);
/* Reads one destination by the same rules. `config` borrows from `record`. */
bool yk_alert_config_read_stored(struct yk_alert_config *config, enum yk_channel channel,
                                 const json_t *record, struct yk_refusal *why);
/* Returns a new object with what an admin may see of a channel; NULL: it is not configured. */
json_t *yk_alert_config_view(const struct yk_alert_config *config, enum yk_channel channel);
/* For `read_destination` of struct yk_control_options. */
json_t *yk_alert_destination_read(enum yk_channel channel, const json_t *record,
                                  struct yk_refusal *why);
/* Replaces the names of control.json's members in a message with the web UI's words. */
void yk_alert_reword(char *text, size_t capacity);
