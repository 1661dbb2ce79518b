/* switch_results.h - the lines of a switch as its answer and its row in the log show them. */
#pragma once

#include "control/core/switching/switch.h"

const char *yk_result_name(enum yk_result result);
/* Returns the new list of its decided lines, as `caller` sees them. NULL: all of it, for the log. */
json_t *yk_switch_results(const struct yk_switch *request, const struct yk_rights *caller);
/* The same for its answer, which is about acknowledgments, however far the first screens have got
 * meanwhile. */
json_t *yk_switch_answer_results(const struct yk_switch *request);
/* Notes for the log why each newly decided line may give no picture, as the answer would now. */
void yk_switch_note_warnings(struct yk_switch *request);
/* Gives a result the verdict and text of a screen's own fault, unless that is YK_FAULT_NONE. */
void yk_result_add_screen_fault(const struct yk_control *control, json_t *result,
                                const struct yk_device *screen, enum yk_fault fault);
