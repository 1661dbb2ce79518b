/* file_error.h - explains why a file cannot be played. */
#pragma once

#include "encoder/status.h"

/* Fills `failure` with "PATH: cause". Shortens a long path, so that the cause is not cut off. */
void yk_fail_at(struct yk_failure *failure, enum yk_fault fault, const char *path,
                const char *cause, const char *remedy);
/* The same for an error of libav or of container.h. */
void yk_fail_file(struct yk_failure *failure, const char *path, int error);

/* Decoders return no distinct error for a frame above the size limit, but libav logs its size.
 * Installs a log callback that records it for the calling thread. */
void yk_oversize_watch(void);
void yk_oversize_reset(void);
/* True and `failure` if this thread has rejected such a frame since the reset. */
bool yk_oversize_found(struct yk_failure *failure, const char *path);
