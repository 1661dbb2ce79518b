/* continued.h - warns when the old first box of a continued site is back (boxes.h has the record). */
#pragma once

#include "control/core/model/state.h"

#define YK_NOTE_OLD_BOX "old-box"

/* To be called in each step. */
void yk_continued_review(struct yk_control *control);
