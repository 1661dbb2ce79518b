#include "setup/import_marker.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "command/print.h"
#include "config/config.h"

#define MARKER_SUFFIX ".importing"

static const char *beside_state(char path[YK_PATH_MAX], const char *id, const char *suffix)
{
    snprintf(path, YK_PATH_MAX, YK_STATE_DIRECTORY "/%s.json%s", id, suffix);
    return path;
}

void yk_import_marker_plan(struct yk_plan *plan, const char *id)
{
    char path[YK_PATH_MAX];

    if (!yk_file_is_there(beside_state(path, id, MARKER_SUFFIX))) {
        yk_plan_add(plan, YK_STEP_FILE, "", "%s", path);
    }
}

void yk_import_marker_plan_removal(struct yk_plan *plan, const char *id)
{
    char path[YK_PATH_MAX];

    if (yk_file_is_there(beside_state(path, id, MARKER_SUFFIX))) {
        yk_plan_add(plan, YK_STEP_DELETE, "", "%s", path);
    }
}

void yk_import_marker_remove(const char *id)
{
    char path[YK_PATH_MAX];

    if (yk_file_is_there(beside_state(path, id, MARKER_SUFFIX)) && unlink(path) != 0) {
        yk_print_error("warning: %s: cannot remove: %s; remove it manually", path, strerror(errno));
    }
}

/* An agent creates the lock file once it has found a valid state, and never removes it. */
bool yk_import_marker_is_valid(const char *id)
{
    char path[YK_PATH_MAX];

    return yk_file_is_there(beside_state(path, id, MARKER_SUFFIX)) &&
           !yk_file_is_there(beside_state(path, id, ".lock"));
}
