/* multicast.h - reads what an igmp producer announces: {"group": "239.10.0.5", "port": 5004},
 * optionally with "sender", "program", "language", "hold_ms", "ttl", "seal" and "browsers". */
#pragma once

#include <netinet/in.h>

#include "base/refusal.h"
#include "core/wire/types.h"
#include "media/language.h"
#include "media/seal.h"

#define YK_IGMP_MEDIA_TEXT_MAX 40 /* "255.255.255.255@255.255.255.255:65535", terminated */

struct yk_igmp_media {
    struct in_addr group;
    uint16_t port;
    char text[YK_IGMP_MEDIA_TEXT_MAX]; /* "239.10.0.5:5004", or SENDER@ before it */
    struct in_addr sender;             /* for source-specific multicast; 0: any */
    uint16_t program;                  /* 0: the first one with video */
    char language[YK_LANGUAGE_MAX];    /* "": the main audio track */
    bool has_hold;                     /* false: the player's default for the stream */
    uint16_t hold_ms;
    uint8_t ttl;              /* to send with; 1 unless stated */
    char seal[YK_SEAL_SIZE];  /* "": the stream is not encrypted */
    bool admits_browsers;     /* with a seal: a browser screen may decrypt it too */
    struct yk_stream_key key; /* not read: the caller derives it from a seal */
    char key_seal
        [YK_SEAL_SIZE]; /* a consumer's: that seal; `seal`, or a newer one from the stream */
    /* About an invalid optional member. It is ignored, since older files may use its name freely. */
    char warning[192];
};

/* Reads announced media (canonical JSON object; size 0 is null), which may be hostile. Ignores
 * unknown members. False and `why`, with the member's path ("media.group"), when group or port
 * is missing, the seal is invalid, or the group is not multicast, is link-local or is `control`. */
bool yk_igmp_media_read(struct yk_igmp_media *media, struct yk_slice json, const uint8_t control[4],
                        struct yk_refusal *why);

/* Calls `note` for each member of valid media that is ignored, but resembles a known one. */
void yk_igmp_media_note_typos(struct yk_slice json, void (*note)(const char *line));

/* False unless the text is a unicast IPv4 address; `sender` is then unchanged. */
bool yk_igmp_sender_parse(struct in_addr *sender, const char *text);

bool yk_igmp_media_equal(const struct yk_igmp_media *a, const struct yk_igmp_media *b);
