/* ping.h - finds out whether a node hears this host, by whether it returns the token of an `announce`
 * request (docs/spec/extensions.md#announce). No I/O, no clock: the caller sends the requests. */
#pragma once

#include "diagnosis/path.h"

enum yk_ping_result {
    YK_PING_ASKING, /* not known yet */
    YK_PING_YES,
    YK_PING_NO,
    /* The others prove nothing. */
    YK_PING_OFFLINE,
    YK_PING_UNABLE,  /* it does not say that it can answer */
    YK_PING_RELAYED, /* no answer, but a relay need not pass the request on */
    YK_PING_UNCLEAR, /* frames were lost, or had no room for the token */
    YK_PING_NOT_SENT
};

struct yk_ping {
    struct yk_id node;
    enum yk_ping_result result;
    char token[YK_TOKEN_SIZE + 1];
    yk_time delay;  /* from the first request to the answer, with YK_PING_YES */
    int send_error; /* an errno, with YK_PING_NOT_SENT */
    yk_time due;    /* when yk_ping_ask is needed next */
    /* Only ping.c uses the rest. */
    bool is_relayed, is_heard;
    yk_time began;
    unsigned requests; /* since the last miss */
    unsigned misses;   /* announcements that should have had the token */
};

/* Starts afresh with `ping->node`. */
void yk_ping_begin(struct yk_ping *ping, const struct yk_peers *peers, unsigned token, yk_time now);
/* True when a request is to be sent now. Gives up after 10 s. */
bool yk_ping_ask(struct yk_ping *ping, yk_time now);
/* Takes each accepted frame, except the caller's own. */
void yk_ping_receive(struct yk_ping *ping, const struct yk_frame *frame, yk_time now);
/* Appends to the check's text why the result proves nothing. */
void yk_ping_add_doubt(struct yk_check *check, const struct yk_ping *ping);
/* The result as a step of `yoke why`. `key` is the fingerprint of the key that signed the requests. */
struct yk_check yk_ping_check(const struct yk_ping *ping, const char *key);
