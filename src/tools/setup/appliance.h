/* appliance.h - queries appliances, and describes them in node files. */
#pragma once

#include <jansson.h>

#include "drivers/probe.h"
#include "media/jap.h"

/* Fills in the probes, and shows a counter on a terminal. False and `why` on a local error. */
bool yk_appliance_probe_all(struct yk_probe *probes, size_t count, struct yk_refusal *why);
/* Reads the value of --host. */
bool yk_appliance_parse_host(struct yk_endpoint *address, const char *host, struct yk_refusal *why);
/* Gives this role to a probed appliance that states none. With YK_ROLE_NONE, that becomes its
 * problem. */
void yk_appliance_assume_role(struct yk_probe *probe, enum yk_role role);
/* For the probe of --host: prints a warning if there is one. False and `why` unless the device is
 * usable, with `role` assumed as above. */
bool yk_appliance_check_usable(struct yk_probe *probe, enum yk_role role, struct yk_refusal *why);

/* "receiver" or "transmitter". */
const char *yk_appliance_noun(enum yk_role role);
/* "screen" or "source". */
const char *yk_appliance_role_word(enum yk_role role);

/* Each changes the document of a node file only if the value differs, and returns true then. */
bool yk_appliance_set_address(json_t *document, const struct yk_endpoint *address);
bool yk_appliance_set_channel(json_t *document, int channel);
bool yk_appliance_set_walls(json_t *document, bool has_walls);
bool yk_appliance_set_mode(json_t *document, enum yk_jap_mode mode);
bool yk_appliance_enable_preview(json_t *document);
