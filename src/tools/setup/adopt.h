/* adopt.h - records what a receiver shows already as its pairing, so that no TV changes.
 *
 * A receiver on the channel of no known transmitter stays without any pairing. Its driver then
 * sends nothing to the device, whereas an explicit unpairing would park it. */
#pragma once

#include "cli/context.h"
#include "core/wire/adopted.h"
#include "setup/inventory.h"

/* Makes the first pairing of a new screen. Its version is above any that the site remembers for
 * that ID, so that an old intent cannot replace it. */
bool yk_adopt_pairing(struct yk_pairing *pairing, const struct yk_context *context,
                      const struct yk_id *screen, const struct yk_id *source,
                      struct yk_refusal *why);

/* Pairs each receiver of the site that was never paired with the transmitter on its channel, if
 * there is one now, and prints a line for it. Failures are warnings. */
void yk_adopt_waiting(struct yk_context *context);

/* Warns that a new receiver is on the channel of no known transmitter, unless it is parked. */
void yk_adopt_warn_unknown(const char *id, int channel, bool is_flexible);
