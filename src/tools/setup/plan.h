/* plan.h - changes of this host, as a list of steps: they can be printed, or done all or none. */
#pragma once

#include "base/file.h"
#include "config/site_file.h"
#include "drivers/identity.h"

enum yk_step_kind {
    YK_STEP_SITE = 1,  /* begins `site` of the plan: its key and its file */
    YK_STEP_FILE,      /* makes the file `what` with the content `with` */
    YK_STEP_SECRET,    /* the same, but only the agent may read it */
    YK_STEP_EDIT,      /* replaces the content `before` of the file `what` by `with` */
    YK_STEP_PROTECT,   /* gives the existing file `what` the permissions of a secret */
    YK_STEP_STATE,     /* commissions the configuration `with`: makes its state file `what` */
    YK_STEP_RECORD,    /* replaces the record `before` of a node's appliance, if any, by `with` */
    YK_STEP_FOLDER,    /* makes the folder `what` */
    YK_STEP_SUBFOLDER, /* the same in YK_SITE_FOLDER, with its owner, group and mode */
    YK_STEP_LINK,      /* makes `what` a link to `with` */
    YK_STEP_RUN,       /* runs the command `what`; the command `with` undoes it, unless it is "" */
    YK_STEP_ON_UNDO,   /* does nothing; the command `what` runs when the plan is undone */
    YK_STEP_UNLINK,    /* removes `what`: a file with the content `before`, else a link to `with` */
    YK_STEP_DISCARD,   /* removes the leftover `what`, which an undo does not need */
    YK_STEP_FORGET,    /* removes the state file `what` for good, unless an agent uses it */
    YK_STEP_UNCACHE,   /* removes the cache folder `what` for good */
    YK_STEP_DELETE     /* removes the file or empty folder `what` for good */
};

struct yk_step {
    enum yk_step_kind kind;
    /* The words of a command are separated by blanks; no shell reads them. One after "; " may
     * fail. */
    char *what, *with;
    char *before;              /* the plan frees it */
    struct stat facts;         /* of YK_STEP_PROTECT: the file's owner and mode before */
    struct yk_pairing pairing; /* of YK_STEP_STATE: the node's first one */
};

struct yk_plan {
    struct yk_site_file site;
    size_t count, done;
    bool has_key;     /* the nodes that it commissions have a site key */
    bool must_finish; /* signals are ignored, because a change can no longer be undone */
    struct yk_step *steps;
};

/* Appends a step; `format` makes its `what`. The result is valid until the next call. */
__attribute__((format(printf, 4, 5))) struct yk_step *yk_plan_add(struct yk_plan *plan,
                                                                  enum yk_step_kind kind,
                                                                  const char *with,
                                                                  const char *format, ...);
/* Appends the step that makes `device` the appliance of a node. `before` is NULL for a new node. If
 * it has the same device, that has moved to another address. */
void yk_plan_add_record(struct yk_plan *plan, const char *id, const char *state_file,
                        struct yk_identity device, const struct yk_identity_record *before);
void yk_plan_free(struct yk_plan *plan);
bool yk_plan_begins_site(const struct yk_plan *plan);

/* Prints the steps as commands of a shell. */
void yk_plan_print(const struct yk_plan *plan);

/* Does the steps in order. When one fails, or somebody interrupts, returns false and `why`; the
 * caller reports that, then calls yk_plan_undo. From now on only yk_plan_may_go_on notices SIGINT, SIGTERM, SIGHUP and SIGPIPE. */
bool yk_plan_run(struct yk_plan *plan, struct yk_refusal *why);
/* False and `why` after such a signal. */
bool yk_plan_may_go_on(struct yk_refusal *why);
/* Undoes the steps that were done, last first. Prints what cannot be undone. Of those before a
 * removal for good, only YK_STEP_ON_UNDO runs. */
void yk_plan_undo(struct yk_plan *plan);
