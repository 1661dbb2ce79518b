/* method.h - learns which commands switch a device, and which reading of its channel can be
 * trusted. A device does not report its mode, and what it answers in Flexible mode is not
 * documented (docs/reference/just-add-power.md#flexible-mode). Part of the tuner. */
#pragma once

#include "drivers/jap/answer.h"
#include "drivers/jap/settings.h"

#define YK_JAP_UNREAD (-1) /* in place of a channel */

enum yk_jap_reading {
    YK_JAP_UNTESTED,
    YK_JAP_BY_DETAILS,   /* ASK_CHANNEL has followed a switch */
    YK_JAP_BY_PARAMETER, /* ASK_PARAMETER has */
    YK_JAP_UNREADABLE    /* neither has */
};

struct yk_jap_method {
    enum yk_jap_mode setting;
    enum yk_jap_mode mode; /* in use; FLEXIBLE from the first attempt with its commands */
    enum yk_jap_reading reading;
    int channel;             /* as ASK_CHANNEL last read it, or YK_JAP_UNREAD */
    enum yk_jap_ask first;   /* a switch starts with ASK_SET or ASK_VIDEO */
    enum yk_jap_ask pending; /* FLEXIBLE: the next command of this switch; 0: all were sent */
    enum yk_jap_ask lost;    /* the first that got no answer, or of a repeat the last; 0: none */
    bool has_repeated;       /* they were sent again because of that */
    bool is_certain;         /* it declines ASK_SET, or is set to FLEXIBLE */
    bool refuses_audio;      /* it has refused ASK_AUDIO, and no switch has succeeded since */
    bool lacks_parameter;
    bool tries_parameter; /* the next read tests ASK_PARAMETER */
};

void yk_jap_method_init(struct yk_jap_method *method, enum yk_jap_mode setting);
/* An earlier run of the agent has ended with `refuses_audio`, so the commands are sent again. */
void yk_jap_method_recall_refusal(struct yk_jap_method *method);
/* All commands have to be sent, because other channels are wanted. */
void yk_jap_method_begin(struct yk_jap_method *method);
/* The device may have restarted, with other channels or in the other mode. */
void yk_jap_method_forget(struct yk_jap_method *method);

/* The request that switches or reads next. */
enum yk_jap_ask yk_jap_method_command(const struct yk_jap_method *method);
enum yk_jap_ask yk_jap_method_read(const struct yk_jap_method *method);
bool yk_jap_method_has_reading(const struct yk_jap_method *method);
/* True while the device cannot be on its channels, whatever is read. */
bool yk_jap_method_is_pending(const struct yk_jap_method *method);

/* Takes the answer to a command that has reached the device. */
void yk_jap_method_commanded(struct yk_jap_method *method, const struct yk_jap_answer *answer);
/* True when a failed read only shows that the device lacks this reading. */
bool yk_jap_method_excuses(const struct yk_jap_method *method, const struct yk_jap_answer *answer);
/* Takes a reading. `is_read_back`: commands for `want` were just sent. Returns whether the reading
 * tells the device's channel. */
bool yk_jap_method_weigh(struct yk_jap_method *method, enum yk_jap_ask ask, int channel, int want,
                         bool is_read_back);
/* True when reading back for longer cannot confirm a switch. */
bool yk_jap_method_is_exhausted(const struct yk_jap_method *method);

/* True when accepted commands are enough, because no reading can confirm them. */
bool yk_jap_method_may_assume(const struct yk_jap_method *method, int want);
/* What follows when no reading has confirmed a switch to `want`. */
enum yk_jap_sequel { YK_JAP_TRY_FLEXIBLE = 1, YK_JAP_ASSUME, YK_JAP_GIVE_UP };
enum yk_jap_sequel yk_jap_method_conclude(struct yk_jap_method *method, int want, bool was_ok);
/* End a switch. */
void yk_jap_method_succeeded(struct yk_jap_method *method);
void yk_jap_method_failed(struct yk_jap_method *method);
