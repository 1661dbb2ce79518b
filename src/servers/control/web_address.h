/* web_address.h - the addresses and the host name at which the web UI is reached. */
#pragma once

#include <netinet/in.h>

#include "control/configuration.h"

#define YK_WEB_ADDRESSES_MAX 16

/* Writes the addresses at which the page is reached, one at least, and returns their number. */
size_t yk_web_addresses(const struct yk_web_config *config, uint8_t out[YK_WEB_ADDRESSES_MAX][4]);
/* Writes the first of them, or a better one if no other device can reach that. */
const char *yk_web_address(char out[INET_ADDRSTRLEN], const struct yk_web_config *config);
/* Writes the host that links name: the first of http.names, or else that address. */
const char *yk_web_host(char out[YK_HOST_MAX + 1], const struct yk_web_config *config);
/* False unless this is a first box, and its site's interface has an address. */
bool yk_web_followed_address(struct in_addr *address, const struct yk_web_config *config);
/* True when http.names is set. */
bool yk_web_has_names(const struct yk_web_config *config);
