/* stream_address.h - reads the multicast group and port from a producer's media. */
#pragma once

#include "core/wire/types.h"

struct yk_stream_address {
    uint8_t group[4];
    uint16_t port;  /* 0: a channel, which uses any port of its group */
    bool is_usable; /* the form is YK_MEDIA_STREAM or YK_MEDIA_CHANNEL */
};

/* The kind of address in the media, or the first reason why there is none. */
enum yk_media_form {
    YK_MEDIA_STREAM = 1, /* "group" and "port" (driver igmp) */
    YK_MEDIA_CHANNEL,    /* "group" and "channel", but no "port" (driver jap) */
    YK_MEDIA_NO_OBJECT,
    YK_MEDIA_NO_GROUP,
    YK_MEDIA_NOT_IPV4,
    YK_MEDIA_NOT_MULTICAST,
    YK_MEDIA_LINK_LOCAL, /* 224.0.0.0/24: never forwarded, and flooded by switches */
    YK_MEDIA_CONTROL_GROUP,
    YK_MEDIA_NO_PORT,
    YK_MEDIA_BAD_PORT
};

/* Reads untrusted media (canonical JSON; size 0 is null) and ignores unknown members. `control` is
 * the control group's four bytes, or NULL to skip that check. An unusable address keeps its group,
 * for messages, if that is an IPv4 address. */
enum yk_media_form yk_stream_address_read(struct yk_stream_address *address, struct yk_slice media,
                                          const uint8_t *control);
bool yk_stream_address_equal(const struct yk_stream_address *a, const struct yk_stream_address *b);
/* True when two media can use one address without conflict: they name different senders, or select
 * different programs or languages of one stream. */
bool yk_stream_selections_differ(struct yk_slice a, struct yk_slice b);
/* True when two media name the same sender, or both name none. */
bool yk_stream_senders_equal(struct yk_slice a, struct yk_slice b);
/* The member "ttl" of media (canonical JSON); 0 when it is absent or not from 1 to 255. */
uint8_t yk_media_ttl(struct yk_slice media);
/* True if media (canonical JSON) have the member "seal", valid or not: the stream is encrypted. */
bool yk_media_is_sealed(struct yk_slice media);
/* For sealed media: true if a browser screen may show the stream, which reaches it decrypted. */
bool yk_media_admits_browsers(struct yk_slice media);
