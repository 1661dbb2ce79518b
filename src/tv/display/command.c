#include "display/command.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "base/device_command.h"
#include "base/file.h"
#include "base/owner.h"

enum action { ACTION_ON, ACTION_OFF, ACTION_STATUS, ACTION_END };
static const char *const names[ACTION_END] = {"on", "off", "status"};

struct commands {
    struct yk_display_env env;
    json_t *words[ACTION_END]; /* the status may be NULL */
    struct yk_process *process;
    enum action running;
    bool is_closed;
    struct yk_display_result result;
    /* A failed switch stays the fault until the status shows the state that it was to reach. */
    struct yk_display_result failure;
    enum yk_display_reading wanted;
};

static void release(struct commands *self)
{
    for (size_t i = 0; i < ACTION_END; i++) {
        json_decref(self->words[i]);
    }
    free(self);
}

static void finish(struct commands *self)
{
    struct yk_display_result result = self->result; /* `done` may close this */

    if (result.reading == self->wanted) {
        self->failure.fault = YK_FAULT_NONE;
    }
    if (self->failure.fault != YK_FAULT_NONE) {
        yk_display_fail(&result, self->failure.fault, "%s", self->failure.text);
    }
    self->env.done(self->env.owner, &result);
}

static bool check_end(const char *name, const struct yk_process_end *end,
                      struct yk_display_result *result)
{
    char text[YK_DISPLAY_TEXT_MAX];

    return yk_device_command_check(name, end, text, sizeof text) ||
           yk_display_fail(result, YK_FAULT_DISPLAY_CONTROL_FAILED, "%s", text);
}

static void read_status(const char *line, struct yk_display_result *result)
{
    const char *word = line + strspn(line, " \t");
    size_t size = strlen(word);

    while (size > 0 && isspace((unsigned char)word[size - 1])) {
        size--;
    }
    if (size == strlen("on") && strncasecmp(word, "on", size) == 0) {
        result->reading = YK_READING_ON;
    } else if (size == strlen("off") && strncasecmp(word, "off", size) == 0) {
        result->reading = YK_READING_OFF;
    } else if (size != strlen("unknown") || strncasecmp(word, "unknown", size) != 0) {
        yk_display_fail(result, YK_FAULT_DISPLAY_CONTROL_FAILED,
                        "the \"status\" command printed \"%s\"; its last line must be \"on\", "
                        "\"off\" or \"unknown\"",
                        YK_PROCESS_QUOTE(line));
    }
}

static void launch(struct commands *self, enum action action);

static void on_event(void *owner, enum yk_process_event event, const char *text)
{
    struct commands *self = owner;
    const struct yk_process_end *end;

    (void)text;
    if (event == YK_PROCESS_OVERDUE) {
        yk_process_abandon(self->process);
    }
    if (event != YK_PROCESS_ENDED) {
        return;
    }
    end = yk_process_end(self->process);
    self->process = NULL;
    if (self->is_closed) {
        release(self);
    } else if (self->running == ACTION_STATUS) {
        if (check_end(names[ACTION_STATUS], end, &self->result)) {
            read_status(end->last_line, &self->result);
        }
        finish(self);
    } else {
        self->result.is_accepted = check_end(names[self->running], end, &self->failure);
        launch(self, ACTION_STATUS);
    }
}

static void launch(struct commands *self, enum action action)
{
    struct yk_refusal why;

    if (self->words[action] == NULL) {
        finish(self);
        return;
    }
    self->running = action;
    self->process =
        yk_device_command_start(self->env.loop, self->words[action], self, on_event, &why);
    if (self->process == NULL) {
        yk_display_fail(&self->result, YK_FAULT_DISPLAY_CONTROL_FAILED,
                        "the \"%s\" command: %.400s", names[action], why.text);
        finish(self);
    }
}

static void start(void *context, enum yk_display_request request)
{
    struct commands *self = context;

    /* The "on" command has selected the input. */
    self->result = (struct yk_display_result){.is_accepted = request == YK_REQUEST_SELECT};
    if (request == YK_REQUEST_ON || request == YK_REQUEST_OFF) {
        self->failure.fault = YK_FAULT_NONE;
        self->wanted = request == YK_REQUEST_ON ? YK_READING_ON : YK_READING_OFF;
        launch(self, request == YK_REQUEST_ON ? ACTION_ON : ACTION_OFF);
    } else {
        launch(self, ACTION_STATUS);
    }
}

static void *open_commands(const struct yk_display_settings *settings,
                           const struct yk_display_env *env)
{
    struct commands *self = calloc(1, sizeof *self);

    if (self != NULL) {
        self->env = *env;
        self->words[ACTION_ON] = json_incref((json_t *)settings->command.on);
        self->words[ACTION_OFF] = json_incref((json_t *)settings->command.off);
        self->words[ACTION_STATUS] = json_incref((json_t *)settings->command.status);
    }
    return self;
}

/* A running command may finish within its time limit: a display needs whole messages. */
static void close_commands(void *context)
{
    struct commands *self = context;

    self->is_closed = true;
    if (self->process != NULL) {
        yk_process_abandon(self->process);
    } else {
        release(self);
    }
}

static bool survey(const struct yk_display_settings *settings, struct yk_display_result *result)
{
    const json_t *words[ACTION_END] = {settings->command.on, settings->command.off,
                                       settings->command.status};

    yk_owner_begin();
    for (size_t i = 0; i < ACTION_END && result->fault == YK_FAULT_NONE; i++) {
        const char *program = json_string_value(json_array_get(words[i], 0));

        if (program != NULL && !yk_file_is_program(program)) {
            yk_display_fail(
                result, YK_FAULT_DISPLAY_CONTROL_FAILED,
                "the \"%s\" command \"%.200s\" cannot be started; %s", names[i], program,
                strchr(program, ' ') != NULL ? "put each argument in a separate string"
                                             : "install the program, or specify its full path");
        }
    }
    yk_owner_end();
    return result->fault == YK_FAULT_NONE;
}

const struct yk_display_ops yk_display_command = {.advice = "check the commands and the cable",
                                                  .open = open_commands,
                                                  .start = start,
                                                  .close = close_commands,
                                                  .survey = survey};
