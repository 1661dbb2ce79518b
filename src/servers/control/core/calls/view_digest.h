/* view_digest.h - condenses a view, so that a change is noticed without keeping a copy. */
#pragma once

#include <jansson.h>

struct yk_view_digest {
    json_int_t facts;  /* of everything except the clocks; `diagnosis` has those of `why` */
    json_int_t clocks; /* of what changes with time alone: `left_ms`, and `why` with its ages */
};

struct yk_view_digest yk_view_digest(json_t *view);
