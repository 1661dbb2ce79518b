#include "setup/ask.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/redact.h"
#include "command/print.h"

#define QUESTIONS_MAX (8 * YK_ASK_TRIES_MAX)
#define ANSWER_MAX 4098 /* a terminal's longest line */

bool yk_can_ask(void)
{
    return isatty(STDIN_FILENO) && isatty(STDERR_FILENO);
}

/* Returns the next line without the blanks around it; NULL at the end of the input. */
static const char *read_answer(void)
{
    static char answers[QUESTIONS_MAX][ANSWER_MAX];
    static size_t count;
    char *line;

    assert(count < QUESTIONS_MAX);
    line = fgets(answers[count++], ANSWER_MAX, stdin);
    if (line == NULL) {
        fputc('\n', stderr);
        return NULL;
    }
    for (size_t size = strlen(line); size > 0 && strchr(" \t\r\n", line[size - 1]) != NULL;
         size--) {
        line[size - 1] = 0;
    }
    return line + strspn(line, " \t");
}

bool yk_ask(const char **value, const char *question, const char *usual, const char *missing,
            struct yk_refusal *why)
{
    if (*value == NULL && yk_can_ask()) {
        fputs(question, stderr);
        if (usual != NULL) {
            fprintf(stderr, " [%s]", usual);
        }
        fputs(": ", stderr);
        *value = read_answer();
        *value = *value != NULL && **value == 0 ? usual : *value;
    }
    return *value != NULL ||
           yk_refuse(why, YK_EXIT_USAGE, "add: missing argument; specify %s", missing);
}

bool yk_ask_checked(const char **value, const char *question, const char *usual,
                    const char *missing, bool (*check)(const char *value, struct yk_refusal *why),
                    struct yk_refusal *why)
{
    for (int left = *value == NULL ? YK_ASK_TRIES_MAX : 1;
         yk_ask(value, question, usual, missing, why); *value = NULL) {
        bool good = check(*value, why);

        if (good || --left == 0) {
            return good;
        }
        yk_print_error("%s", why->text);
    }
    return false;
}

bool yk_answer_store(json_t *object, const char *member, const char *text, struct yk_refusal *why)
{
    return json_object_set_new(object, member, json_string(text)) == 0 ||
           yk_refuse(why, YK_EXIT_USAGE, "\"%.80s\" is not UTF-8; use a UTF-8 locale",
                     YK_REDACTED(text));
}
