/* stdout.h - writes standard output in a thread, so that a reader that stops (a pager, a paused
 * terminal, a hung collector) does not stop the snooper. */
#pragma once

#include <signal.h>

/* Replaces `stdout` by a stream that waits only briefly. While its reader keeps up, a flush
 * returns when everything is written, or with the error. Else lines are buffered, and left out
 * when too many wait. Without a thread `stdout` stays as it was. If `interrupted` is not NULL,
 * the stream waits for its reader without a limit until that flag is set. */
void yk_stdout_open(const volatile sig_atomic_t *interrupted);

/* To be called at the end: from then on a flush waits for the reader as long as it still reads. */
void yk_stdout_end(void);

/* Writes the rest and reports how many lines were left out. */
void yk_stdout_finish(void);
