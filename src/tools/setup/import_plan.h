/* import_plan.h - turns the checked rows of a spreadsheet into changes of files and services. */
#pragma once

#include "cli/context.h"
#include "setup/import_check.h"
#include "setup/node_file.h"

/* What the import does for one row. */
struct yk_import_change {
    struct yk_setup_node_file file; /* zeroed unless the node is on this host */
    bool changes_name, changes_address, changes_channel, changes_mode, changes_walls,
        changes_preview;
    bool changes_device; /* the node gets another appliance, or one that its agent would refuse */
    bool was_edited, was_renamed; /* by an import that did not finish */
    /* A node in the folder can lack its state after an interrupted import. */
    bool needs_state;
    struct yk_pairing pairing; /* for that state, or else as saved */
    bool needs_start;          /* its agent is not running, or not with this configuration */
    bool is_started;           /* the plan starts or restarts it */
};

struct yk_import {
    const struct yk_options *options;
    struct yk_setup_roster roster;
    struct yk_inventory inventory;
    struct yk_context *context;
    json_t *site; /* members that each new node file needs */
    /* One of each for every row. */
    struct yk_import_item *items;
    struct yk_import_change *changes;
    struct yk_plan plan;
};

/* Prepares the node files, and records in the roster why one cannot be used. */
void yk_import_draft(struct yk_import *import);
/* Fills the plan. To be called only if the roster has no errors. */
bool yk_import_plan(struct yk_import *import, struct yk_refusal *why);

/* True when an existing node changes, now or by an import that did not finish. */
bool yk_import_updates(const struct yk_import_change *change);
