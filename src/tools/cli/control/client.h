/* client.h - calls the control of this host, for the verbs in this folder (docs/reference/control-api.md). */
#pragma once

#include <stdio.h>

#include "command/options.h"

#define YK_CLIENT_PATH_MAX 4096

/* Appends `before` to a path of YK_CLIENT_PATH_MAX bytes, and then `text` with escapes; nothing for
 * NULL. */
void yk_client_append(char *path, const char *before, const char *text);

/* Sets how long later calls wait for a response, and the advice that follows "check the log". */
void yk_client_set_time_limit(unsigned seconds, const char *advice);

/* Sends a call, and returns the connection at the beginning of the answer's body. It owns `body`,
 * which is NULL for GET and DELETE. NULL and `why` when there is no answer. */
FILE *yk_client_open(const char *method, const char *path, json_t *body, struct yk_refusal *why);
/* The same; returns the new answer, which may be an error of the API. */
json_t *yk_client_ask(const char *method, const char *path, json_t *body, struct yk_refusal *why);
/* The same for a verb: prints errors, and with --json the answer. Returns a good answer, or NULL
 * and sets the exit `status`. */
json_t *yk_client_call(const struct yk_options *options, const char *method, const char *path,
                       json_t *body, int *status);
/* Like yk_client_ask, for a change of the screen, or else the source, that `word` names. */
json_t *yk_client_put_device(const char *word, json_t *body, struct yk_refusal *why);
/* Returns the exit status for what yk_client_ask gave, and prints an error. */
int yk_client_status(const json_t *answer, const struct yk_refusal *why);
void yk_client_print_json(const json_t *value);
/* Prints the notes of an answer on standard error. */
void yk_client_print_notes(const json_t *answer);

/* A string in an answer; `otherwise` when there is none. */
const char *yk_client_text(const json_t *object, const char *member, const char *otherwise);
/* A member with Unix seconds, as local date and time. */
#define YK_CLIENT_TIME_SIZE 32
#define YK_CLIENT_TIME(object, member) \
    yk_client_time((char[YK_CLIENT_TIME_SIZE]){0}, object, member)
const char *yk_client_time(char out[YK_CLIENT_TIME_SIZE], const json_t *object, const char *member);
/* Returns the new list of the command line's words from the `first` one on; NULL: one is not
 * UTF-8. */
json_t *yk_client_words(const struct yk_options *options, size_t first);
/* Warns of the schedules that depend on a deleted preset or account. */
void yk_client_print_dependents(const json_t *answer);
/* Appends "power=off volume=40" for an object of settings, which may be NULL. */
void yk_client_append_settings(char out[YK_REFUSAL_MAX], json_t *settings);
/* Appends the line's place in a video wall, if it has one. */
void yk_client_append_tile(char out[YK_REFUSAL_MAX], const json_t *line);
/* Writes a line of an answer or of the log for people, and returns `out`. */
const char *yk_client_line(char out[YK_REFUSAL_MAX], const json_t *line);
/* Prints that the command line has to be like `usage`, and returns the exit status for that. */
int yk_client_usage(const char *usage);

#define YK_CLIENT_EXIT_STATUSES(done, unanswered, locked)  \
    "  0   " done "\n"                                     \
    "  1   request rejected; the reason is printed\n"      \
    "  64  invalid command line\n"                         \
    "  69  no control server on this host" unanswered "\n" \
    "  70  internal error, or cannot write to standard output\n" locked
#define YK_CLIENT_EXIT_LOCKED "  75  blocked only by another user's lock\n"
