/* import_retune.h - finds the screens whose channel an import changes. */
#pragma once

#include "setup/import_plan.h"

/* Prints a line for each receiver that gets a new address, or whose transmitter gets a new channel,
 * unless it is on the right channel already. */
void yk_import_report_retuning(const struct yk_import *import);
