/* input_file.h - finds the input node of a desk or a computer among this host's files. */
#pragma once

#include "base/refusal.h"
#include "media/desk_id.h"

/* True when this node file describes a source with the driver "input". */
bool yk_input_file_is_desk(const char *path);
/* Stores the ID of the local input node that belongs to this screen or source, or "none". Fails if
 * a file has that node's name but cannot be read. */
bool yk_input_file_find(struct yk_id *input, const char *video, struct yk_refusal *why);
