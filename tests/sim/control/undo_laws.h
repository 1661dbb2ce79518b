/* undo_laws.h - holds undo to its rule (docs/reference/switching.md#undo), by a list of who has set
 * which value. The list comes from the answers, and is compared with the nodes' disks. */
#pragma once

#include "unit/control_rig.h"

#define UNDO_SCREENS 4       /* the first nodes */
#define UNDO_OFFLINE "patio" /* the only one that may be off */

enum undo_aspect { UNDO_SOURCE, UNDO_VOLUME, UNDO_ASPECTS };

void undo_laws_begin(void);
/* Notes the answer to a switch. */
void undo_laws_switched(const char *panel, const json_t *answer);
/* Notes a change past control. */
void undo_laws_foreign(const char *screen, enum undo_aspect aspect, const char *value);
/* Judges the answer to an undo of `request`, and notes it. Returns whether a value has changed. */
bool undo_laws_undone(const char *panel, json_int_t request, const json_t *answer);
/* When all is quiet: each screen that is on has the values of the list. */
void undo_laws_settled(void);
