/* output.h - reports why standard output could not be written. stdio keeps only an error flag, and
 * errno has long been overwritten when a program checks that flag. */
#pragma once

#include <stdio.h>

/* Replaces `stdout` with a stream that records its first error. It has no file descriptor. */
void yk_output_watch(void);
/* Returns the original `stdout`, for a library that needs the stream's file descriptor. */
FILE *yk_output_original(void);
/* Records an errno value, for code that replaces `stdout` again. 0 is ignored. */
void yk_output_record_error(int error);
/* Flushes standard output. Returns 0, or the errno value of the first write that failed. */
int yk_output_flush(void);
/* Restores `stdout`. Returns `status`, or prints the error and returns YK_EXIT_INTERNAL if any
 * output was lost. */
int yk_output_finish(int status);
