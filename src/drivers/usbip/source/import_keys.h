/* import_keys.h - ends the imports that a former key or transport has admitted.
 *
 * An encrypted link keeps its session keys. So when the source drops a site key, it doubts each
 * import, and ends it after YK_USBIP_PROOF_TIME unless a port with a remaining key explains it. The
 * port's last announcement counts even if it is offline, because its host may only be busy.
 *
 * Imports can also outlast the agent, so the journal has their keys and transport. A start with
 * another signing key or transport ends them at once. */
#pragma once

#include "drivers/usbip/source/survey.h"

/* Sets each import's `trust`, and ends those that have lost it. */
void yk_usbip_check_keys(struct yk_usbip_survey *survey);
