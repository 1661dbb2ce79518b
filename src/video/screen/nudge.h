/* nudge.h - ends a deadlock of mpv 0.40. When the size of the video changes, its output thread can
 * miss a wake-up and sleep for 10 s, while the core waits for it and takes no command. */
#pragma once

/* Call this once, right after yk_sandbox_files. */
void yk_nudge_init(void);
/* Interrupts that sleep with a signal. Harmless at any other time. */
void yk_nudge_output(void);
