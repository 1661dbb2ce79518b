/* answers.h - what the frames of the site mean for devices and switches: new nodes,
 * acknowledgments, pictures, and switches that were made past control. */
#pragma once

#include "control/core/model/state.h"

/* Handles a frame that the observer has accepted. */
void yk_answers_receive(struct yk_control *control, const struct yk_frame *frame,
                        struct yk_address from);
/* Handles what a peer has announced last. */
void yk_answers_announced(struct yk_control *control, const struct yk_peer *peer);
