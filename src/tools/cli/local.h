/* local.h - reads what the agents of this host know from their status sockets. */
#pragma once

#include <stdio.h>

#include "base/process.h"
#include "cli/context.h"
#include "config/folder.h"
#include "diagnosis/diagnosis.h"

#define YK_LOCAL_AGENTS_MAX 64         /* the most status sockets that are asked */
#define YK_LOCAL_ANSWER_MS 1000        /* the longest wait for one answer; usual are 1 or 2 */
#define YK_LOCAL_PAUSE (10 * YK_MS)    /* wait before a busy agent is asked again */
#define YK_LOCAL_BUDGET (1500 * YK_MS) /* time for all agents; after that no other is asked */
#define YK_LOCAL_VERSION_MAX 64        /* bytes of a version's text, with its end */
#define YK_LOCAL_FINDINGS_MAX 64       /* the most findings that are kept, of all agents together */
#define YK_LOCAL_NODES_MAX (YK_LOCAL_AGENTS_MAX + YK_FOLDER_NODES_MAX)

/* One agent process of this host. */
struct yk_local_process {
    char name[128];                     /* its node's id, or its folder */
    char version[YK_LOCAL_VERSION_MAX]; /* the yoke version that it runs; "": unknown */
    char commit[YK_LOCAL_VERSION_MAX];
    struct yk_id node; /* its only node, or in a folder the one on the command line */
    char last_line[YK_PROCESS_QUOTE_MAX]; /* of that node's program, while it fails */
};

/* One node that runs on this host. */
struct yk_local_agent {
    struct yk_id id;
    const struct yk_local_process *process;
    struct yk_querier_seen querier;
    struct yk_stream_seen stream;
    int64_t retry_ms; /* time until it asks its driver again; negative: no retry is due */
    uid_t user;       /* as whom its player runs; YK_ANY_USER: unknown */
};

/* A problem that an agent reports. */
struct yk_local_finding {
    struct yk_id agent;
    const struct yk_local_process *folder; /* not NULL: it concerns all nodes of this process */
    struct yk_finding finding; /* its cause is YK_CAUSE_NONE: the name is unknown here */
};

/* Has pointers into itself, so it must not be copied. */
struct yk_local {
    unsigned agents; /* nodes that use our group and our key */
    unsigned process_count;
    struct yk_local_process processes[YK_LOCAL_AGENTS_MAX];
    yk_time up_longest; /* how long the oldest of them has run, nanoseconds */
    size_t finding_count;
    unsigned findings_left_out; /* of a folder's nodes; never of the node on the command line */
    struct yk_local_finding findings[YK_LOCAL_FINDINGS_MAX];
    struct yk_local_agent list[YK_LOCAL_NODES_MAX]; /* last: only the used part is written */
};

/* Asks the agents of this host. Those in one network that use our group, port and key fill
 * `local` and the context's observer. When no interface was given, the context takes theirs. */
void yk_local_learn(struct yk_local *local, struct yk_context *context);
/* Returns what an agent of this host knows of its stream; NULL for another node. */
const struct yk_stream_seen *yk_local_stream_of(const struct yk_local *local,
                                                const struct yk_id *node);
/* Returns the last line of the failing program of a node on this host; "": there is none. */
const char *yk_local_last_line_of(const struct yk_local *local, const struct yk_id *node);
/* Prints one line with the yoke versions that the agents run. */
void yk_local_print_versions(const struct yk_local *local, FILE *out);
/* Asks the agents again if the tool has listened and received nothing: they may know why by now. */
void yk_local_learn_after_silence(struct yk_local *local, struct yk_context *context);
/* Prints what cuts this host off from the site, as its agents or the tool itself see it. Call it
 * before any statement about other nodes. Only the first call that finds a cause prints. */
void yk_local_print_isolation(const struct yk_local *local, struct yk_context *context);
/* Prints the findings on standard error, except for what the tool has already printed: a missing
 * site key, and the cause of this host's isolation. */
void yk_local_print_findings(const struct yk_local *local, const struct yk_context *context);
/* Prints all that the verdicts on the nodes leave out: those findings or the tool's own, and the
 * unknown nodes whose frames are dropped. Returns the number of such nodes. */
size_t yk_local_print_beyond_nodes(const struct yk_local *local, struct yk_context *context);
/* Fills `findings` with those of one agent. */
void yk_local_findings_of(const struct yk_local *local, const struct yk_id *agent,
                          struct yk_findings *findings);
