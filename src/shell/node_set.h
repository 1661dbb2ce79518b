/* node_set.h - the node files of a folder: loads them, checks them against each other, and
 * remembers why a file was refused. A refused file never affects the others. */
#pragma once

#include "config/folder.h"
#include "shell/node_checks.h"

enum yk_node_file_phase {
    YK_NODE_FILE_REFUSED, /* `why` has the reason */
    YK_NODE_FILE_LOADED,  /* valid by itself, but not compared with the others yet */
    YK_NODE_FILE_ACCEPTED,
    YK_NODE_FILE_RUNNING /* set by the agent */
};

struct yk_node_file {
    struct yk_node_file *next;
    char *path;
    struct yk_id id; /* node.id; from the file's name if that is unknown or belongs to another */
    enum yk_node_file_phase phase;
    struct yk_refusal why;
    bool is_reported;         /* `why` has been logged; cleared when it changes */
    struct yk_config *config; /* NULL while refused */
    int lease;                /* -1: not held */
    struct yk_durable state;
    yk_time state_age;
};

struct yk_node_set {
    const char *folder; /* borrowed */
    int lock;           /* -1: only checking, so neither the lock nor leases are taken */
    struct yk_node_file *files;
    struct yk_shared_config shared;
};

/* With `will_run`, locks the folder against a second process. After a success, call
 * yk_node_set_close. */
bool yk_node_set_open(struct yk_node_set *set, const char *folder, bool will_run,
                      struct yk_refusal *why);
void yk_node_set_close(struct yk_node_set *set);

/* Lists the folder and loads every file that is not running. `warn` is told about ignored files.
 * Fails only if the folder cannot be listed or has no node files. */
bool yk_node_set_load(struct yk_node_set *set, void (*warn)(const char *line),
                      struct yk_refusal *why);
/* Loads the files that were refused for a cause that may pass. False when there are none. */
bool yk_node_set_load_waiting(struct yk_node_set *set);
/* Adopts the network and key files that most loaded files name, and returns one of those files'
 * configurations; NULL when no file is loaded. */
const struct yk_config *yk_node_set_choose_shared(struct yk_node_set *set);
/* False if the agent cannot run this many nodes. For a locked folder, it raises the limit of open
 * files as far as that is needed and allowed. */
bool yk_node_set_check_room(const struct yk_node_set *set, size_t nodes, struct yk_refusal *why);
/* Accepts or refuses each loaded file. An accepted one has its state, and its lease if the folder
 * is locked. */
void yk_node_set_accept(struct yk_node_set *set, const struct yk_auth *auth);

void yk_node_file_refuse(struct yk_node_file *file, const struct yk_refusal *why);
/* The first file in this phase, from `file` on; NULL when there is none. */
struct yk_node_file *yk_node_file_find(struct yk_node_file *file, enum yk_node_file_phase phase);
