/* conformance.h - checks received frames against the rules of the protocol (conformance.def). No
 * I/O and no clock. Each frame goes to the observer first.
 *
 * A listener cannot prove that something was not sent: it may have started late or lost frames.
 * So a rule on something missing waits for proof (a gap between announcements counts only when
 * no sequence number is missing), or its text says that it is an assumption. Rules on a sender's
 * conduct are checked only for frames with a valid signature, as others do not prove who sent
 * them. */
#pragma once

#include "core/site/observer.h"

#define YK_RULE(id, word, section, sentence) YK_RULE_##id,
enum yk_rule {
    YK_RULE_NONE,
#include "snooper/conformance/conformance.def"
    YK_RULE_END
};
#undef YK_RULE

struct yk_rule_text {
    const char *word; /* the rule's id, for programs */
    const char *section;
    const char *sentence;
};
/* Returns the texts of a rule, from YK_RULE_NONE + 1 to YK_RULE_END - 1. */
const struct yk_rule_text *yk_rule_text(enum yk_rule rule);
/* True for a rule that is reported as a note: it is not counted as a violation. */
bool yk_rule_is_note(enum yk_rule rule);

/* The most violations of one call; one datagram cannot break more rules. */
#define YK_VIOLATIONS_MAX 8
#define YK_VIOLATION_DETAIL_MAX 320
#define YK_ACKS_WAITING_MAX 64
/* How long an intent may arrive after its acknowledgment. */
#define YK_ACK_TIMEOUT (2 * YK_SECOND)

struct yk_violation {
    enum yk_rule rule;
    bool verified;          /* the signature proves `id` */
    struct yk_id id;        /* the frame's origin; empty: unreadable */
    struct yk_address from; /* the datagram's sender */
    /* What was received; only ids, names of the protocol and numbers. */
    char detail[YK_VIOLATION_DETAIL_MAX];
};

/* An acknowledgment whose intent was not received yet. */
struct yk_unasked {
    struct yk_id consumer;
    struct yk_version version;
    struct yk_address from;
    yk_time due;
};

struct yk_conformance {
    struct yk_table senders;
    struct yk_table authors;    /* the most recently heard version authors */
    const struct yk_auth *auth; /* the site's keys, borrowed */
    bool is_of_capture;         /* set by the owner; a capture may be merged from several hosts */
    yk_time started;
    struct yk_unasked unasked[YK_ACKS_WAITING_MAX]; /* sorted by `due` */
    size_t unasked_count;
    struct yk_violation violations[YK_VIOLATIONS_MAX]; /* the violations of the last call */
    size_t count;
    uint64_t totals[YK_RULE_END]; /* reports of each rule; [YK_RULE_NONE]: all but the notes */
    uint64_t notes;
    /* Senders and acknowledgments forgotten because the tables were full. */
    uint64_t discarded;
};

size_t yk_conformance_memory(uint32_t tracked);
/* `memory` has yk_conformance_memory bytes, is zeroed and aligned for max_align_t, and must stay
 * valid as long as `check`. */
void yk_conformance_init(struct yk_conformance *check, void *memory, uint32_t tracked,
                         uint64_t hash_seed, const struct yk_auth *auth, yk_time now);

/* Forgets the senders: the following frames do not continue the earlier ones. */
void yk_conformance_restart(struct yk_conformance *check, yk_time now);

/* Checks the frame that `observer` has just received and replaces the list of violations. */
void yk_conformance_receive(struct yk_conformance *check, const struct yk_observer *observer,
                            const struct yk_received_frame *received);
/* Checks what was due at `now` and replaces the list of violations. To be called until the
 * deadline is after `now`. */
void yk_conformance_tick(struct yk_conformance *check, const struct yk_observer *observer,
                         yk_time now);
yk_time yk_conformance_deadline(const struct yk_conformance *check);
