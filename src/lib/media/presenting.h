/* presenting.h - how the control server hands a presentation to a Laptop source's encoder.
 *
 * The encoder's host connects to the server's SOCK_SEQPACKET socket, and sends the source's ID as
 * the first packet, without a terminator. All later packets are a struct yk_presenting_message.
 *
 * Each presentation has a pipe of its own, into which the server copies the presenter's bytes
 * (docs/api/presentation-records.md#records). The server ends a presentation by closing the pipe,
 * and the encoder then discards what it has not sent. */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <sys/un.h>

#include "core/wire/presenting_limits.h"

#define YK_PRESENTING_VARIABLE "YOKE_PRESENT_SOCKET"

enum yk_presenting_event {
    YK_PRESENTING_OK, /* never sent */
    /* From the server, with the reading end of the pipe: */
    YK_PRESENTING_START,
    YK_PRESENTING_START_WITH_SOUND,
    /* From the encoder: */
    YK_PRESENTING_KEYFRAME, /* is wanted */
    /* From the encoder, which then closes the pipe: */
    YK_PRESENTING_SILENT,
    YK_PRESENTING_BAD_RECORD, /* an unknown type, or a size or sound format beyond its limits */
    YK_PRESENTING_BAD_VIDEO,  /* undecodable, or it does not begin with a complete keyframe */
    YK_PRESENTING_BAD_TIME,
    YK_PRESENTING_TOO_LARGE, /* the picture */
    YK_PRESENTING_TOO_FAST,  /* too many frames, bytes or samples per second */
    YK_PRESENTING_FAILED,    /* the encoder's own failure */
    YK_PRESENTING_EVENT_END
};

struct yk_presenting_message {
    uint32_t event;
    uint32_t presentation; /* the server's number for it */
};

/* The host's socket, or the one that the variable names. False if that is too long. */
bool yk_presenting_address(struct sockaddr_un *address);
