/* network_cause.h - finds out why a network source fails, and words it.
 *
 * libavformat returns EIO for an unknown host, a bad certificate and a wrong passphrase alike, and
 * only logs the cause. So the logs of libav and libsrt are matched here. They hold URLs with
 * passwords, and are never shown. */
#pragma once

#include "encoder/status.h"
#include "media/fingerprint.h"

enum yk_network_cause {
    YK_CAUSE_NONE,
    YK_CAUSE_UNKNOWN_HOST,
    YK_CAUSE_NO_ANSWER,
    YK_CAUSE_REFUSED,
    YK_CAUSE_NO_ROUTE,
    YK_CAUSE_PORT_IN_USE,
    YK_CAUSE_NO_CALLER,
    YK_CAUSE_CLOSED,
    YK_CAUSE_CLOSED_AT_START, /* before the stream has ever played */
    YK_CAUSE_GONE,            /* the server has delivered this stream before */
    YK_CAUSE_STALLED,
    YK_CAUSE_NOT_STARTED,
    YK_CAUSE_STATUS, /* an HTTP or RTSP error response */
    YK_CAUSE_UNTRUSTED,
    YK_CAUSE_WRONG_NAME,
    YK_CAUSE_OTHER_CERTIFICATE,
    YK_CAUSE_TLS,
    YK_CAUSE_TLS_LIBRARY,
    YK_CAUSE_DIGEST_SHA256,
    YK_CAUSE_DIGEST_SHA512,
    YK_CAUSE_DIGEST_OTHER,
    YK_CAUSE_LOGIN_METHOD,
    YK_CAUSE_RTMP_LOGIN,
    YK_CAUSE_RTMP_REJECTED,
    YK_CAUSE_RTMP_SILENT,
    YK_CAUSE_PASSPHRASE,
    YK_CAUSE_PASSPHRASE_LENGTH,
    YK_CAUSE_ENCRYPTION,
    YK_CAUSE_REJECTED,
    YK_CAUSE_FORBIDDEN_URL,
    YK_CAUSE_FORMAT,
    YK_CAUSE_NOT_RTSP,
    YK_CAUSE_WEB_PAGE,
    YK_CAUSE_DATA,
    YK_CAUSE_PDF,
    YK_CAUSE_DASH,
    YK_CAUSE_SMOOTH_STREAMING,
    YK_CAUSE_WEBRTC,
    YK_CAUSE_SDP,
    YK_CAUSE_IMAGE_FORMAT,
    YK_CAUSE_CHANNEL_LIST,
    YK_CAUSE_EMPTY_LIST,
    YK_CAUSE_NESTED_LIST,
    YK_CAUSE_MULTICAST_ENTRY,
    YK_CAUSE_FORBIDDEN_ENTRY,
    YK_CAUSE_NEEDS_RANGES,
    YK_CAUSE_BAD_SEGMENT,
    YK_CAUSE_OVERSIZED,
    YK_CAUSE_EMPTY,
    YK_CAUSE_NO_VIDEO,
    YK_CAUSE_SILENT_VIDEO,
    YK_CAUSE_SCRAMBLED,
    YK_CAUSE_DRM,
    YK_CAUSE_ENCRYPTED_AUDIO,
    YK_CAUSE_DAMAGED,
    YK_CAUSE_SLOW_INPUT,
    YK_CAUSE_TRICKLE,
    YK_CAUSE_LOWER_VARIANT,
    YK_CAUSE_NEW_MAP,
    YK_CAUSE_NO_KEYFRAME,
    YK_CAUSE_UNDECODABLE,
    YK_CAUSE_TOO_LARGE,
    YK_CAUSE_TOO_SLOW,
    YK_CAUSE_BAD_AUDIO
};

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
/* Reports a cause that does not stop the video. YK_CAUSE_NONE clears the concern. */
void yk_cause_report(enum yk_concern concern, const char *url, enum yk_network_cause cause);
/* These fill `failure`, with the URL redacted, and return false. */
bool yk_cause_fail(struct yk_failure *failure, const char *url, enum yk_network_cause cause);
bool yk_cause_fail_status(struct yk_failure *failure, const char *url, int status, bool is_segment);
bool yk_cause_fail_error(struct yk_failure *failure, const char *url, int libav_error);
