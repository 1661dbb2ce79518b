/* stream_url.h - reads a multicast stream's address as channel lists, VLC and FFmpeg write it:
 *
 *   [udp://|rtp://][[SENDER]@]GROUP:PORT[?sources=SENDER]
 */
#pragma once

#include <jansson.h>
#include <netinet/in.h>
#include <stdbool.h>

struct yk_stream_url {
    char group[INET_ADDRSTRLEN]; /* group and port are validated as media (multicast.h) */
    int port;
    char sender[INET_ADDRSTRLEN]; /* "": any */
    bool is_rtp;
};

/* Returns NULL, or what is wrong with the text. Ignores tuning parameters such as pkt_size. */
const char *yk_stream_url_parse(struct yk_stream_url *url, const char *text);
/* Returns a new object with the members of media that the address sets. */
json_t *yk_stream_url_media(const struct yk_stream_url *url);
