/* destinations.h - where alerts go. For each channel, the configuration takes precedence over what
 * an admin has set through the API (ADR 74). It implements yk_control_destination and
 * yk_control_appliances.
 *
 *   alert_destinations  webhook: url (a secret), format, text_only
 *                       mail: host, port, tls, user, password (a secret), from, to
 *                       heartbeat: url (a secret); the configuration cannot set it */
#pragma once

#include "control/core/access/call.h"

const char *yk_channel_name(enum yk_channel channel);
/* The channel with this name; YK_CHANNELS: there is none. */
enum yk_channel yk_channel_find(const char *name);

/* Sets the core's `destinations`. */
void yk_destinations_init(struct yk_control *control, const struct yk_control_options *options);
void yk_destinations_free(struct yk_control *control);
/* Brings `has_channel` up to date. True if the destination has changed since the last call. */
bool yk_destination_review(struct yk_control *control, enum yk_channel channel);
/* Returns a new object with a member for each channel and `fixed`, without secrets. */
json_t *yk_destinations_view(const struct yk_control *control);

/* Calls of the API; see handlers.h. */
void yk_put_webhook(struct yk_call *call);
void yk_put_mail(struct yk_call *call);
void yk_put_heartbeat(struct yk_call *call);
void yk_delete_webhook(struct yk_call *call);
void yk_delete_mail(struct yk_call *call);
void yk_delete_heartbeat(struct yk_call *call);
