/* tuner.h - decides which request to send to a device next, and what its answers mean for the
 * route. It has no I/O and no clock: goals, answers and times go in, requests and reports come
 * out. */
#pragma once

#include "core/wire/protocol.h"
#include "core/wire/report.h"
#include "core/wire/types.h"
#include "drivers/jap/answer.h"
#include "drivers/jap/media.h"
#include "drivers/jap/method.h"

#define YK_JAP_POLL (5 * YK_SECOND)       /* between polls, plus or minus a quarter */
#define YK_JAP_IDLE_POLL (10 * YK_SECOND) /* the same for a healthy decoder without a route */
#define YK_JAP_CHANNEL_EVERY 3 /* polls of an encoder's status for each one of its channel */
/* A change of an encoder's input counts when it is still there after this time. HDMI drops out
 * for a second or so whenever the resolution changes. */
#define YK_JAP_INPUT_CONFIRM (2 * YK_SECOND)
#define YK_JAP_STATUS_EVERY 6 /* of this many polls of a decoder, one reads its status instead */
#define YK_JAP_IDLE_STATUS_EVERY 3            /* the same for a decoder without a route */
#define YK_JAP_UNDECIDED_POLL (2 * YK_SECOND) /* between polls of a device that may be a spare */
/* A decoder's "no video" counts when it has lasted this long. That covers a switch, and lets a
 * failed encoder report its own fault first. */
#define YK_JAP_VIDEO_GRACE (10 * YK_SECOND)
/* Until a new channel is read back; that can take up to 3 s. */
#define YK_JAP_SETTLE (5 * YK_SECOND)
#define YK_JAP_READ_BACK (500 * YK_MS) /* between reads during that time */
#define YK_JAP_STEADY (60 * YK_SECOND) /* a channel that was kept this long is not contested */
#define YK_JAP_SAME (60 * YK_SECOND)   /* after a longer silence it may be another device */
#define YK_JAP_DETAIL_MAX YK_REPORT_DETAIL_MAX

enum yk_jap_goal {
    YK_JAP_LEAVE = 1, /* no command is sent; a decoder is only polled for its health */
    YK_JAP_TUNE,      /* consumer: switch to this channel; producer: only check that it is set */
    YK_JAP_PARK       /* switch to the parking channel, and keep the decoder there */
};

enum yk_jap_step {
    YK_JAP_WATCH = 1,  /* the report is current; poll again when due */
    YK_JAP_CHECK,      /* read the current channel */
    YK_JAP_SET,        /* it is on another channel: switch it */
    YK_JAP_SETTLE_DOWN /* switched: read back until the channel is confirmed */
};

struct yk_jap_tuner {
    enum yk_role role;
    const char *host; /* used in texts */
    uint64_t random;
    enum yk_jap_goal goal;
    uint16_t want, want_audio;
    struct yk_jap_method method;
    bool is_unconfirmed;              /* no reading shows that it is on its channels */
    bool is_booting;                  /* it has returned, and is still starting its services */
    char what[YK_JAP_MEDIA_TEXT_MAX]; /* "channel 7 (239.92.0.7)" */
    enum yk_jap_step step;
    yk_time due;
    enum yk_jap_ask asked; /* the request in progress; 0: none */
    bool known;            /* the device was accepted, and contact was not lost since */
    bool is_accepted;      /* the last request for its description found the node's own device */
    bool is_just_accepted; /* and no other request has followed */
    yk_time received;      /* time of its last answer */
    struct yk_jap_device device;
    /* Why the device cannot be used, whatever the goal; it ends with the next complete poll. */
    enum yk_fault health;
    char health_detail[YK_JAP_DETAIL_MAX];
    bool is_retrying;       /* a read failed once, which is not reported */
    enum yk_fault input;    /* of an encoder, as confirmed */
    bool is_input_changing; /* the last status differs from `input` */
    unsigned status_polls;  /* of an encoder, that are left before its channel is read again */
    unsigned channel_polls; /* of a decoder, that are left before its status is read again */
    yk_time dark_since;     /* since when a decoder reports no video on this channel; 0: it has */
    bool lost;       /* the last attempt got no answer: continue when the device answers again */
    bool check;      /* a command without an answer may still be executed later */
    yk_time settled; /* SETTLE_DOWN: time at which waiting ends */
    char set_reason[YK_JAP_REASON_MAX]; /* SETTLE_DOWN: why the command was not answered with OK */
    unsigned left;                      /* how often it left the channel soon after reaching it */
    yk_time arrived;                    /* when it reached the channel */
    yk_time hold;                       /* no command is sent before this time */
    enum yk_report status;
    enum yk_fault fault;
    char detail[YK_JAP_DETAIL_MAX];
    bool event_log; /* status and detail have to be reported */
};

/* Initialises a tuner. `host` is borrowed and must outlive it. `seed` makes the poll times of
 * tuners differ. */
void yk_jap_tuner_init(struct yk_jap_tuner *tuner, enum yk_role role, const char *host,
                       enum yk_jap_mode mode, uint64_t seed);

/* Set the goal; called at each attach and detach. The same goal again starts a new attempt if
 * the last one failed, and changes nothing if it is reached or in progress. */
void yk_jap_tuner_tune(struct yk_jap_tuner *tuner, const struct yk_jap_media *media, yk_time now);
void yk_jap_tuner_park(struct yk_jap_tuner *tuner, uint16_t channel, yk_time now);
void yk_jap_tuner_leave(struct yk_jap_tuner *tuner, yk_time now);
/* Repeats a completed switch if the device cannot be read. */
void yk_jap_tuner_reselect(struct yk_jap_tuner *tuner, yk_time now);
/* Reports that the goal is impossible, for this reason. */
void yk_jap_tuner_refuse(struct yk_jap_tuner *tuner, const char *reason, yk_time now);

/* Returns true when `ask` must be sent now, for a switch with `channel`. The caller passes the
 * answer to yk_jap_tuner_answer. In place of any command, also one that is not the tuner's, that
 * may be the answer to the ASK_DEVICE which prevented it. */
bool yk_jap_tuner_next(struct yk_jap_tuner *tuner, yk_time now, enum yk_jap_ask *ask,
                       uint16_t *channel);
void yk_jap_tuner_answer(struct yk_jap_tuner *tuner, const struct yk_jap_answer *answer,
                         yk_time now);
/* Called instead of that for a description which is not of the node's own device. `reason` follows
 * the address in the report. */
void yk_jap_tuner_reject(struct yk_jap_tuner *tuner, const char *reason, yk_time now);
/* The same while that is undecided. Nothing is reported, and the device is asked again. */
void yk_jap_tuner_postpone(struct yk_jap_tuner *tuner, yk_time now);
/* True when the device has no route: it is left alone, or has been parked. */
bool yk_jap_tuner_is_idle(const struct yk_jap_tuner *tuner);
/* True while a switch is in progress. */
bool yk_jap_tuner_is_switching(const struct yk_jap_tuner *tuner);
/* True when the device may be given other commands: it is the right one, it responds, and no
 * switch or request is in progress. */
bool yk_jap_tuner_is_free(const struct yk_jap_tuner *tuner);
/* Returns when yk_jap_tuner_next must be called again, or YK_TIME_NEVER: only after an answer or
 * a new goal. */
yk_time yk_jap_tuner_deadline(const struct yk_jap_tuner *tuner);
