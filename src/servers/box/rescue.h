/* rescue.h - a new code in the first box's yoke.txt, which signs in its owner once. For root. */
#pragma once

#include "box/state.h"

/* Saves that code as `state->rescue`, unless the box has used it before. */
bool yk_box_rescue_load(struct yk_box_state *state, struct yk_refusal *why);
bool yk_box_rescue_is_proof(const struct yk_box_state *state, const struct yk_box_request *request);
/* Ends the rescue code for good, and saves the state. */
bool yk_box_rescue_end(struct yk_box_state *state, struct yk_refusal *why);
/* Keeps the adoption code, which the TV has shown, from ever becoming a rescue code. */
bool yk_box_rescue_exclude(const struct yk_box_state *state, struct yk_refusal *why);
