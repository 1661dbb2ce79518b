/* command_member.h - a member of a configuration that holds a command: an array of arguments. */
#pragma once

#include <jansson.h>
#include <stdbool.h>

#include "base/refusal.h"

#define YK_COMMAND_WORDS_MAX 32
#define YK_COMMAND_WORD_BYTES_MAX 1024

/* Refuses a value that is not a valid command. NULL, an absent member, is valid. */
bool yk_command_check(const json_t *command, const char *json_path, struct yk_refusal *why);
/* Puts the words of a valid command into `argv`, which borrows them, and returns their number. */
size_t yk_command_words(const json_t *command, const char *argv[]);
