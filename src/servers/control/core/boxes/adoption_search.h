/* adoption_search.h - decides which box has a code, and explains why none is adopted. */
#pragma once

#include "control/core/boxes/adoption_order.h"

struct yk_adoption_failure {
    const char *reason; /* as in the API */
    char text[YK_REFUSAL_MAX];
};

struct yk_found_box {
    char id[YK_BOX_ID_SIZE];
    char address[INET_ADDRSTRLEN];
    bool has_code; /* false: it is the order's unfinished box, and may have dropped the code */
};

/* Makes the job that tries the order's code. */
void yk_adoption_search_begin(struct yk_box_job *job, const struct yk_control *control,
                              const struct yk_adoption_order *order);
/* Fills `box`, or `failure` and returns false. */
bool yk_adoption_search_end(struct yk_found_box *box, const struct yk_control *control,
                            const struct yk_adoption_order *order, const struct yk_box_job *job,
                            const struct yk_box_results *results,
                            struct yk_adoption_failure *failure);
/* Explains a result that is not YK_BOX_DONE. `box` names the peer. */
void yk_adoption_explain(struct yk_adoption_failure *failure, const char *box,
                         const struct yk_box_result *result);
