/* page_law.h - the law "an-open-page-equals-a-fresh-one": a first state plus the events after it
 * equals a fresh GET /state, within a second. */
#pragma once

#include "unit/control_rig.h"

/* Adds the accounts and records that only pages need. */
void page_law_begin(uint64_t seed);
/* Sometimes opens a page, edits a record, or checks a page and closes it. */
void page_law_act(void);
/* Checks and closes all pages. To be called before control is killed. */
void page_law_end(void);
