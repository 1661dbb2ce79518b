/* input_file.h - finds the input node of a desk or a computer among this host's files. */
#pragma once

#include "base/refusal.h"
#include "media/desk_id.h"

enum yk_input_file {
    YK_INPUT_FILE_UNREADABLE,
    YK_INPUT_FILE_OTHER, /* a node with another driver */
    YK_INPUT_FILE_DESK,
    YK_INPUT_FILE_COMPUTER,
};

/* Classifies a node file. Fills `why` if it is unreadable. */
enum yk_input_file yk_input_file_read(const char *path, struct yk_refusal *why);
/* Stores the ID of the local input node that belongs to this screen or source, or "none". Fails if
 * a file has that node's name but cannot be read. */
bool yk_input_file_find(struct yk_id *input, const char *video, struct yk_refusal *why);
