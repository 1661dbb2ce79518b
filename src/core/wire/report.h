/* report.h - requests to drivers and their reports, as the core and the drivers use them. */
#pragma once

#include "core/wire/fault.h"

#define YK_REPORT_DETAIL_MAX 240 /* bytes of evidence or error text that are kept of a report */

/* Why a driver has to release what it holds (docs/protocol.md#driver). */
enum yk_detach_reason {
    YK_DETACH_UNPAIR = 1, /* show nothing from now on */
    YK_DETACH_REPLACE,    /* other media follows, or else a detach for UNPAIR */
    /* the agent started with a saved pairing: release what an earlier run may have left */
    YK_DETACH_RESTART,
    YK_DETACH_STOP /* orderly shutdown */
};

/* What a driver sees at present. */
enum yk_report {
    YK_REPORT_IDLE = 1, /* nothing of ours is held: the release is confirmed */
    YK_REPORT_PENDING,  /* not attached yet, lost without an error, or not certain */
    YK_REPORT_ACTIVE,   /* the attachment is confirmed; the detail is the evidence */
    YK_REPORT_ERROR     /* it failed; the detail says why */
};
