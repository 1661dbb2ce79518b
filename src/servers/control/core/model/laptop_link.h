/* laptop_link.h - what the core orders for the encoders of Laptop sources, and learns about them. */
#pragma once

#include <jansson.h>

#include "control/core/model/piece.h"
#include "core/wire/types.h"

enum yk_presentation_end {
    YK_ENDED_NOT_YET,
    YK_ENDED_STOPPED,
    YK_ENDED_SERVER_STOPPED,
    YK_ENDED_SIGNED_OUT,
    YK_ENDED_FORBIDDEN,
    YK_ENDED_SILENT,
    YK_ENDED_GAP,
    YK_ENDED_LARGE_BATCH,
    YK_ENDED_BAD_RECORD,
    YK_ENDED_BAD_VIDEO,
    YK_ENDED_BAD_TIME,
    YK_ENDED_LARGE_PICTURE,
    YK_ENDED_TOO_FAST,
    YK_ENDED_ENCODER_FAILED,
    YK_ENDED_UNKNOWN
};

enum yk_laptop_order_kind {
    YK_LAPTOP_OPEN = 1, /* give the encoder a new pipe */
    YK_LAPTOP_WRITE,    /* without waiting; YK_LAPTOP_WRITTEN or YK_LAPTOP_ENDED follows at once */
    YK_LAPTOP_CLOSE
};

struct yk_laptop_order {
    enum yk_laptop_order_kind kind;
    struct yk_id source;
    json_int_t presentation;
    bool has_sound;
    struct yk_piece *batch; /* held by the order */
    size_t skipped;         /* bytes at its start that the pipe has already got */
};

enum yk_laptop_report_kind {
    YK_LAPTOP_CONNECTED = 1, /* a source has at most one encoder */
    YK_LAPTOP_DISCONNECTED,
    YK_LAPTOP_WRITTEN,
    YK_LAPTOP_WANTS_KEYFRAME,
    YK_LAPTOP_ENDED
};

struct yk_laptop_report {
    enum yk_laptop_report_kind kind;
    struct yk_id source;
    json_int_t presentation;
    size_t unread; /* bytes in the pipe before the write */
    size_t written;
    enum yk_presentation_end end;
};
