/* network_clues.h - finds out why a network source fails.
 *
 * libavformat returns EIO for an unknown host, a bad certificate and a wrong passphrase alike, and
 * only logs the cause. So the logs of libav and libsrt are matched here. They hold URLs with
 * passwords, and are never shown. */
#pragma once

#include "encoder/network/network_cause.h"
#include "media/fingerprint.h"

/* What the libraries have logged. */
struct yk_clues {
    _Atomic enum yk_network_cause cause;
    _Atomic int status;                /* for YK_CAUSE_STATUS */
    _Atomic bool is_connecting;        /* a TCP handshake is under way */
    _Atomic bool needs_fallback;       /* to UDP for RTSP, or to HLS for an unrecognized playlist */
    _Atomic bool has_oversized_frames; /* a decoder has rejected them */
    _Atomic enum yk_network_cause challenge; /* why the server's login method cannot be used */
    _Atomic bool has_challenge;              /* it offers Basic or Digest */
    _Atomic int refusals;     /* responses with 401, 403 or 429 since the last packet */
    _Atomic int64_t retry_at; /* from Retry-After; 0: none */
    /* For the thread that connects only: */
    char certificate[YK_TLS_FINGERPRINT_SIZE]; /* the last one that a server presented */
    enum { YK_REPLY_NONE, YK_REPLY_HTTP, YK_REPLY_OTHER } reply; /* to the last RTSP request */
    int hdhomerun_error;                                         /* of the last response; 0: none */
    bool has_played;      /* any connection has delivered a packet */
    int64_t requested_at; /* when an HLS segment was last requested; 0: none yet */
    bool has_new_map;     /* an HLS playlist has changed its initialization segment */
    uint32_t maps[256];   /* a hash of that segment's location, by playlist; 0: none yet */
};

extern struct yk_clues yk_clues;

/* Installs the log handlers that fill yk_clues. */
void yk_clues_collect(void);
/* Forgets the clues of the previous connection. */
void yk_clues_reset(void);
void yk_clues_note_status(int status);
