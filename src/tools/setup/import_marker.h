/* import_marker.h - empty files that mark what an unfinished import still has to do for a node, so
 * that a later one can do it (ADR 48). */
#pragma once

#include "setup/plan.h"

enum yk_import_marker {
    YK_MARKER_NEW,     /* only for such a node may an import create a missing state file */
    YK_MARKER_EDITED,  /* its agent has to be restarted */
    YK_MARKER_RENAMED, /* the control server has to get its name */
    YK_MARKER_END
};

/* Adds the step that marks the node. It must come before the steps that change the node. */
void yk_import_marker_plan(struct yk_plan *plan, const char *id, enum yk_import_marker marker);
/* Adds the steps that remove all markers of the node. */
void yk_import_marker_plan_removal(struct yk_plan *plan, const char *id);
/* Call when the marked work is done. */
void yk_import_marker_remove(const char *id, enum yk_import_marker marker);
bool yk_import_marker_is_set(const char *id, enum yk_import_marker marker);

/* True when the node is marked as new and has never run, so that it has no state to lose. */
bool yk_import_marker_is_valid(const char *id);
