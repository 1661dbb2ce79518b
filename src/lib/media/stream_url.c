#include "media/stream_url.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "media/multicast.h"

static bool skip(const char **text, const char *prefix)
{
    bool matches = strncasecmp(*text, prefix, strlen(prefix)) == 0;

    *text += matches ? strlen(prefix) : 0;
    return matches;
}

static const char *set_sender(struct yk_stream_url *url, const char *text, size_t size)
{
    char sender[INET_ADDRSTRLEN];
    struct in_addr address;

    snprintf(sender, sizeof sender, "%.*s", (int)size, text);
    if (size == 0 || strcmp(sender, "0.0.0.0") == 0) {
        return NULL;
    }
    if (memchr(text, ',', size) != NULL ||
        (url->sender[0] != '\0' && strcmp(url->sender, sender) != 0)) {
        return "only one sender is supported";
    }
    if (size >= sizeof sender || !yk_igmp_sender_parse(&address, sender)) {
        return "the sender is not a unicast IPv4 address";
    }
    strcpy(url->sender, sender);
    return NULL;
}

static const char *read_query(struct yk_stream_url *url, const char *text)
{
    const char *problem = NULL;

    while (problem == NULL && *text++ != '\0') {
        if (skip(&text, "sources=") || skip(&text, "source=")) {
            problem = set_sender(url, text, strcspn(text, "&?"));
        } else if (skip(&text, "block=")) {
            problem = "blocking senders is not supported";
        }
        text += strcspn(text, "&?");
    }
    return problem;
}

const char *yk_stream_url_parse(struct yk_stream_url *url, const char *text)
{
    const char *problem = NULL;
    char port[6];
    int used = 0;

    text += strspn(text, " \t");
    *url = (struct yk_stream_url){.is_rtp = skip(&text, "rtp://")};
    if (!skip(&text, "udp://") && strstr(text, "://") != NULL) {
        return "not a multicast stream (rtsp, rtmp, srt and http URLs go in --from)";
    }
    if (text[strcspn(text, "@?")] == '@') {
        problem = set_sender(url, text, strcspn(text, ":@")); /* VLC allows SENDER:PORT@ */
        text = strchr(text, '@') + 1;
    }
    if (sscanf(text, "%15[0-9.]:%5[0-9] %n", url->group, port, &used) != 2) {
        return "an IPv4 group and a port are required";
    }
    url->port = atoi(port);
    text += used;
    skip(&text, "/");
    if (*text != '\0' && *text != '?') {
        return "unexpected text after the port";
    }
    return problem != NULL ? problem : read_query(url, text);
}

json_t *yk_stream_url_media(const struct yk_stream_url *url)
{
    return json_pack("{s:s, s:i, s:s*, s:o*}", "group", url->group, "port", url->port, "sender",
                     url->sender[0] != '\0' ? url->sender : NULL, "rtp",
                     url->is_rtp ? json_true() : NULL);
}
