/* status_folder.h - what status and telemetry add when the process runs a folder of nodes. */
#pragma once

#include <jansson.h>

#include "core/site/peers.h"
#include "diagnosis/diagnosis.h"

struct yk_status_folder {
    const char *path;
    /* The other nodes of the process as they see themselves, sorted by id. */
    struct yk_peer *others;
    size_t other_count;
    json_t *members, *findings; /* arrays, as described in monitor/status.h */
    unsigned refused;           /* node files that are not running */
    /* Over all nodes. */
    bool has_save_failure, has_id_conflict, has_clock_ahead;
    uint64_t least_seq_left;
};

/* True for a problem of one node; the others concern every node of the process. */
bool yk_cause_is_of_node(enum yk_cause cause);

/* Replaces the contents, with room for `nodes` others. False without memory. `folder` is zeroed
 * before its first use. */
bool yk_status_folder_reset(struct yk_status_folder *folder, const char *path, size_t nodes);
void yk_status_folder_free(struct yk_status_folder *folder);
void yk_status_folder_add_finding(struct yk_status_folder *folder, const struct yk_id *member,
                                  enum yk_cause cause, const char *text);
/* Call when `others` is filled. */
void yk_status_folder_sort(struct yk_status_folder *folder);

bool yk_status_folder_has_other(const struct yk_status_folder *folder, const struct yk_id *id);
/* Adds the folder's part to the status of one of its nodes. */
void yk_status_folder_extend(const struct yk_status_folder *folder, json_t *status);
