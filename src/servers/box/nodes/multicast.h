/* multicast.h - a stream that a hardware encoder or an IPTV network sends. The box only announces
 * its address. */
#pragma once

#include "box/nodes/form.h"

/* Checks the "media" of a node file as its agent does, and writes their URL. */
bool yk_box_multicast_read(struct yk_igmp_media *out, char url[YK_URL_MAX], const json_t *media,
                           struct yk_refusal *why);
/* True if the text is meant as such an address, even an invalid one. */
bool yk_box_is_multicast(const char *text);
/* Sets the form's `source` and `multicast`. */
bool yk_box_multicast_resolve(struct yk_box_form *form, const char *text,
                              struct yk_box_reply *reply);
