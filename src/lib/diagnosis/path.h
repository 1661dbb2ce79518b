/* path.h - checks the path of a pairing, from the consumer's node to the picture, until the first
 * check that fails. No I/O, no clock: the caller collects the facts. */
#pragma once

#include "diagnosis/diagnosis.h"
#include "diagnosis/notes.h"
#include "diagnosis/trouble.h"

#define YK_PATH_CHECKS_MAX (26 + 2 * YK_NOTES_MAX) /* the notes of a screen and of its source */
#define YK_CHECK_NEXT_MAX 512                      /* bytes of a command to run next */
enum yk_verdict {
    YK_CHECK_OK = 1,
    YK_CHECK_BROKEN,   /* the check failed; only "hears" and a desk's keyboard need not be last */
    YK_CHECK_UNCHECKED /* the answer cannot be found on this host, or is a warning */
};

struct yk_check {
    const char *name; /* "heard", "key", ... */
    enum yk_verdict verdict;
    char text[YK_TROUBLE_MAX];    /* not escaped */
    char next[YK_CHECK_NEXT_MAX]; /* the command or the step that helps; "": none */
};

/* Whether the stream arrives at the consumer's host. */
enum yk_arrival {
    YK_ARRIVAL_ELSEWHERE = 1, /* the consumer's agent is not on this host */
    YK_ARRIVAL_UNKNOWN,       /* `arrival_why` says why */
    YK_ARRIVAL_NONE,
    YK_ARRIVAL_SOME
};

struct yk_path_facts {
    const struct yk_site *site;
    struct yk_id consumer;
    /* the consumer's record, for an agent whose own node it is; NULL: it is one of the site's */
    const struct yk_peer *self;
    struct yk_version newest;       /* the highest version known for the consumer */
    struct yk_pairing waiting;      /* see yk_observer_waiting */
    const struct yk_findings *host; /* findings about this host */
    const struct yk_check *ping;    /* whether the node hears this host; NULL: it was not asked */
    const char *key;                /* fingerprint of the site's key; "" in open mode */
    const char *network;            /* the network that is used, for messages */
    const char *options;            /* options that a yoke command needs here, each after a blank */
    yk_time now;
    bool is_here; /* the consumer's agent runs on this host */
    /* until the next retry with its driver; negative: not known, or none is due */
    int64_t retry_ms;
    enum yk_arrival arrival;
    struct yk_querier_seen querier;
    struct yk_stream_seen stream; /* what the consumer's agent knows of it */
    unsigned arrived;             /* datagrams that arrived */
    unsigned unread;         /* datagrams lost meanwhile because the player did not read them */
    yk_time arrival_time;    /* how long datagrams were counted */
    const char *arrival_why; /* why it is not known whether the stream arrives */
};

struct yk_path_checks {
    struct yk_node_verdict verdict;
    bool is_of_source, is_usb;
    struct yk_id playing;      /* see struct yk_condition */
    struct yk_pairing waiting; /* as in the facts */
    yk_faults warnings;        /* of the node itself; they fail no check */
    bool is_host_at_fault;     /* the broken check is a finding about this host */
    bool is_wall_incomplete;   /* also only a warning */
    const char *warned;        /* the name of a check that found a problem but passed; NULL: none */
    size_t count;
    struct yk_check checks[YK_PATH_CHECKS_MAX];
};

/* Does the checks in order. True when none failed. */
bool yk_path_check(struct yk_path_checks *checks, const struct yk_path_facts *facts);
#define YK_NOTICE_MAX (YK_NAME_BYTES_MAX + 128)
/* Writes what a screen without a picture shows: one line with the source's name, and at most the
 * fault's detail in small type. The public reads it, so it has no addresses, paths or remedies. */
void yk_path_notice(char out[YK_NOTICE_MAX], const struct yk_path_checks *checks,
                    const char *source);
/* The name of a verdict: "ok", "broken", "unchecked". */
const char *yk_verdict_name(enum yk_verdict verdict);
