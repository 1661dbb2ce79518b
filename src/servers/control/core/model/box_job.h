/* box_job.h - what the core and the server's network side tell each other about boxes. */
#pragma once

#include "box/link/link.h"
#include "control/core/model/piece.h"

#define YK_WAITING_BOXES_MAX 64
#define YK_BOX_JOB_PEERS_MAX (YK_WAITING_BOXES_MAX + 1) /* and an unfinished adoption's box */

/* The boxes that announce themselves, sorted and without duplicates. */
struct yk_box_discovery {
    const char *problem; /* why discovery does not work; NULL: it works */
    size_t count;
    struct yk_waiting_box {
        char id[YK_BOX_ID_SIZE];
        char address[INET_ADDRSTRLEN];
    } boxes[YK_WAITING_BOXES_MAX];
};

/* One request, to be sent to all addresses at once. */
struct yk_box_job {
    uint64_t number;               /* comes back with the results; 0: the job of an adoption */
    struct yk_piece *piece;        /* the payload; NULL: none */
    struct yk_box_request request; /* without token, key and time, which the sender adds */
    struct yk_box_code code;       /* to prove; "": the key of `request.box` */
    struct yk_box_key secret;      /* from which box keys are derived; "" for hello */
    struct yk_box_key old_secret;  /* to try first, for a box that is not yet locked; "": none */
    size_t count;
    char addresses[YK_BOX_JOB_PEERS_MAX][INET_ADDRSTRLEN];
};

struct yk_box_results {
    uint64_t number;
    char problem[YK_REFUSAL_MAX];   /* why nothing was sent; "": `peers` is filled */
    struct yk_box_key fresh_secret; /* random, for a site that has none yet */
    struct yk_box_result {
        enum yk_box_outcome outcome;
        struct yk_box_reply reply;
    } peers[YK_BOX_JOB_PEERS_MAX]; /* in the order of the job's addresses */
};
