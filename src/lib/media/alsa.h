/* alsa.h - prepares ALSA for use inside the sandbox. */
#pragma once

/* Sets the environment so that ALSA needs no user or group lookup. Call this before starting
 * threads. */
void yk_alsa_prepare(void);
