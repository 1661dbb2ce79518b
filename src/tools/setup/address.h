/* address.h - the address of an appliance, as people type or paste it. */
#pragma once

#include "base/endpoint.h"

#define YK_APPLIANCE_PORT 80

/* Reads an IPv4 unicast address with an optional port. Accepts the URL of the device's web page,
 * and leading zeros, which are decimal. Returns NULL, or cause and remedy to follow the text in a
 * message; `address` is then zeroed. */
const char *yk_address_parse(struct yk_endpoint *address, const char *text);
/* Writes the address, with its port unless that is the default, and returns `out`. */
const char *yk_address_format(char out[YK_ENDPOINT_TEXT_MAX], const struct yk_endpoint *address);
#define YK_ADDRESS_TEXT(address) yk_address_format((char[YK_ENDPOINT_TEXT_MAX]){0}, address)

bool yk_address_is_unicast(const struct yk_endpoint *address);
/* False if one of them is zeroed. */
bool yk_address_equal(const struct yk_endpoint *a, const struct yk_endpoint *b);
