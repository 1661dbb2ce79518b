/* command.h - the stream process's command line: an array of arguments with placeholders. */
#pragma once

#include <jansson.h>
#include <stdbool.h>

#include "base/refusal.h"

#define YK_COMMAND_ARGS_MAX 64        /* a long ffmpeg command has forty */
#define YK_COMMAND_ARG_BYTES_MAX 1024 /* enough for a filter graph */

/* The placeholders that an argument may contain in braces. Braces around anything except
 * lowercase letters are ordinary text. */
enum yk_placeholder {
    YK_PLACEHOLDER_GROUP,
    YK_PLACEHOLDER_PORT,
    YK_PLACEHOLDER_ADDRESS,  /* IPv4 address of the media interface */
    YK_PLACEHOLDER_ID,       /* this node's id */
    YK_PLACEHOLDER_SENDER,   /* for source-specific multicast; empty: any */
    YK_PLACEHOLDER_PROGRAM,  /* 0: none is selected */
    YK_PLACEHOLDER_LANGUAGE, /* empty: none is selected */
    YK_PLACEHOLDER_TTL,      /* 1 unless the media state another */
    YK_PLACEHOLDER_END
};

struct yk_command {
    size_t count; /* 0: no command is configured */
    char *args[YK_COMMAND_ARGS_MAX];
    bool uses_address;
};

/* Copies `config`, the array found at `json_path`. False and `why`, with nothing kept, when it
 * is not an array of strings, is too long, or has an unknown placeholder. */
bool yk_command_parse(struct yk_command *command, const json_t *config, const char *json_path,
                      struct yk_refusal *why);
void yk_command_fini(struct yk_command *command);

/* Returns a new argument vector, terminated by NULL, with the placeholders replaced by `values`
 * (indexed by enum yk_placeholder). The caller releases it with one free. NULL without memory. */
const char **yk_command_expand(const struct yk_command *command,
                               const char *const values[YK_PLACEHOLDER_END]);
