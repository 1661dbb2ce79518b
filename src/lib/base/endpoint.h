/* endpoint.h - the address and port on which a server of ours listens: "ADDR:PORT". */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/refusal.h"

struct yk_endpoint {
    uint8_t ip[4];
    uint16_t port; /* in host byte order; 0: the kernel chooses one */
};
#define YK_ENDPOINT_TEXT_MAX 22 /* "255.255.255.255:65535" */

/* Reads "127.0.0.1:9754". ":9754" and "9754" mean the loopback address. False when the text is not
 * valid; then `why` is filled, with `json_path` as the place and `exit` as the status. */
bool yk_endpoint_parse(struct yk_endpoint *endpoint, const char *text, const char *json_path,
                       enum yk_exit exit, struct yk_refusal *why);
/* Reads the IPv4 address of one host, without a port. False, and `ip` is unchanged, otherwise. */
bool yk_unicast_parse(uint8_t ip[4], const char *text);
const char *yk_endpoint_text(char out[YK_ENDPOINT_TEXT_MAX], const struct yk_endpoint *endpoint);
bool yk_endpoint_equal(const struct yk_endpoint *a, const struct yk_endpoint *b);
/* True when only this host can connect to it. */
bool yk_endpoint_is_loopback(const struct yk_endpoint *endpoint);
