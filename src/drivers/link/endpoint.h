/* endpoint.h - the address and TCP port at which a USB source or a desk listens. */
#pragma once

#include <netinet/in.h>

#include "drivers/driver.h"
#include "drivers/link/link.h"
#include "media/announced.h"

struct yk_link_endpoint {
    char host[INET_ADDRSTRLEN];
    uint16_t port;
};

/* True for a unicast IPv4 address in its normal dotted form. */
bool yk_usbip_host_is_valid(const char *text);

/* Reads driver.host; "" if it is absent. */
bool yk_usbip_settings_host(char out[INET_ADDRSTRLEN], const json_t *config,
                            struct yk_refusal *why);

/* Reads "host" and the member `port_name` of announced media, which may be hostile. */
bool yk_link_endpoint_read(struct yk_link_endpoint *endpoint, const struct yk_json *media,
                           const char *port_name, struct yk_refusal *why);

/* Starts a link to the source that the node is paired with. NULL and `why` on an error. */
struct yk_link *yk_link_connect(struct yk_links *links, const struct yk_driver_env *env,
                                const char *host, uint16_t port, const char *busid,
                                struct yk_refusal *why);
/* Appends advice to the text about a source at `host` that could not be reached, if that address is
 * outside this host's subnets. Returns false if it is inside. */
bool yk_link_add_subnet_advice(char *text, size_t size, const char *host);
/* Why a link from yk_link_connect has ended before it was established. */
const char *yk_link_failure(char out[YK_REFUSAL_MAX], const struct yk_link *link,
                            enum yk_link_end end);
#define YK_LINK_FAILURE(link, end) yk_link_failure((char[YK_REFUSAL_MAX]){0}, (link), (end))
