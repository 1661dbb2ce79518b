/* import_marker.h - an empty file that marks a new node while its import is unfinished. Only for
 * such a node may a later import create a missing state file (ADR 48). */
#pragma once

#include "setup/plan.h"

/* Adds the step that marks the node. It must come before the step that writes the node file. */
void yk_import_marker_plan(struct yk_plan *plan, const char *id);
/* Adds the step that removes the marker, if there is one. */
void yk_import_marker_plan_removal(struct yk_plan *plan, const char *id);
/* Call when the import has succeeded. */
void yk_import_marker_remove(const char *id);

/* True when the node is marked and has never run, so that it has no state to lose. */
bool yk_import_marker_is_valid(const char *id);
