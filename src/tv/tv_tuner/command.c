/* A set-top box that the user's commands tune and read (docs/devices/tv-tuners.md). */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sysexits.h>

#include "base/command_member.h"
#include "base/device_command.h"
#include "tv_tuner/tv_tuner.h"

struct commands {
    struct yk_tv_tuner_env env;
    struct yk_tv_tuner_settings settings;
    struct yk_process *process;
    bool is_tuning, is_closed;
};

/* Removes and returns the text up to the next "|". */
static struct yk_slice next_field(const char **line)
{
    struct yk_slice field = {(const uint8_t *)*line, strcspn(*line, "|")};

    *line += field.size + ((*line)[field.size] == '|');
    return field;
}

static void read_status(const char *line, struct yk_tv_answer *answer)
{
    const char *rest = line;
    struct yk_slice first = next_field(&rest), second = next_field(&rest);

    answer->seen.is_standby = strcmp(line, "standby") == 0;
    if (yk_tv_channel_parse(first, &answer->seen.channel)) {
        char name[YK_PROCESS_LINE_MAX + 1];

        snprintf(name, sizeof name, "%.*s", (int)second.size, (const char *)second.data);
        yk_tuned_set_texts(&answer->seen, yk_slice_of(YK_PROCESS_REDACT(name)),
                           yk_slice_of(YK_PROCESS_REDACT(rest)));
    } else if (!answer->seen.is_standby && strcmp(line, "unknown") != 0) {
        answer->result = YK_TUNE_FAILED;
        yk_append(answer->text, sizeof answer->text, "",
                  "the \"status\" command printed \"%s\"; its last line must be "
                  "CHANNEL[|NAME[|TITLE]], \"standby\" or \"unknown\"",
                  YK_PROCESS_QUOTE(line));
    }
}

static void answer_for(const struct commands *self, const struct yk_process_end *end)
{
    const char *name = self->is_tuning ? "tune" : "status";
    struct yk_tv_answer answer = {.result = YK_TUNE_DONE};
    int status = end->way == YK_PROCESS_EXITED ? end->number : 0;

    self->env.raw(self->env.owner, name, YK_PROCESS_QUOTE(end->last_line));
    if (status == EX_DATAERR || status == EX_TEMPFAIL) { /* the command itself works */
        answer.result = status == EX_DATAERR ? YK_TUNE_UNKNOWN_CHANNEL : YK_TUNE_BUSY;
        (void)yk_device_command_describe(name, end, answer.text, sizeof answer.text);
        yk_append(answer.text, sizeof answer.text, " ", "(%s)", yk_tune_result_name(answer.result));
    } else if (!yk_device_command_check(name, end, answer.text, sizeof answer.text)) {
        answer.result = YK_TUNE_FAILED;
    } else if (!self->is_tuning) {
        read_status(end->last_line, &answer);
    }
    self->env.done(self->env.owner, &answer);
}

static void on_event(void *owner, enum yk_process_event event, const char *text)
{
    struct commands *self = owner;

    (void)text;
    if (event == YK_PROCESS_OVERDUE) {
        yk_process_abandon(self->process);
    } else if (event == YK_PROCESS_ENDED && self->is_closed) {
        free(self);
    } else if (event == YK_PROCESS_ENDED) {
        const struct yk_process_end *end = yk_process_end(self->process);

        self->process = NULL;
        answer_for(self, end);
    }
}

static void start(void *context, const struct yk_tv_channel *channel)
{
    struct commands *self = context;
    json_t *words = json_deep_copy(channel != NULL ? self->settings.tune : self->settings.status);
    struct yk_tv_answer failure = {.result = YK_TUNE_FAILED};
    struct yk_refusal why = {.text = "out of memory"};
    char word[YK_COMMAND_WORD_BYTES_MAX + 1];

    for (size_t i = 1; channel != NULL && i < json_array_size(words); i++) {
        yk_tv_channel_insert(word, json_string_value(json_array_get(words, i)), channel);
        json_string_set(json_array_get(words, i), word);
    }
    self->is_tuning = channel != NULL;
    if (words != NULL) {
        self->process = yk_device_command_start(self->env.loop, words, self, on_event, &why);
    }
    json_decref(words);
    if (self->process == NULL) {
        yk_append(failure.text, sizeof failure.text, "", "%s", why.text);
        self->env.done(self->env.owner, &failure);
    }
}

static void *open_commands(const struct yk_tv_tuner_settings *settings,
                           const struct yk_tv_tuner_env *env)
{
    struct commands *self = malloc(sizeof *self);

    if (self != NULL) {
        *self = (struct commands){.env = *env, .settings = *settings};
    }
    return self;
}

/* A running command may finish within its time limit: half a number would tune another channel. */
static void close_commands(void *context)
{
    struct commands *self = context;

    self->is_closed = true;
    if (self->process != NULL) {
        yk_process_abandon(self->process);
    } else {
        free(self);
    }
}

const struct yk_tv_tuner_ops yk_tv_tuner_command = {open_commands, start, close_commands};
