/* request.h - the pairing or unpairing of one consumer, from finding the nodes to the outcome:
 * decides what to send and when, and what the answers mean. No I/O, no clock, no randomness: the
 * caller supplies frames, times and new ids, and does what yk_request_next returns. */
#pragma once

#include "cli/names.h"
#include "core/site/observer.h"

/* New version authors that a request may need: one, and a second one when the first intent was
 * written without knowing the consumer's version and its version is too low. */
#define YK_REQUEST_AUTHORS 2

/* The shortest timeout with which a request listens for all of YK_LISTEN_TIME. */
#define YK_REQUEST_FULL_TIMEOUT (3500 * YK_MS)

enum yk_outcome {
    YK_OUTCOME_NONE,
    YK_OUTCOME_APPLIED,
    YK_OUTCOME_ACTIVE,
    YK_OUTCOME_IDLE,
    YK_OUTCOME_REFUSED,
    YK_OUTCOME_UNANSWERED,
    YK_OUTCOME_NOT_ACTIVE,
    YK_OUTCOME_NOT_IDLE,
    YK_OUTCOME_EXHAUSTED,        /* the consumer's version counter has reached its maximum */
    YK_OUTCOME_CANNOT_DECODE,    /* the producer's media; nothing was sent */
    YK_OUTCOME_WALL_OFFLINE,     /* a screen of a wall is offline; nothing was sent */
    YK_OUTCOME_WALL_UNSUPPORTED, /* the screen cannot show a tile; nothing was sent */
    YK_OUTCOME_WALL_UNREACHED,   /* the wall's source is in another network; nothing was sent */
    YK_OUTCOME_TILE_UNCONFIRMED, /* the pairing was saved, but the tile was not announced */
    YK_OUTCOME_USAGE_ERROR       /* the arguments make no valid request; nothing was sent */
};

enum yk_usage_error {
    YK_USAGE_ERROR_NONE,
    YK_USAGE_ERROR_UNKNOWN,     /* neither an id nor the name of a node */
    YK_USAGE_ERROR_AMBIGUOUS,   /* the name of several nodes */
    YK_USAGE_ERROR_NO_PRODUCER, /* an id, but no known node has it, and nobody is paired with it */
    YK_USAGE_ERROR_ROLE,        /* a producer was given as the consumer, or the reverse */
    YK_USAGE_ERROR_SELF         /* consumer and producer are the same node */
};

/* The consumer or the producer of the request. */
struct yk_endpoint_arg {
    const char *word; /* as typed; NULL: not given, as unpair takes no producer */
    enum yk_role role;
    bool settled;
    struct yk_id id;
    struct yk_names found;
};

/* Steps that are reported to the user when they happen. */
enum yk_progress_step {
    YK_PROGRESS_NONE,
    YK_PROGRESS_CONSUMER_THERE,  /* the consumer is live */
    YK_PROGRESS_CONSUMER_ABSENT, /* the consumer is not live; the intent is sent anyway */
    YK_PROGRESS_PRODUCER_ABSENT, /* the producer is not live; the pairing will be pending */
    YK_PROGRESS_SENT,
    YK_PROGRESS_REWRITTEN, /* the consumer's version is above ours: a new intent was written */
    YK_PROGRESS_SAVED,
    YK_PROGRESS_REACHED, /* the consumer has reached the state that was asked for */
    YK_PROGRESS_END
};

enum yk_want {
    YK_WANT_WAIT = 1, /* wait for a frame or for yk_request_deadline */
    YK_WANT_PROGRESS, /* tell the user about the step in `reported` */
    YK_WANT_RELEASE,  /* its nodes are known: yk_request_release lets it send */
    YK_WANT_SEND,     /* send `tile_setting` if `needs_tile`, then `intent`, in new frames */
    YK_WANT_NOTHING   /* the request has ended with `outcome` */
};

enum yk_phase { YK_PHASE_LEARN = 1, YK_PHASE_READY, YK_PHASE_SEND, YK_PHASE_SAVED, YK_PHASE_OVER };

struct yk_request_options {
    enum yk_op op;
    const char *consumer, *producer; /* as typed; must stay valid as long as the request */
    /* State to wait for; YK_STATE_NONE: only until the intent is applied. */
    enum yk_state wait;
    yk_time timeout;
    struct yk_id authors[YK_REQUEST_AUTHORS]; /* new and unpredictable ids */
    bool is_complete;    /* the observer knows all nodes already: no need to listen first */
    bool is_listed;      /* the command line names several consumers */
    struct yk_tile tile; /* the screen's place in a video wall; zeroed: the whole picture */
    /* Accept a producer that nobody knows or that was a screen, and an offline screen in a wall. */
    bool is_blind;
};

struct yk_request {
    struct yk_request_options options;
    /* Borrowed; it must record each frame before yk_request_receive. */
    const struct yk_observer *observer;
    enum yk_phase phase;
    yk_time started, learn_until, deadline, next_send, retry, ended;
    bool has_listened; /* until `learn_until` */
    struct yk_endpoint_arg consumer, producer;
    struct yk_intent intent; /* version.n is 0 until the intent is written */
    size_t authored;
    bool keeps_source;               /* the consumer was paired with the producer before */
    struct yk_settings tile_setting; /* the tile, bound to the intent's version */
    bool needs_tile;                 /* the consumer has not announced it yet */
    bool version_guessed; /* the intent was written without knowing the consumer's version */
    /* How far the consumer's clock was ahead by the announcement that the version was read from. */
    bool has_clock;
    int64_t clock_ahead_ms;
    bool version_was_old; /* that announcement was an old one, sent again */
    /* The consumer rejected that intent as superseded; its next announcement has its version. */
    bool is_superseded;
    /* The intent was sent before an absent producer was certain to be absent. */
    bool producer_unconfirmed;
    yk_time saved; /* when we learned that the intent was saved */
    unsigned sent;
    unsigned progress_bits; /* the steps reported so far, a bit for each enum yk_progress_step */
    enum yk_progress_step reported;
    enum yk_outcome outcome;
    enum yk_usage_error usage_error;
    const struct yk_endpoint_arg *wrong_endpoint; /* the argument that is wrong; NULL: both */
    /* From the acknowledgment; YK_REASON_NONE: none. */
    enum yk_reason reason;
    /* The higher version that replaced ours; n 0: none. */
    struct yk_version superseded_by;
    /* The consumer has announced itself; `state` and `err` are from the last announcement. */
    bool consumer_heard;
    enum yk_state state;
    bool has_err;
    size_t err_size;
    char err[YK_FRAME_MAX];
};

/* Returns when a request that starts at `now` stops listening for nodes that are not known. */
yk_time yk_request_learn_until(yk_time timeout, yk_time now);
/* Starts a request. Uses what the observer knows already. The words in `options` must be
 * possible names (yk_names_check). */
void yk_request_start(struct yk_request *operation, const struct yk_request_options *options,
                      const struct yk_observer *observer, yk_time now);
/* Handles an accepted frame of another sender. */
void yk_request_receive(struct yk_request *operation, const struct yk_frame *frame, yk_time now);
/* Returns what the caller has to do at `now`. To be called again until it returns YK_WANT_WAIT,
 * YK_WANT_RELEASE or YK_WANT_NOTHING. */
enum yk_want yk_request_next(struct yk_request *operation, yk_time now);
/* For a request with a tile that wants YK_WANT_RELEASE: ends it and returns false if it is known to
 * fail, so that the caller can leave the whole wall unchanged. */
bool yk_request_check_wall(struct yk_request *operation, yk_time now);
/* Lets a request send that wants YK_WANT_RELEASE. Several that are released together leave
 * together. */
void yk_request_release(struct yk_request *operation, yk_time now);
/* Returns when to call yk_request_next again if no frame arrives. */
yk_time yk_request_deadline(const struct yk_request *operation);
/* Returns the reason as `--json` prints it; "": none. */
const char *yk_request_reason(const struct yk_request *operation);
/* Returns the name of an outcome as `--json` prints it; "" for a usage error. */
const char *yk_outcome_name(enum yk_outcome outcome);
