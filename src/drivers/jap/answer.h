/* answer.h - reads a device's HTTP answer. Devices differ and can be faulty: any bytes result in
 * a value, or in a reason that a person can understand. */
#pragma once

#include "core/wire/fault.h"
#include "core/wire/mac.h"
#include "core/wire/tile.h"
#include "core/wire/types.h"

#define YK_JAP_BODY_MAX 16384  /* bytes; the largest answer, to "details/device", is under 2 KiB */
#define YK_JAP_REASON_MAX 160  /* bytes of a reason, terminated */
#define YK_JAP_WORD_MAX 80     /* bytes of a string from a device, as JSON in ASCII */
#define YK_JAP_NAME_MAX 257    /* bytes of a device's name, terminated; a longer one is cut */
#define YK_JAP_LEVEL_MAX 11    /* the highest volume of the analog output */
#define YK_JAP_COMMAND_MAX 512 /* bytes of a command's body, terminated */

/* The requests. */
enum yk_jap_ask {
    YK_JAP_ASK_DEVICE = 1, /* GET details/device */
    YK_JAP_ASK_CHANNEL,    /* GET details/channel */
    YK_JAP_ASK_SYSTEM,     /* GET settings/system/mode */
    YK_JAP_ASK_NAME,       /* GET settings/device */
    YK_JAP_ASK_ROTATION,   /* GET settings/videowall/rotate */
    YK_JAP_ASK_LAYOUT,     /* GET details/videowall/layout */
    YK_JAP_ASK_PULLING,    /* GET details/imagepull */
    YK_JAP_ASK_LEVEL,      /* GET details/audio/stereo/volume */
    YK_JAP_ASK_SET,        /* POST command/channel; this and all that follow are commands */
    YK_JAP_ASK_VIDEO,      /* POST command/cli: channel -v */
    YK_JAP_ASK_AUDIO,      /* POST command/cli: channel -a */
    YK_JAP_ASK_PARAMETER,  /* POST command/cli: lmparam, which only reads the video channel */
    YK_JAP_ASK_VOLUME,     /* POST command/audio/stereo/volume */
    YK_JAP_ASK_POWER,      /* POST command/cec/tv */
    YK_JAP_ASK_CEC,        /* POST command/cec/bytes */
    YK_JAP_ASK_ROTATE,     /* POST command/videowall/rotate/clockwise */
    YK_JAP_ASK_TILE,       /* POST command/videowall/layout */
    YK_JAP_ASK_BEZEL,      /* POST command/videowall/bezel */
    YK_JAP_ASK_PULL,       /* POST command/imagepull */
    YK_JAP_ASK_OSD,        /* POST command/osd */
    YK_JAP_ASK_END
};

static inline bool yk_jap_is_cli(enum yk_jap_ask ask)
{
    return ask >= YK_JAP_ASK_VIDEO && ask <= YK_JAP_ASK_PARAMETER;
}

static inline bool yk_jap_is_switch(enum yk_jap_ask ask)
{
    return ask == YK_JAP_ASK_SET || ask == YK_JAP_ASK_VIDEO || ask == YK_JAP_ASK_AUDIO;
}

/* The result of a request. */
enum yk_jap_fate {
    YK_JAP_ANSWERED = 1, /* the answer has the requested value */
    YK_JAP_REFUSED,      /* the device refused the request */
    YK_JAP_INVALID,      /* sent, but there is no usable answer; a command may have been executed */
    YK_JAP_UNSENT        /* the device was not reached; a command was not executed */
};

enum yk_jap_kind { YK_JAP_KIND_UNKNOWN = 1, YK_JAP_DECODER, YK_JAP_ENCODER };

/* A device's description of itself. Its texts are JSON strings with their quotes, "" for those
 * that are missing. */
struct yk_jap_device {
    enum yk_jap_kind kind;
    enum yk_fault input; /* what `status` says is wrong with its picture */
    bool is_starting;    /* `status` says so; there is no picture yet */
    struct yk_mac parsed_mac;
    char mode[YK_JAP_WORD_MAX];
    char model[YK_JAP_WORD_MAX];
    char firmware[YK_JAP_WORD_MAX];
    char status[YK_JAP_WORD_MAX];
    char mac[YK_JAP_WORD_MAX];
    uint32_t uptime_s; /* see uptime.h */
};

struct yk_jap_answer {
    enum yk_jap_ask ask;
    enum yk_jap_fate fate;
    char reason[YK_JAP_REASON_MAX]; /* valid UTF-8; "" when answered */
    bool is_unsupported;            /* REFUSED because this model or mode lacks the request */
    bool is_declined; /* a complete answer without the value, and not for a passing reason */
    char raw[YK_JAP_REASON_MAX]; /* the status and the start of the body, in ASCII */
    uint8_t level;               /* of ASK_LEVEL */
    bool is_pulling;             /* of ASK_PULLING: it serves /pull.bmp */
    uint16_t rotation;           /* of ASK_ROTATION: degrees clockwise */
    struct yk_tile tile; /* of ASK_LAYOUT; zeroed: the whole picture. It need not be valid. */
    char name[YK_JAP_NAME_MAX];   /* of ASK_NAME: valid UTF-8, not quoted; "" if it has none */
    uint16_t channel;             /* of ASK_CHANNEL and ASK_PARAMETER */
    struct yk_jap_device device;  /* of ASK_DEVICE */
    char system[YK_JAP_WORD_MAX]; /* of ASK_SYSTEM */
};

/* Reads the answer to `ask` from its HTTP status and body, which has at most YK_JAP_BODY_MAX
 * bytes. */
void yk_jap_answer_read(struct yk_jap_answer *answer, enum yk_jap_ask ask, long status,
                        struct yk_slice body);
/* Stores a failure that happened before there was a complete answer. */
__attribute__((format(printf, 4, 5))) void yk_jap_answer_fail(struct yk_jap_answer *answer,
                                                              enum yk_jap_ask ask,
                                                              enum yk_jap_fate fate,
                                                              const char *format, ...);
