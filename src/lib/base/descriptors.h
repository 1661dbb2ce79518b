/* descriptors.h - makes standard input, output, error and signals usable, however
 * this program was started. */
#pragma once

/* Opens /dev/null for reading in place of standard descriptors that are closed. Otherwise the next
 * file that is opened would get their number, and printed text would go into it. Writing to them
 * still fails. Also ignores SIGXFSZ, so that a file that may not grow (ulimit -f) causes a write
 * error instead of ending the process. */
void yk_descriptors_fill(void);

/* Unblocks all signals. Blocked signals stay blocked after exec, so the program that started us
 * could otherwise prevent SIGTERM from ending this one. */
void yk_signals_unblock(void);
