/* diagnosis.h - finds out what is wrong on this host and its site, why, and what to do.
 * Log, status, tools, page and metrics all use it. No I/O, no clock; each call starts
 * from the present facts. */
#pragma once

#include "base/interface.h"
#include "core/site/site.h"
#include "media/stream.h"

enum yk_cause {
    YK_CAUSE_NONE,
#define YK_CAUSE(NAME, slug, ended) YK_CAUSE_##NAME,
#include "diagnosis/causes.def"
#undef YK_CAUSE
    YK_CAUSE_END
};

/* What an agent knows of the IGMP queries on the interface where streams arrive. */
struct yk_querier_seen {
    bool known;         /* an agent on this host reported the rest */
    char interface[64]; /* where streams arrive */
    char unheard[128];  /* why it cannot receive queries; "": it can */
    yk_time listened;
    bool received;
    char address[16]; /* sender of the last query */
    int version;      /* IGMP version of the last query */
    yk_time age;
};
/* A host that received no query for this long forgets the querier (RFC 3376, 8.5), and a switch
 * forgets which ports want a stream. */
#define YK_QUERIER_GONE (260 * YK_SECOND)
/* For how long no query was received. 0 when that is not known, or when it is too
 * short to mean anything. */
yk_time yk_querier_silent(const struct yk_querier_seen *seen);

/* The facts. Everything is borrowed for the call. A program that runs no node leaves the node's
 * members zero, and texts that do not apply "". */
struct yk_evidence {
    const struct yk_site *site;
    const char *key; /* fingerprint of this host's key; "" in open mode */
    yk_time now;
    bool is_settled; /* this program has received for long enough to know every live node */
    int64_t wall_ns, built_ns;
    const char *interface;       /* of the control group, for messages */
    const char *network_problem; /* why the group is not joined or has no carrier; "" */
    bool is_loopback;            /* the group is joined on loopback, although no option said so */
    const char *send_failure;    /* why the last frame could not be sent; "": it was sent */
    int receive_error; /* errno of the last read from the control group; 0: it succeeded */
    struct yk_address
        blocked;              /* the group, if this host's firewall drops it; port 0: it does not */
    const char *save_failure; /* why the last save failed; "": it succeeded */
    const char *state_file;
    yk_time saving_for; /* how long the save in progress has taken; 0: there is none */
    const char *status_problem, *telemetry_problem; /* why these cannot be used; NULL: they can */
    int threadless;    /* errno: why saves run without a thread; 0: they have one */
    uint64_t filtered; /* packets that the kernel's reverse path filter dropped recently */
    /* datagrams that the kernel dropped because the receive buffer was full */
    uint64_t kernel_drops;
    int receive_buffer; /* its size in bytes */
    /* errno: why the stream process runs without a fence (base/fence.h); 0: it has one,
     * or there is no process */
    int unfenced;
    struct yk_interface_move move;
    const struct yk_querier_seen *querier; /* NULL: not known */
    const struct yk_stream_seen *stream;   /* that this host shows; NULL: not known */

    /* only for a node */
    const struct yk_id *id; /* NULL: this program runs no node */
    struct yk_slice media;  /* the media that it announces; size 0: none */
    bool is_mute;           /* no sequence number is left, so it cannot send */
    bool is_ahead;          /* its sequence numbers are over an hour ahead of the clocks */
    uint64_t seq_bound;     /* up to which they are saved */
    /* set when its clock is far from the others' clocks; otherwise NULL */
    const struct yk_clocks *clocks;
    /* the address of another node with the same id; NULL: there is none */
    const struct yk_address *conflict;
};

#define YK_FINDING_MAX 512 /* bytes of a text */
struct yk_finding {
    enum yk_cause cause;
    struct yk_id node;         /* the peer that has the problem; "none": this host */
    char text[YK_FINDING_MAX]; /* thing, cause and remedy; not escaped yet */
};

#define YK_FINDINGS_MAX 32
struct yk_findings {
    size_t count;
    bool is_heard; /* at least one node is live */
    struct yk_finding list[YK_FINDINGS_MAX];
};

/* Fills the list. What should be repaired first comes first. */
void yk_diagnose(struct yk_findings *findings, const struct yk_evidence *evidence);

/* Reports each cause that began or ended since the last call. `text` is the finding's text, or the
 * ending from causes.def. `reported` keeps what was reported; it must be 0 before the first call.
 * If several findings have the same cause, only the first is reported. The causes for receiving no
 * node end only when a node is received, not when another such cause replaces them. */
void yk_findings_follow(uint32_t *reported, const struct yk_findings *findings, void *owner,
                        void (*report_change)(void *owner, enum yk_cause cause, bool has_begun,
                                              const char *text));

/* The name of a cause, like "clock-apart", and the cause of a name; YK_CAUSE_NONE when
 * the name is not known. */
const char *yk_cause_name(enum yk_cause cause);
enum yk_cause yk_cause_parse(const char *name);
/* True for causes on this host that cut it off from all other nodes, in either direction. */
bool yk_cause_isolates_host(enum yk_cause cause);
/* True for causes that can prevent this host from receiving some or all nodes. */
bool yk_cause_explains_silence(enum yk_cause cause);

/* Describes what spoils a stream that arrives. False, with an empty text, when nothing does. */
bool yk_stream_problem(char out[YK_FINDING_MAX], const struct yk_stream_seen *stream);

/* Writes a sentence like "this host's clock is 2 h ahead of the clocks of the 3
 * nodes heard last; set it". */
void yk_clocks_text(char out[YK_FINDING_MAX], const struct yk_clocks *clocks);
