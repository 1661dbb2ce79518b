/* preview.h - the protocol between the control server and yoke-preview.
 *
 * The server connects to a SOCK_SEQPACKET Unix socket. Each packet that it sends requests one
 * picture, and gets one answer with the same id, in any order. The service keeps no pictures and
 * repeats nothing. Closing the connection cancels its requests. */
#pragma once

#include <net/if.h>

#include "media/multicast.h"

#define YK_PREVIEW_SOCKET "/run/yoke-preview.sock"
#define YK_PREVIEW_SOCKET_VARIABLE "YOKE_PREVIEW_SOCKET" /* overrides it, in both programs */

#define YK_PREVIEW_WIDTH 320
#define YK_PREVIEW_HEIGHT 180
#define YK_PREVIEW_JPEG_MAX 65536
#define YK_PREVIEW_REASON_MAX 200 /* bytes, terminated */
#define YK_PREVIEW_REQUEST_MAX 96
#define YK_PREVIEW_ANSWER_MAX (16 + YK_PREVIEW_JPEG_MAX)
#define YK_PREVIEW_PENDING_MAX 512              /* unanswered requests; further ones are "busy" */
#define YK_PREVIEW_ANSWER_TIME (45 * YK_SECOND) /* every request is answered within this */
/* Ask again this long before the interval since the last picture is over. A periodic keyframe is
 * then about to arrive, so the group is joined only briefly. */
#define YK_PREVIEW_LEAD YK_SECOND

enum yk_preview_kind {
    YK_PREVIEW_STREAM = 1, /* join a multicast group */
    YK_PREVIEW_PULL        /* get /pull.bmp from an appliance */
};

struct yk_preview_request {
    uint32_t id;
    enum yk_preview_kind kind;
    struct in_addr address; /* the group, or the appliance */
    uint16_t port;
    /* Streams only: */
    struct in_addr sender;       /* 0: any */
    uint16_t program;            /* 0: the first one with video */
    char interface[IF_NAMESIZE]; /* "": the routing table decides */
    struct yk_stream_key key;
};

enum yk_preview_result {
    YK_PREVIEW_OK,
    YK_PREVIEW_BUSY,        /* too many requests wait */
    YK_PREVIEW_NO_SIGNAL,   /* nothing arrives, or the appliance does not answer */
    YK_PREVIEW_NO_PICTURE,  /* audio only, scrambled, not MPEG-TS, no keyframe, not an image */
    YK_PREVIEW_TOO_LARGE,   /* pixels, bytes or bit rate */
    YK_PREVIEW_FAILED,      /* the decoder crashed or stalled, or the service has a problem */
    YK_PREVIEW_BAD_REQUEST, /* an address or interface that cannot be used */
    YK_PREVIEW_RESULT_END
};

struct yk_preview_answer {
    uint32_t id;
    enum yk_preview_result result;
    struct yk_slice jpeg;               /* if OK: taken just now; points into the packet */
    char reason[YK_PREVIEW_REASON_MAX]; /* otherwise: printable ASCII, "cause; remedy" */
};

/* The environment's socket, or the default. */
const char *yk_preview_socket_path(void);
/* "ok", "busy", "no-signal", "no-picture", "too-large", "failed" or "bad-request". */
const char *yk_preview_result_name(enum yk_preview_result result);

/* `interface` is cut if it is too long. */
struct yk_preview_request yk_preview_of_stream(uint32_t id, const struct yk_igmp_media *media,
                                               const char *interface);
/* `device` is the announced "host" or "host:port". False unless the host is a unicast IPv4
 * address and `port` is not 0. */
bool yk_preview_of_appliance(struct yk_preview_request *request, uint32_t id, const char *device,
                             uint16_t port);

/* Both return the size of the packet. */
size_t yk_preview_request_write(const struct yk_preview_request *request,
                                uint8_t out[YK_PREVIEW_REQUEST_MAX]);
size_t yk_preview_answer_write(const struct yk_preview_answer *answer,
                               uint8_t out[YK_PREVIEW_ANSWER_MAX]);
/* Both accept any bytes, and return false for a malformed packet or another version. */
bool yk_preview_request_read(struct yk_preview_request *request, struct yk_slice packet);
bool yk_preview_answer_read(struct yk_preview_answer *answer, struct yk_slice packet);
