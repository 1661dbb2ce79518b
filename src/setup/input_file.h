/* input_file.h - finds the input node of a desk or a computer among this host's files. */
#pragma once

#include "media/desk_id.h"

/* True when this node file has the driver "input". */
bool yk_input_file_is(const char *path);
/* Returns the ID of the local input node that belongs to this screen or source, or "none". */
struct yk_id yk_input_file_find(const char *video);
