/* controls.h - decides which requests a decoder gets apart from its channel: the TV's power and
 * input by CEC, analog volume, rotation, its place in a video wall, and on-screen text; and an
 * encoder: image pull. Like the tuner it has no I/O and no clock. The caller asks for a request only while the tuner is
 * free. */
#pragma once

#include "drivers/jap/answer.h"

#define YK_JAP_ATTEMPTS 4 /* of one command; the pauses between them are 1, 2 and 4 s */
/* A TV that is still starting ignores the selection of its input, so that is sent twice. */
#define YK_JAP_SELECT_AGAIN (10 * YK_SECOND)
/* Some TVs miss one "off". The second follows before anybody could switch the TV on again. */
#define YK_JAP_OFF_AGAIN (3 * YK_SECOND)
#define YK_JAP_SELECT_BEFORE_OFF (3 * YK_SECOND) /* for the TV to change its input */
#define YK_JAP_POWER_FOLLOW_UP (60 * YK_SECOND)  /* limit of the steps after "on" or "off" */
/* A device forgets image pull when it restarts, so it is read again. */
#define YK_JAP_PULL_CHECK (30 * YK_SECOND)
#define YK_JAP_PULL_RETRY (300 * YK_SECOND)  /* after all attempts have failed */
#define YK_JAP_LAYOUT_CHECK (15 * YK_SECOND) /* between reads of the layout in a wall */
#define YK_JAP_VOLUME_CHECK (10 * YK_SECOND) /* between reads of the volume */
#define YK_JAP_NO_VOLUME (-1)

/* In the order of their priority. */
enum yk_jap_control {
    YK_JAP_TEXT,
    YK_JAP_POWER,
    YK_JAP_VOLUME, /* WORKING for as long as it is used */
    YK_JAP_BEZEL,
    YK_JAP_TILE,
    YK_JAP_ROTATE,
    YK_JAP_PULL,
    YK_JAP_CONTROL_END
};

enum yk_jap_progress {
    YK_JAP_UNUSED,
    YK_JAP_WORKING, /* also while the device is offline */
    YK_JAP_DONE,
    YK_JAP_FAILED,     /* given up until the next value */
    YK_JAP_UNSUPPORTED /* this model refused it */
};

struct yk_jap_job {
    enum yk_jap_progress progress;
    enum yk_jap_ask ask; /* WORKING: the next request */
    yk_time due;
    unsigned failures;
    bool is_asked; /* the request in progress is for the current value */
};

struct yk_jap_controls {
    struct yk_jap_job jobs[YK_JAP_CONTROL_END];
    uint8_t hdmi_input;
    bool selects_before_off; /* set by the owner after yk_jap_controls_init */
    bool is_on;
    bool is_power_taken; /* the device has accepted the first "on" or "off" */
    bool was_off;        /* the last power command that it has accepted is "off" */
    bool has_kept_power; /* its uptime reaches back to `heard_at`, or else to the command */
    yk_time heard_at;    /* its last description while no power command was pending; 0: none */
    yk_time power_expires_at;
    const struct yk_jap_power_step *power_step; /* the one in progress */
    int volume, volume_read; /* wanted and as last read: 0 to 100, or YK_JAP_NO_VOLUME */
    bool has_volume_failed;  /* it cannot be read, or does not follow */
    uint16_t degrees;
    struct yk_tile tile;
    yk_time tile_seen_at; /* the last read that found `tile`; 0: the device may have another */
    struct yk_bezel bezel;
    char text[YK_JAP_COMMAND_MAX - 64]; /* leaves room for the rest of the command */
};

void yk_jap_controls_init(struct yk_jap_controls *controls, uint8_t hdmi_input);

/* Switches the TV, even if the last command was the same. If it is not sent in time, it fails;
 * but "off" is dropped unless the TV has probably stayed on. */
void yk_jap_controls_power(struct yk_jap_controls *controls, bool is_on, yk_time expires_at);
/* Withdraws that command, or forgets that it failed. */
void yk_jap_controls_cancel_power(struct yk_jap_controls *controls);
/* True until the device has taken that command, or it has failed. */
bool yk_jap_controls_is_power_pending(const struct yk_jap_controls *controls);
/* The device has described itself, with this uptime; see uptime.h. */
void yk_jap_controls_uptime(struct yk_jap_controls *controls, uint32_t uptime_s, yk_time now);
/* Keeps reading the analog output's volume, and corrects it unless that is YK_JAP_NO_VOLUME. */
void yk_jap_controls_volume(struct yk_jap_controls *controls, int volume);
/* The device saves its rotation, so it is written only if it reads back differently. The same
 * value again changes nothing. */
void yk_jap_controls_rotate(struct yk_jap_controls *controls, uint16_t degrees);
/* Likewise for the wall layout. A model that has refused it is not asked again. */
void yk_jap_controls_tile(struct yk_jap_controls *controls, struct yk_tile tile);
/* The bezel cannot be read back, so each new value is written once. It is written again, and the
 * rotation checked, when the device has lost its layout. */
void yk_jap_controls_bezel(struct yk_jap_controls *controls, struct yk_bezel bezel);
/* Reads the layout again, if yoke sets it, and retries a bezel that failed. */
void yk_jap_controls_check_wall(struct yk_jap_controls *controls);
/* To be called regularly. Reads the layout again while the device is in a wall. */
void yk_jap_controls_watch_wall(struct yk_jap_controls *controls, yk_time now);
/* True while the device may show another tile, and that is being corrected. */
bool yk_jap_controls_is_tile_pending(const struct yk_jap_controls *controls);
/* Keeps image pull running. If it runs already, its parameters stay as they are. */
void yk_jap_controls_pull(struct yk_jap_controls *controls);
/* Shows a text (UTF-8) on one line, without characters that a shell would interpret; "" removes
 * it. The same text again changes nothing. */
void yk_jap_controls_text(struct yk_jap_controls *controls, const char *text);
/* The model or firmware has changed, so what it refused may work now. */
void yk_jap_controls_new_model(struct yk_jap_controls *controls);

/* Returns true when `ask` must be sent now with `body`. The caller passes the answer to
 * yk_jap_controls_answer. If it abandons the request instead, that is repeated. */
bool yk_jap_controls_next(struct yk_jap_controls *controls, yk_time now, enum yk_jap_ask *ask,
                          char body[YK_JAP_COMMAND_MAX]);
void yk_jap_controls_answer(struct yk_jap_controls *controls, const struct yk_jap_answer *answer,
                            yk_time now);
/* Returns when the next request is due, or YK_TIME_NEVER. */
yk_time yk_jap_controls_deadline(const struct yk_jap_controls *controls);
/* What a request is for, such as "rotation". */
const char *yk_jap_control_name(enum yk_jap_ask ask);
