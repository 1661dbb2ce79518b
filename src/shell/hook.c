#include "shell/hook.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/command_member.h"
#include "base/members.h"

/* The variables in the command's environment. */
enum variable { ID, ROLE, KIND, STATE, FORMER_STATE, PRODUCER, VARIABLE_COUNT };
static const char *const variables[VARIABLE_COUNT] = {
    "YOKE_ID", "YOKE_ROLE", "YOKE_KIND", "YOKE_STATE", "YOKE_FORMER_STATE", "YOKE_PRODUCER",
};

static void report_failure(struct yk_hook *hook, const char *text)
{
    if (strcmp(hook->failure, text) != 0) {
        snprintf(hook->failure, sizeof hook->failure, "%.*s", (int)sizeof hook->failure - 1, text);
        yk_log_from(hook->log, YK_LOG_WARNING,
                    "on_change: %s; check the command (the pairing is not affected)", text);
    }
}

static void check(struct yk_hook *hook, const struct yk_process_end *end)
{
    char text[sizeof hook->failure];

    if (end->way == YK_PROCESS_UNSTARTED) {
        snprintf(text, sizeof text, "cannot be started: %s", strerror(end->number));
    } else if (end->late) {
        snprintf(text, sizeof text, "timed out after %d s and was killed", YK_HOOK_SECONDS);
    } else if (end->way == YK_PROCESS_SIGNALLED) {
        snprintf(text, sizeof text, "killed by signal %d", end->number);
    } else if (end->number != 0) {
        snprintf(text, sizeof text, "exit status %d", end->number);
    } else {
        hook->failure[0] = '\0';
        return;
    }
    if (end->last_line[0] != '\0') {
        yk_append(text, sizeof text, ": ", "%s", YK_PROCESS_MARK(end->last_line));
    }
    report_failure(hook, text);
}

static void on_output(void *owner, enum yk_process_event event, const char *text)
{
    struct yk_hook *hook = owner;

    if (event == YK_PROCESS_OUTPUT) {
        yk_log_kind_from(hook->log, YK_LOG_INFO, "on_change output", "on_change output: %s",
                         YK_PROCESS_MARK(text));
    } else if (event == YK_PROCESS_OVERDUE) {
        yk_process_abandon(hook->process);
    } else if (event == YK_PROCESS_ENDED) {
        if (!hook->closing) {
            check(hook, yk_process_end(hook->process));
        }
        hook->process = NULL;
    }
}

void yk_hook_open(struct yk_hook *hook, uv_loop_t *loop)
{
    memset(hook, 0, sizeof *hook);
    hook->loop = loop;
}

void yk_hook_close(struct yk_hook *hook)
{
    hook->closing = true;
    if (hook->process != NULL) {
        yk_process_abandon(hook->process);
    }
}

/* Sets the variables in this process while the child is started. No other thread reads the
 * environment. */
static void set_environment(const struct yk_hook *hook, const struct yk_node_view *view)
{
    const char *values[VARIABLE_COUNT] = {
        [ID] = view->options->id.text,
        [ROLE] = yk_role_name(view->options->role),
        [KIND] = yk_kind_name(view->options->kind),
        [STATE] = yk_state_name(view->state),
        [FORMER_STATE] = hook->reported.given ? yk_state_name(hook->reported.state) : "",
        [PRODUCER] = view->pairing->producer.text,
    };

    for (int i = 0; i < VARIABLE_COUNT; i++) {
        setenv(variables[i], values[i], 1);
    }
}

static void start(struct yk_hook *hook, const json_t *command, const struct yk_node_view *view)
{
    const struct yk_spawn_how how = {
        .named = true, .leaves = true, .keep = -1, .limit_ms = YK_HOOK_SECONDS * 1000};
    const char *words[YK_COMMAND_WORDS_MAX + 1] = {NULL};
    struct yk_refusal why;

    yk_command_words(command, words);
    set_environment(hook, view);
    hook->process = yk_process_start(hook->loop, words, &how, hook, on_output, &why);
    for (int i = 0; i < VARIABLE_COUNT; i++) {
        unsetenv(variables[i]);
    }
    if (hook->process == NULL) {
        report_failure(hook, why.text);
    }
}

void yk_hook_update(struct yk_hook *hook, const json_t *config, const struct yk_node_view *view)
{
    const json_t *command;

    if (hook->process != NULL ||
        (hook->reported.given && hook->reported.state == view->state &&
         yk_id_equal(&hook->reported.producer, &view->pairing->producer))) {
        return;
    }
    command = json_object_get(config, "on_change");
    if (command != NULL) {
        start(hook, command, view);
    }
    hook->reported.given = true;
    hook->reported.state = view->state;
    hook->reported.producer = view->pairing->producer;
}
