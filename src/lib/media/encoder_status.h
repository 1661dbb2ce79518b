/* encoder_status.h - what a running yoke-encoder reports to its agent.
 *
 * Its standard input is a SOCK_SEQPACKET socket. Each packet from the agent requests a keyframe.
 * Each packet to the agent is a complete status of five lines: "sending" or "waiting", the code and
 * detail of the fault, and the code and detail of the warning. "sending" expires after 3 s; a fault
 * or warning holds until the next status. Two more lines may follow, with a second warning.
 *
 * A packet from the agent with more than one byte is instead the URL of another TV channel. It is
 * answered with YK_ENCODER_TUNED and the name of the result. */
#pragma once

#include "core/wire/fault.h"

#define YK_ENCODER_DETAIL_MAX 400 /* bytes, terminated */
#define YK_ENCODER_STATUS_MAX 1024
#define YK_ENCODER_SENDING_MS 3000 /* for which "sending" holds */
#define YK_ENCODER_TUNED "tuned "

struct yk_encoder_problem {
    enum yk_fault code;                 /* YK_FAULT_NONE: no problem */
    char detail[YK_ENCODER_DETAIL_MAX]; /* "PLACE: cause; remedy"; announced to the whole site */
};

struct yk_encoder_status {
    bool is_sending;                     /* video was sent within YK_ENCODER_SENDING_MS */
    struct yk_encoder_problem fault;     /* why the video is missing or damaged */
    struct yk_encoder_problem warning;   /* the video is fine: a skipped file, no audio */
    struct yk_encoder_problem reduction; /* of the picture, if `warning` is something else */
};

/* The encoder's end of the connection. Not thread-safe. */
struct yk_encoder_link {
    int socket;
    bool takes_status; /* false: no agent has started the encoder */
    struct yk_encoder_status last;
};

/* Replaces control characters and invalid UTF-8 with "?". Always returns false. */
__attribute__((format(printf, 3, 4))) bool
yk_encoder_problem_set(struct yk_encoder_problem *problem, enum yk_fault code, const char *format,
                       ...);
bool yk_encoder_problem_equal(const struct yk_encoder_problem *a,
                              const struct yk_encoder_problem *b);

/* Call before entering the sandbox. */
void yk_encoder_link_init(struct yk_encoder_link *link, int socket);
/* Call after each change, and every second while sending. Logs each new problem to standard
 * error. */
void yk_encoder_link_report(struct yk_encoder_link *link, const struct yk_encoder_status *status);

/* False when the packet is not a status. */
bool yk_encoder_status_read(struct yk_encoder_status *status, struct yk_slice packet);
