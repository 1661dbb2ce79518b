/* ask.h - asks the person at the terminal for what the command line leaves out. */
#pragma once

#include <jansson.h>
#include <stdbool.h>

#include "base/refusal.h"

#define YK_ASK_TRIES_MAX 5

/* True when standard input and standard error are a terminal. */
bool yk_can_ask(void);

/* Sets `*value`, unless it is set, to the answer to `question`; an empty answer means `usual`,
 * which may be NULL. The text lasts as long as the program. Without a value in the end, returns
 * false and a `why` that names the `missing` part of the command line. */
bool yk_ask(const char **value, const char *question, const char *usual, const char *missing,
            struct yk_refusal *why);
/* The same, and refuses a value that fails `check`; after such an answer it asks again. */
bool yk_ask_checked(const char **value, const char *question, const char *usual,
                    const char *missing, bool (*check)(const char *value, struct yk_refusal *why),
                    struct yk_refusal *why);

/* Stores what the user typed as a string member. False and `why` when the text is not UTF-8. */
bool yk_answer_store(json_t *object, const char *member, const char *text, struct yk_refusal *why);
