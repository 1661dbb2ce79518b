/* signature.h - tells from its first bytes why libav could not play a file. libav reports a valid
 * file in a format that it lacks as it does a damaged one. */
#pragma once

#include "encoder/status.h"

/* True and `failure` if the file is scrambled or in a format known to be unsupported. */
bool yk_signature_explain(int fd, const char *path, struct yk_failure *failure);
