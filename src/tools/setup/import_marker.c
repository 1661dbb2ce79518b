#include "setup/import_marker.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "command/print.h"
#include "config/config.h"

static const char *const suffixes[YK_MARKER_END] = {[YK_MARKER_NEW] = ".importing",
                                                    [YK_MARKER_EDITED] = ".edit.importing",
                                                    [YK_MARKER_RENAMED] = ".name.importing"};

static const char *beside_state(char path[YK_PATH_MAX], const char *id, const char *suffix)
{
    snprintf(path, YK_PATH_MAX, YK_STATE_DIRECTORY "/%s.json%s", id, suffix);
    return path;
}

void yk_import_marker_plan(struct yk_plan *plan, const char *id, enum yk_import_marker marker)
{
    char path[YK_PATH_MAX];

    if (!yk_file_is_there(beside_state(path, id, suffixes[marker]))) {
        /* With content, so that a full disk stops the import before it restarts the agent. */
        yk_plan_add(plan, YK_STEP_FILE, "unfinished import\n", "%s", path);
    }
}

void yk_import_marker_plan_removal(struct yk_plan *plan, const char *id)
{
    char path[YK_PATH_MAX];

    for (enum yk_import_marker marker = 0; marker < YK_MARKER_END; marker++) {
        if (yk_file_is_there(beside_state(path, id, suffixes[marker]))) {
            yk_plan_add(plan, YK_STEP_DELETE, "", "%s", path);
        }
    }
}

void yk_import_marker_remove(const char *id, enum yk_import_marker marker)
{
    char path[YK_PATH_MAX];

    if (yk_file_is_there(beside_state(path, id, suffixes[marker])) && unlink(path) != 0) {
        yk_print_error("warning: %s: cannot remove: %s; remove it manually", path, strerror(errno));
    }
}

bool yk_import_marker_is_set(const char *id, enum yk_import_marker marker)
{
    char path[YK_PATH_MAX];

    return yk_file_is_there(beside_state(path, id, suffixes[marker]));
}

/* An agent creates the lock file once it has found a valid state, and never removes it. */
bool yk_import_marker_is_valid(const char *id)
{
    char path[YK_PATH_MAX];

    return yk_import_marker_is_set(id, YK_MARKER_NEW) &&
           !yk_file_is_there(beside_state(path, id, ".lock"));
}
