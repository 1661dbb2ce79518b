/* switch.h - a switch: one request with a line for each screen, its answer, its row in the log, and
 * what its undo needs. */
#pragma once

#include "control/core/access/call.h"

#define YK_SWITCH_BUCKETS 256

enum yk_result {
    YK_RESULT_OPEN, /* nothing was heard yet */
    YK_RESULT_SAVED,
    YK_RESULT_ACTIVE, /* this and the next two follow YK_RESULT_SAVED */
    YK_RESULT_PENDING,
    YK_RESULT_ERROR,
    YK_RESULT_REFUSED,
    YK_RESULT_SUPERSEDED,
    YK_RESULT_WAITING,
    YK_RESULT_UNANSWERED,
    YK_RESULT_LOCKED,
    YK_RESULT_FORBIDDEN,
    YK_RESULT_SKIPPED /* not sent, and no failure */
};

/* What a line sets, if it is not for a pairing. */
struct yk_line_settings {
    struct yk_settings values;
    struct yk_settings earlier; /* before it is sent, an undo has there what it takes back */
    struct yk_setting_origin origins[YK_SETTING_END]; /* if its line `restores` */
    json_t *screens; /* that a channel change affects; see tuning.h. Otherwise NULL. */
    yk_setting_set keys;
    yk_setting_set named;      /* given for the screen itself, not for a pattern */
    yk_setting_set open;       /* sent and not confirmed */
    yk_setting_set overridden; /* by a later change, before they were confirmed */
    bool has_earlier;          /* it was sent */
    bool is_unconfirmed;       /* saved, but its device was not heard to accept or refuse it */
    bool is_applying;          /* unconfirmed, and still watched */
    enum yk_fault fault;       /* that keeps the device from following the saved values */
};

struct yk_switch_line {
    struct yk_switch_line *next;
    struct yk_switch_line *next_in_bucket;
    struct yk_switch *of;
    struct yk_id screen;
    struct yk_id before;
    struct yk_tile before_tile;
    struct yk_position wanted; /* only its source and tile, until it is submitted or `restores` */
    bool restores;             /* an undo: `wanted` is as it was once */
    bool is_named, is_follower;
    bool follows_desk;      /* a follower of desk_moves.h */
    bool is_release;        /* it unpairs a port because its USB source or its desk moves on */
    bool goes_back;         /* to the previous source */
    bool is_before_unknown; /* see yk_is_foreign_route */
    unsigned wall;       /* equal for the lines of one video wall; 0: none. See yk_admit_walls. */
    unsigned named_wall; /* equal for the lines of one word that names a wall; 0: none */
    struct yk_line_settings *set; /* NULL: the line is for a pairing */

    enum yk_result result;
    const char *reason; /* a word that lasts; NULL: none */
    json_t *more;       /* members for its answer: the text, and those of a lock */
    json_t *warnings;   /* members for the log; see yk_switch_note_warnings. NULL: not known yet */
    yk_time decided_at;

    /* See route.h. */
    bool is_guessed;       /* its version was written without having heard the screen */
    yk_time superseded_at; /* when the screen answered "superseded"; 0: it has not */
    bool is_awaited;       /* by a line of another port; see yk_move_waits */
    yk_time queued_at, sent_at, send_at, pause;
};

/* Beside the bits of a yk_setting_set, in `spared`. */
constexpr json_int_t YK_SPARED_SOURCE = 1 << YK_SETTING_END;
constexpr json_int_t YK_SPARED_ALL = -1;

enum yk_takeover_step { YK_NO_TAKEOVER, YK_TAKEOVER_START, YK_TAKEOVER_END }; /* see takeovers.h */

struct yk_switch {
    struct yk_switch *next;
    struct yk_control *control;
    json_t *row; /* without its lines */
    json_int_t request, panel;
    json_int_t callers_panel; /* whose history the answer describes */
    enum yk_takeover_step takeover;
    const char *account; /* NULL: it did not come through control */
    uint64_t ticket;     /* of its call; 0: nobody waits */
    bool is_dry, is_undoable, is_answered;
    bool is_preset, passes_locks;
    bool passes_rooms;  /* it needs no account's rights */
    bool ignores_tiles; /* that screens show now: its walls must be whole by themselves */
    bool is_part;       /* of a preset: its answer leaves out the followers in other rooms */
    bool is_revised;    /* see yk_switch_revised */
    bool is_continued;  /* a later step of the same slider has taken over its row */
    bool is_implied;    /* by another log entry, so it has none */
    json_t *spared;     /* {SCREEN: the bits of what it must not change}; may be NULL */
    json_t *
        left_out; /* {SCREEN: true}: a preset gives them a source, but at another time; may be NULL */
    json_int_t as_of_ms; /* the Unix time for the stamps of its settings; 0: now */
    json_int_t undoes;   /* the request that it takes back; 0: none */
    json_t *followers;   /* of that request's record for undo; may be NULL */
    yk_time started, timeout;
    yk_time report_at; /* when its changes go to log and streams; YK_TIME_NEVER: there are none */
    struct yk_switch_line *lines, **lines_end;
    struct yk_switch_line *buckets[YK_SWITCH_BUCKETS]; /* its lines, hashed by screen */
    size_t open;                                       /* lines without a result */
    size_t applying;                                   /* lines that delay the answer for a while */
    size_t held;                                       /* lines that their screens point to */
};

/* Makes a switch without lines; `who` is as in a call. It is the caller's until yk_switch_keep. */
struct yk_switch *yk_switch_new(struct yk_control *control, json_t *who, const char *what);
void yk_switch_free(struct yk_switch *request);
/* Gives it to the core, which answers it, and frees it when no line can change any more. */
void yk_switch_keep(struct yk_switch *request);
/* Answers, logs and frees what is ready for that. To be called at the end of each step. */
void yk_switches_report(struct yk_control *control);
/* True when too many switches are not answered to begin another. */
bool yk_switches_are_many(const struct yk_control *control);
/* When the first unanswered switch times out at the latest. */
yk_time yk_switches_next_end(const struct yk_control *control);

/* Appends a line. `screen` is NULL for one that is not known. */
struct yk_switch_line *yk_switch_add(struct yk_switch *request, const struct yk_device *screen,
                                     struct yk_id source);
struct yk_switch_line *yk_switch_find(const struct yk_switch *request,
                                      const struct yk_device *screen);
/* Sets what the line switches away from. */
void yk_switch_note_before(struct yk_switch_line *line, const struct yk_device *screen);
/* Add and find a line of settings, which starts without keys. */
struct yk_switch_line *yk_switch_add_settings(struct yk_switch *request,
                                              const struct yk_device *screen);
struct yk_switch_line *yk_switch_find_settings(const struct yk_switch *request,
                                               const struct yk_device *screen);
/* Moves keys that will not be set to a new line, and returns that for the caller to decide. The
 * line itself is returned if it has no other keys. */
struct yk_switch_line *yk_switch_split(struct yk_switch_line *line, yk_setting_set keys);

/* Sets the result of a line. It owns `text`, a string or NULL. */
void yk_switch_decide(struct yk_switch_line *line, enum yk_result result, const char *reason,
                      json_t *text);
/* Schedules an update of its log row. */
void yk_switch_changed(struct yk_switch *request);
/* Likewise, because a device has changed the result of a saved setting. If the switch was answered
 * already, the scheduler corrects its run at the end of the step. */
void yk_switch_revised(struct yk_switch *request);
/* Why a screen cannot get a source. */
struct yk_objection {
    enum yk_result result;
    const char *reason;
    json_t *text; /* new; NULL: there is no objection */
};
struct yk_objection yk_source_objection(const struct yk_rights *rights,
                                        const struct yk_device *screen, const struct yk_id *source);
/* True if the request is a takeover's, and this is one of its video screens, whose lock it passes. */
bool yk_switch_takes_over(const struct yk_switch *request, const struct yk_device *screen);
/* The lock on its screen that stops the line; NULL: none. */
const json_t *yk_switch_lock(const struct yk_switch_line *line, const struct yk_device *screen);
/* Decides that a line is forbidden, locked or has a source that does not fit, and returns false; or
 * true: it may go. Every line passes here just before it is sent. */
bool yk_switch_admit(struct yk_switch_line *line, const struct yk_rights *rights);
/* Takes the `spared` keys out of the lines that have others too. */
void yk_switch_spare_settings(struct yk_switch *request);
/* The delay before a line's first retransmission. A large switch waits longer, because copies would
 * only add to the queues in which its acknowledgments wait. */
yk_time yk_switch_first_pause(const struct yk_switch *request);
/* Makes a screen's `sent` or `queued` point to this line, or NULL. */
void yk_switch_hold(struct yk_switch_line **place, struct yk_switch_line *line);

/* Returns the key of the undo record that a panel takes back next, or NULL. */
const char *yk_switch_next_undo(struct yk_control *control, json_int_t panel);

/* The request's undo record; NULL: it has none. */
json_t *yk_switch_undo_record(const struct yk_switch *request);
/* Stores what takes a line back in this member of the undo record, and owns it; NULL removes it. */
void yk_switch_keep_undo(const struct yk_switch_line *line, const char *member, json_t *way_back);
/* Remembers for undo that a line leads away from this position; NULL: it has changed nothing after
 * all. */
void yk_switch_remember(const struct yk_switch_line *line, const struct yk_position *position);
/* Returns a new object with by, reason, until, left_ms and takeover of a lock; and a new sentence
 * about it. */
json_t *yk_lock_view(const struct yk_control *control, const json_t *lock);
json_t *yk_lock_text(const struct yk_control *control, const json_t *lock);
