/* adoption_order.h - reads and checks the body of POST /boxes, before any box is contacted. */
#pragma once

#include "control/core/access/call.h"
#include "control/core/model/boxes.h"

/* "" stands for a member that was not given. */
struct yk_adoption_order {
    struct yk_box_code code;
    char name[YK_NAME_BYTES_MAX + 1]; /* by default that of `replaces` */
    char address[INET_ADDRSTRLEN];
    char room[YK_NAME_BYTES_MAX + 1];
    struct yk_id replaces;
    char unfinished[YK_BOX_ID_SIZE]; /* the box of an earlier attempt with this code */
};

/* False: the call was refused. */
bool yk_adoption_order_read(struct yk_adoption_order *order, struct yk_call *call);
