/* network_cause.h - the causes for which a network source fails, and their messages. */
#pragma once

#include "encoder/status.h"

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

/* Reports a cause that does not stop the video. YK_CAUSE_NONE clears the concern. */
void yk_cause_report(enum yk_concern concern, const char *url, enum yk_network_cause cause);
/* These fill `failure`, with the URL redacted, and return false. */
bool yk_cause_fail(struct yk_failure *failure, const char *url, enum yk_network_cause cause);
bool yk_cause_fail_status(struct yk_failure *failure, const char *url, int status, bool is_segment);
bool yk_cause_fail_error(struct yk_failure *failure, const char *url, int libav_error);
