/* held_frame.h - decides when to hide the frame that a player holds until its next picture. */
#pragma once

#include "core/node/node.h"
#include "drivers/driver.h"

struct yk_held_frame {
    bool is_of_last_computer;    /* which no longer has the desk's keyboard */
    bool is_withdrawn;           /* it is private, and the screen has left its source */
    struct yk_version shown;     /* of the last pairing that had a picture */
    struct yk_id private_source; /* whose frame the player may hold; size 0: none */
};

/* Call this after each change of the node. */
void yk_held_frame_follow(struct yk_held_frame *frame, const struct yk_node_view *view,
                          bool is_desk, enum yk_fallback_use use);
