/* snoop.h - the centre of the snooper: passes datagrams from a source (live.h, playback.h) to
 * the observer, and frames and changes from there to the outputs. */
#pragma once

#include "command/access.h"
#include "monitor/history.h"
#include "monitor/reception.h"
#include "snooper/options.h"

#define YK_OUTPUTS_MAX 8

struct yk_snoop;

/* A way to show or store what is received. All functions except `is_wanted` may be NULL. */
struct yk_output {
    bool (*is_wanted)(const struct yk_options *options);
    size_t size; /* bytes of `self`, which all functions get; zeroed before `open` */
    /* Called before anything is received. Returns false and fills `why` on an error: the snooper
     * does not start then. */
    bool (*open)(void *self, const struct yk_snoop *snoop, struct yk_refusal *why);
    void (*received)(void *self, const struct yk_snoop *snoop, struct yk_timestamp at,
                     const struct yk_received_frame *received);
    void (*changed)(void *self, const struct yk_snoop *snoop, struct yk_timestamp at,
                    const struct yk_change *change);
    void (*reported)(void *self, const struct yk_snoop *snoop, struct yk_timestamp at,
                     const struct yk_history_entry *entry);
    /* Called after each batch and tick: writes out what is buffered. Returns false and fills
     * `why` on an error: the snooper ends then. */
    bool (*flush)(void *self, const struct yk_snoop *snoop, struct yk_refusal *why);
    /* Returns when `flush` has to be called at the latest. */
    yk_time (*deadline)(const void *self);
    /* Returns a descriptor to watch; -1: none. `ready` is called when it is readable and returns
     * false when the user wants to quit. While a capture is read, they are called only when
     * its pipe is empty. */
    int (*descriptor)(const void *self);
    bool (*ready)(void *self, const struct yk_snoop *snoop, struct yk_timestamp at);
    /* Called at the end, after each successful `open`: writes what is left and returns the exit
     * status. */
    enum yk_exit (*close)(void *self, const struct yk_snoop *snoop, struct yk_timestamp at);
};

/* An open output, in the order of the table. */
struct yk_open_output {
    const struct yk_output *output;
    void *self;
};

/* Anybody can send datagrams that are refused. Outputs for people, which may end in a journal, show
 * so many a minute. */
#define YK_SNOOP_REFUSED_MAX 100
#define YK_SNOOP_SURPLUS \
    "too many dropped frames to display; all are counted, and --json shows them"

/* The state of a capture that arrives through a pipe. */
enum yk_feed {
    YK_FEED_FLOWING, /* also for a file, and for the network */
    YK_FEED_WAITING, /* the pipe is empty */
    YK_FEED_STALLED  /* it has been empty for a while */
};

struct yk_snoop {
    const struct yk_options *options;
    struct yk_access access; /* network and keys */
    struct yk_observer *observer;
    struct yk_history *history;
    struct yk_timestamp history_at; /* relates the times of its entries to the wall clock */
    struct yk_reception reception;
    struct yk_open_output outputs[YK_OUTPUTS_MAX];
    size_t output_count;
    struct yk_timestamp passed; /* time of the last yk_snoop_pass, for `flush` */
    bool started;               /* the source was opened successfully */
    yk_time minute;             /* when the minute began in which refused ones are counted */
    uint64_t refused;           /* in that minute; 0 when a capture is read */
    uint64_t
        surplus; /* number of the present datagram among those that are too many; 0: it is not */
    uint64_t drops_printed, discarded_reported; /* the counts in the last notices */
    yk_time notices_due;
    uint32_t reported; /* bits of the causes that were printed and still exist (diagnosis.h) */
    yk_time diagnosed_at;
    enum yk_feed feed;
    unsigned restarts;     /* calls of yk_snoop_restart */
    bool ended;            /* the capture was read to its end */
    bool over;             /* an output has failed: the snooper has to end */
    struct yk_refusal why; /* the reason for `over` */
};

/* True when the next yk_snoop_pass makes a diagnosis, so that `filtered` has to be current. */
bool yk_snoop_diagnosis_is_due(const struct yk_snoop *snoop, yk_time now);

/* Reads the network and the keys, creates the observer and opens the wanted ones of `count`
 * outputs. Returns false and fills `why` on an error. The caller calls yk_snoop_close in both
 * cases. */
bool yk_snoop_open(struct yk_snoop *snoop, const struct yk_options *options,
                   const struct yk_output *const *outputs, size_t count, struct yk_timestamp start,
                   struct yk_refusal *why);
/* Closes the outputs and frees everything. Returns the first exit status of an output that is
 * not 0. */
enum yk_exit yk_snoop_close(struct yk_snoop *snoop, struct yk_timestamp at);

/* Handles a received datagram. */
void yk_snoop_receive(struct yk_snoop *snoop, const struct yk_datagram *datagram,
                      struct yk_timestamp at);
/* Returns the history, brought up to `at`, so that the source can add a mark with that time. */
struct yk_history *yk_snoop_history(struct yk_snoop *snoop, struct yk_timestamp at);
/* Forgets all sequence numbers, because the following frames do not continue the earlier ones. */
void yk_snoop_restart(struct yk_snoop *snoop);
/* Handles the passing of time up to `at`: reports what was due, each with the time at which it
 * was due, and flushes the outputs. To be called after each batch and at yk_snoop_deadline. */
void yk_snoop_pass(struct yk_snoop *snoop, struct yk_timestamp at);
yk_time yk_snoop_deadline(const struct yk_snoop *snoop);

/* The `flush` of an output that has nothing else to do: flushes standard output. */
bool yk_snoop_flush_output(void *self, const struct yk_snoop *snoop, struct yk_refusal *why);

/* Writes the totals for the last line to `out` (YK_REFUSAL_MAX bytes): "812 frames: 800
 * accepted, 12 dropped (3 auth, 9 dup)", and what was lost. */
void yk_snoop_sum(const struct yk_snoop *snoop, char *out);
