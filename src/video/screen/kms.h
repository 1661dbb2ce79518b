/* kms.h - reads the video ports from the kernel.
 *
 * The kernel announces that a cable was moved, but some drivers update the port's status, and all
 * update its modes, only in a probe. Only the card's master can cause one: whoever opened the card first. So
 * do not call yk_kms_survey while mpv is starting. */
#pragma once

#include "screen/ports.h"

/* `card` and `port` restrict the survey, unless they are NULL. With `must_probe`, it also probes the
 * cards that have no master, and lets their failed links be tried again. */
void yk_kms_survey(struct yk_ports *ports, const char *card, const char *port, bool must_probe);
/* Probes the card that this process has open. Returns at once: a probe can take a second. */
void yk_kms_probe_own_card(void);
/* Returns the first descriptor of this process after `after` whose path starts with `start`, or -1. */
int yk_kms_find_descriptor(const char *start, int after);
