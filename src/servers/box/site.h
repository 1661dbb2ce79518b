/* site.h - a box's site key and site.json. For root. */
#pragma once

#include <jansson.h>
#include <net/if.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/stat.h>

#include "base/refusal.h"

#define YK_BOX_NEXT_KEY "/etc/yoke/next.psk" /* the second key, during a rotation */

/* Reads a JSON file below /etc/yoke, which another user may own. Refuses that user's links, and what
 * an agent would refuse for its kind, size, owner or mode. `document` is NULL then, and also if the
 * JSON is not valid. `facts` is set for any regular file that could be opened, and else zeroed. */
bool yk_box_site_read(const char *path, json_t **document, struct stat *facts,
                      struct yk_refusal *why);

/* True if one of the two exists. */
bool yk_box_site_has_files(void);
bool yk_box_site_has_nodes(void);
/* True if the control server is enabled on this host. */
bool yk_box_site_has_control(void);
/* Returns the members `host_name`, `mac` and `runs_control` of a description. */
json_t *yk_box_site_describe_host(void);
/* Removes both files, unless a node or the control server of this host uses them. */
void yk_box_site_leave(void);

/* Writes the control group. */
void yk_box_site_group(uint8_t out[4]);
/* Writes network.interface of site.json, or `otherwise` if there is no such file. */
void yk_box_site_interface(char out[IF_NAMESIZE], const char *otherwise);
bool yk_box_site_set_interface(const char *name, struct yk_refusal *why);
/* Makes `name` the site's interface, if site.json names one that this host does not have. Names
 * change with the PC, and when a card is added. */
bool yk_box_site_repair_interface(const char *name, struct yk_refusal *why);
/* Returns a new string: a browser screen's link without # and code, as in "http://10.0.5.7:9750/". */
json_t *yk_box_site_link_base(void);
