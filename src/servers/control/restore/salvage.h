/* salvage.h - keeps the records of a database that is said to be damaged, if they are intact. */
#pragma once

#include "control/restore/staging.h"

enum yk_salvage {
    YK_SALVAGE_KEPT,   /* YK_RESTORE_STAGED has the records, unless the whole file is intact */
    YK_SALVAGE_LOST,   /* they are damaged, so the site needs a restore */
    YK_SALVAGE_FAILED, /* see `why` */
};

/* Verifies YK_RESTORE_DATABASE. While the server runs, this is only a trial, because it may still
 * save an edit. Once it has stopped, the repair is recorded for the alert. */
enum yk_salvage yk_salvage(const struct yk_restore_order *order, struct yk_refusal *why);
