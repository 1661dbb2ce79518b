/* switching.h - makes a switch out of a call and its lines, and sends it. */
#pragma once

#include "control/core/switching/switch.h"

/* Lines as the API takes them, and how to run them. */
struct yk_run {
    const json_t *lines;
    const char *preset; /* that they belong to; NULL: none */
    json_t *row;        /* more members for the log; may be NULL */
    bool is_partial;
    bool passes_locks;
    enum yk_takeover_step takeover;
    bool continues_walls; /* its tiles are taken over from screens, each on its own */
    const json_t *spared; /* this and `as_of_ms` as in struct yk_switch */
    json_int_t as_of_ms;
    const json_t *later; /* this and `position` as in later_runs.h; may be NULL */
    json_int_t position;
    const json_t *deferred;     /* see yk_later_defer */
    const json_t *only;         /* {SCREEN: true}: the others get no lines; NULL: all */
    struct yk_switch **started; /* gets the switch, if there is one; may be NULL */
};

/* Runs lines for the core itself, with the rights of `who`; that, `panel` and `ticket` are as in a
 * call. They can be undone only from the log. Returns NULL; or a new string that says why nothing
 * was sent, and then the ticket gets no answer. */
json_t *yk_run_own(struct yk_control *control, json_t *who, json_int_t panel, uint64_t ticket,
                   const struct yk_run *run);

enum yk_plan_time {
    YK_PLAN_NOW,
    YK_PLAN_ANY_TIME /* whatever is locked, and whatever tiles the screens show */
};
/* Returns the switch that a preset's lines would make, to be freed; NULL: none. */
struct yk_switch *yk_plan_own(struct yk_rights rights, json_t *who, const json_t *lines,
                              enum yk_plan_time time);

/* Refuses the call if no frame could be sent now. */
bool yk_check_network(struct yk_call *call);
/* Refuses the call if no switch could be sent now. */
bool yk_switch_check_ready(struct yk_call *call);
/* Refuses the call as a switch of its `screens` to the source would be refused. Sends nothing.
 * Unless `followers` is NULL, adds those that it would bring to the source, as {SCREEN: true}. */
bool yk_check_switch_to(struct yk_call *call, const struct yk_device *source, json_t *followers);
/* Returns the call's switch, without lines; NULL: the call was refused. */
struct yk_switch *yk_switch_begin(struct yk_call *call, const char *what);
/* The same with its lines, which are admitted but not sent. */
struct yk_switch *yk_switch_make(struct yk_call *call, const struct yk_run *run);
/* Sends the open lines. The switch answers the call from now on. */
void yk_switch_release(struct yk_call *call, struct yk_switch *request);
/* Appends a refused line for a `word` or `source` that names nothing. It owns `text`. */
struct yk_switch_line *yk_switch_add_unknown(struct yk_switch *request,
                                             const struct yk_device *screen, const char *word,
                                             const char *source, json_t *text);

/* The handlers of the calls that switch; see handlers.h. */
void yk_post_switch(struct yk_call *call);
void yk_run_salvo(struct yk_call *call); /* for yk_post_preset_run, which has checked the call */
/* Refuses a list that does not have the form of a switch's lines. */
bool yk_check_lines(struct yk_call *call, const json_t *lines);
