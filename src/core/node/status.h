/* status.h - a node's state and texts, as its announcement contains them. */
#pragma once

#include "core/wire/protocol.h"
#include "core/wire/report.h"

/* Enough for a sentence with a node id and a driver's text. */
#define YK_ERR_TEXT_MAX (YK_REPORT_DETAIL_MAX + 2 * YK_ID_MAX)

struct yk_status_text {
    enum yk_state state;
    yk_faults faults;
    size_t err_size; /* 0: null. In state `error` what failed, in `pending` what it waits for */
    size_t evidence_size; /* 0: none; only in state `active` */
    uint8_t err[YK_ERR_TEXT_MAX];
    uint8_t evidence[YK_REPORT_DETAIL_MAX];
};
