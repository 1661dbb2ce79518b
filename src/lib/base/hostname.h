/* hostname.h - the host names under which a server may be addressed by browsers. A page of
 * another site can make the browser resolve that site's name to our address, and its scripts can
 * then read our answers (DNS rebinding). Such a request names the other site. */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "base/refusal.h"

#define YK_HOSTNAME_MAX 254               /* characters of a name, with a final dot */
#define YK_HOST_MAX (YK_HOSTNAME_MAX + 6) /* with ":65535" */
#define YK_HOSTNAMES_MAX 16

struct yk_hostnames {
    const char *names[YK_HOSTNAMES_MAX]; /* borrowed */
    size_t count;
};

/* Adds a name. False when it is not valid or there is no room; then `why` is filled, with
 * `json_path` as the place and `exit` as the status. */
bool yk_hostnames_add(struct yk_hostnames *names, const char *name, const char *json_path,
                      enum yk_exit exit, struct yk_refusal *why);

/* True for equal names. Ignores upper and lower case and a final dot. */
bool yk_hostname_equal(const char *a, const char *b);
/* True for this host's name as it is now: short, in full, or in multicast DNS. */
bool yk_hostname_is_own(const char *name);
/* Writes this host's name in multicast DNS, such as "yoke-3fa2c1.local". False if it has none. */
bool yk_hostname_local(char out[YK_HOSTNAME_MAX + 1]);
/* True when `asked`, `size` bytes of a host and perhaps a port, is an address, localhost or one of
 * `names` (NULL: none). `host` gets it without the port, fit to be shown. */
bool yk_hostnames_allow(const struct yk_hostnames *names, const char *asked, size_t size,
                        char host[YK_HOST_MAX + 1]);
