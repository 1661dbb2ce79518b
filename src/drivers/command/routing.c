#include "drivers/command/routing.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

#include "core/wire/json.h"

#define SEE_LOG "see the log of yoke-appliances.service on its host"

static void run_by(struct yk_switcher *switcher, yk_time time)
{
    time = time > switcher->paused_until ? time : switcher->paused_until;
    switcher->due = time < switcher->due ? time : switcher->due;
}

static bool is_on_input(const struct yk_switcher_output *output)
{
    return output->reading.kind == YK_SWITCHER_HAS_INPUT &&
           strcmp(output->reading.input, output->input) == 0;
}

static bool responds(const struct yk_switcher_output *output)
{
    return output->reading.kind == YK_SWITCHER_HAS_INPUT ||
           output->reading.kind == YK_SWITCHER_IS_UNKNOWN;
}

static bool is_reached(const struct yk_switcher_output *output)
{
    return output->step == YK_SWITCHER_REACHED || output->step == YK_SWITCHER_RECHECK;
}

/* Forgets all attempts to reach the goal. */
static void start_afresh(struct yk_switcher_output *output, enum yk_switcher_step step)
{
    output->step = step;
    output->miss = YK_SWITCHER_NO_MISS;
    output->is_isolated = false;
}

/* ---- outputs and their goals */

void yk_switcher_add(struct yk_switcher *switcher, struct yk_switcher_output *output,
                     const char *name, yk_time now)
{
    struct yk_switcher_output **link = &switcher->outputs;

    if (*link == NULL) {
        switcher->due = YK_TIME_NEVER;
    }
    while (*link != NULL) {
        link = &(*link)->next;
    }
    *output = (struct yk_switcher_output){.name = name};
    *link = output;
    run_by(switcher, now + YK_SWITCHER_COLLECT);
}

void yk_switcher_remove(struct yk_switcher *switcher, const struct yk_switcher_output *output)
{
    struct yk_switcher_output **link = &switcher->outputs;

    while (*link != output) {
        link = &(*link)->next;
    }
    *link = output->next;
}

void yk_switcher_set_goal(struct yk_switcher *switcher, struct yk_switcher_output *output,
                          enum yk_switcher_goal goal, const char *input, yk_time now)
{
    if (goal != output->goal || strcmp(input, output->input) != 0) {
        output->goal = goal;
        snprintf(output->input, sizeof output->input, "%s", input);

        /* An output that seems to need no switch is read again, because its reading is old. */
        bool needs_switch = goal != YK_SWITCHER_LEAVE && responds(output) &&
                            (!is_on_input(output) || output->may_change);

        start_afresh(output, needs_switch ? YK_SWITCHER_DUE : YK_SWITCHER_CHECK);
    } else if (output->step == YK_SWITCHER_FAILED) {
        output->step = YK_SWITCHER_DUE;
    } else {
        return;
    }
    if (goal != YK_SWITCHER_LEAVE) {
        run_by(switcher, now + YK_SWITCHER_COLLECT);
    }
}

void yk_switcher_reselect(struct yk_switcher *switcher, struct yk_switcher_output *output,
                          yk_time now)
{
    if (is_reached(output)) {
        output->step = is_on_input(output) ? YK_SWITCHER_RECHECK : YK_SWITCHER_DUE;
    } else if (output->step != YK_SWITCHER_DUE) {
        output->step = YK_SWITCHER_CHECK;
    }
    run_by(switcher, now + YK_SWITCHER_COLLECT);
}

/* ---- a run begins */

yk_time yk_switcher_deadline(const struct yk_switcher *switcher)
{
    return switcher->is_running ? YK_TIME_NEVER : switcher->due;
}

static void add_switches(struct yk_switcher *switcher, struct yk_switcher_run *run,
                         bool are_isolated, size_t most)
{
    for (struct yk_switcher_output *at = switcher->outputs; at != NULL; at = at->next) {
        if (at->step == YK_SWITCHER_DUE && at->is_isolated == are_isolated && run->count < most) {
            snprintf(run->switches[run->count++], sizeof run->switches[0], "%s=%s", at->name,
                     at->input);
            at->step = YK_SWITCHER_SENT;
            at->may_change = true;
        }
    }
}

void yk_switcher_begin_run(struct yk_switcher *switcher, struct yk_switcher_run *run)
{
    assert(!switcher->is_running);
    switcher->is_running = true;
    switcher->has_routes = false;
    switcher->message[0] = '\0';
    for (struct yk_switcher_output *at = switcher->outputs; at != NULL; at = at->next) {
        at->printed.kind = YK_SWITCHER_OMITTED;
    }
    run->count = 0;
    if (switcher->health == YK_SWITCHER_UP) {
        add_switches(switcher, run, false, YK_SWITCHER_SWITCHES_MAX);
        add_switches(switcher, run, true, 1); /* only if there are no others */
    }
}

bool yk_switcher_read_line(struct yk_switcher *switcher, const char *line)
{
    size_t name_size = strcspn(line, "= ");
    const char *input = line + name_size + (line[name_size] == '=');
    size_t size = strcspn(input, " ");

    if (name_size == 0 || size == 0 || size > YK_SWITCHER_NAME_MAX ||
        input[size + strspn(input + size, " ")] != '\0') {
        yk_utf8_copy(switcher->message, sizeof switcher->message, yk_slice_of(line));
        return false;
    }
    switcher->has_routes = true;
    for (struct yk_switcher_output *at = switcher->outputs; at != NULL; at = at->next) {
        struct yk_switcher_reading *printed = &at->printed;

        if (strncmp(at->name, line, name_size) == 0 && at->name[name_size] == '\0') {
            snprintf(printed->input, sizeof printed->input, "%.*s", (int)size, input);
            printed->kind =
                strcmp(printed->input, YK_SWITCHER_OFFLINE) == 0   ? YK_SWITCHER_IS_OFFLINE
                : strcmp(printed->input, YK_SWITCHER_UNKNOWN) == 0 ? YK_SWITCHER_IS_UNKNOWN
                                                                   : YK_SWITCHER_HAS_INPUT;
        }
    }
    return true;
}

/* ---- a run ends */

/* The output responds, and does not report the input of its goal. */
static void found_elsewhere(struct yk_switcher_output *output, yk_time now)
{
    bool is_unknown = output->reading.kind == YK_SWITCHER_IS_UNKNOWN;
    bool has_failed = output->miss == YK_SWITCHER_IGNORED || output->miss == YK_SWITCHER_REFUSED;

    switch (output->step) {
    case YK_SWITCHER_CHECK:
    case YK_SWITCHER_RECHECK:
        output->step = YK_SWITCHER_DUE;
        break;
    case YK_SWITCHER_SENT:
    case YK_SWITCHER_SETTLING:
        if (output->step == YK_SWITCHER_SENT) {
            output->step = YK_SWITCHER_SETTLING;
            output->settled_at = has_failed ? now : now + YK_SWITCHER_SETTLE;
        }
        if (is_unknown) {
            start_afresh(output, YK_SWITCHER_REACHED);
        } else if (now >= output->settled_at) {
            output->step = YK_SWITCHER_FAILED;
            output->miss = YK_SWITCHER_IGNORED;
        }
        break;
    case YK_SWITCHER_REACHED:
        if (!is_unknown) {
            output->step = YK_SWITCHER_DUE;
            output->miss = YK_SWITCHER_DRIFTED;
        }
        break;
    case YK_SWITCHER_DUE:
    case YK_SWITCHER_FAILED:
        break;
    }
}

static void handle_reading(struct yk_switcher_output *output, yk_time now)
{
    output->reading = output->printed;
    if (output->goal == YK_SWITCHER_LEAVE || !responds(output)) {
        start_afresh(output, YK_SWITCHER_CHECK);
    } else if (!is_on_input(output)) {
        found_elsewhere(output, now);
    } else if (output->step != YK_SWITCHER_DUE || !output->may_change) {
        start_afresh(output, YK_SWITCHER_REACHED);
        output->may_change = false;
    }
}

/* One switch can make a run fail. It is found by making each switch of that run alone. */
static void handle_failure(const struct yk_switcher *switcher, struct yk_switcher_output *output)
{
    if (switcher->health == YK_SWITCHER_DOWN) {
        start_afresh(output, YK_SWITCHER_CHECK); /* the device may restart meanwhile */
    } else if (output->step == YK_SWITCHER_SENT && !output->is_isolated) {
        output->step = YK_SWITCHER_CHECK;
        output->is_isolated = true;
    } else if (output->step == YK_SWITCHER_SENT) {
        output->step = YK_SWITCHER_FAILED;
        output->miss = YK_SWITCHER_REFUSED;
        output->failure = switcher->failure;
    }
}

static void schedule(struct yk_switcher *switcher, yk_time now)
{
    switcher->due =
        now + (switcher->health == YK_SWITCHER_DOUBTFUL ? YK_SWITCHER_READ_BACK : YK_SWITCHER_POLL);
    if (switcher->health != YK_SWITCHER_UP) {
        return;
    }
    for (struct yk_switcher_output *at = switcher->outputs; at != NULL; at = at->next) {
        if (at->step == YK_SWITCHER_DUE || at->reading.kind == YK_SWITCHER_UNREAD) {
            run_by(switcher, now);
        } else if (at->step == YK_SWITCHER_SETTLING) {
            run_by(switcher, now + YK_SWITCHER_READ_BACK);
        }
    }
}

void yk_switcher_end_run(struct yk_switcher *switcher, const char *failure, yk_time now)
{
    assert(switcher->is_running);
    switcher->is_running = false;
    switcher->paused_until = now + YK_SWITCHER_PAUSE;
    if (failure == NULL && !switcher->has_routes) {
        failure = "printed no line OUTPUT=INPUT";
    }
    if (failure != NULL) {
        snprintf(switcher->failure.cause, sizeof switcher->failure.cause, "%s", failure);
        memcpy(switcher->failure.last_line, switcher->message, sizeof switcher->message);
    }
    switcher->health = failure == NULL                      ? YK_SWITCHER_UP
                       : switcher->health == YK_SWITCHER_UP ? YK_SWITCHER_DOUBTFUL
                                                            : YK_SWITCHER_DOWN;
    for (struct yk_switcher_output *at = switcher->outputs; at != NULL; at = at->next) {
        if (failure == NULL) {
            handle_reading(at, now);
        } else {
            handle_failure(switcher, at);
        }
    }
    schedule(switcher, now);
}

/* ---- reports */

__attribute__((format(printf, 3, 4))) static struct yk_switcher_report
report(enum yk_report status, yk_faults faults, const char *format, ...)
{
    struct yk_switcher_report result = {.status = status, .faults = faults};
    char text[2 * sizeof result.detail];
    va_list arguments;

    va_start(arguments, format);
    vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    yk_utf8_copy(result.detail, sizeof result.detail, yk_slice_of(text));
    return result;
}

yk_faults yk_switcher_device_faults(const struct yk_switcher *switcher,
                                    const struct yk_switcher_output *output)
{
    if (switcher->health == YK_SWITCHER_DOWN) {
        return YK_FAULTS(YK_FAULT_DEVICE_OFFLINE, YK_FAULT_SWITCHER_FAILED);
    }
    if (output->reading.kind == YK_SWITCHER_UNREAD) {
        return YK_FAULTS(YK_FAULT_SWITCHER_UNREAD);
    }
    if (output->reading.kind == YK_SWITCHER_OMITTED) {
        return YK_FAULTS(YK_FAULT_DEVICE_OFFLINE, YK_FAULT_SWITCHER_UNLISTED);
    }
    return responds(output) ? YK_NO_FAULTS : YK_FAULTS(YK_FAULT_DEVICE_OFFLINE);
}

const char *yk_switcher_last_line(const struct yk_switcher *switcher,
                                  const struct yk_switcher_output *output)
{
    if (switcher->health == YK_SWITCHER_DOWN) {
        return switcher->failure.last_line;
    }
    return output->miss == YK_SWITCHER_REFUSED ? output->failure.last_line : "";
}

/* Without a route, any status but IDLE would make the agent release the output. */
static struct yk_switcher_report report_offline(const struct yk_switcher *switcher,
                                                const struct yk_switcher_output *output)
{
    enum yk_report status = output->goal == YK_SWITCHER_LEAVE ? YK_REPORT_IDLE : YK_REPORT_ERROR;
    yk_faults faults = yk_switcher_device_faults(switcher, output);
    const char *name = switcher->name.text;

    if (switcher->health == YK_SWITCHER_DOWN) {
        return report(status, faults,
                      "the program of the switcher %s %s; check the switcher, and " SEE_LOG, name,
                      switcher->failure.cause);
    }
    if (output->reading.kind == YK_SWITCHER_OMITTED) {
        return report(status, faults,
                      "the program of the switcher %s does not list the output %s; check its name",
                      name, output->name);
    }
    return report(status, faults,
                  "the switcher %s reports that %s is offline; check its power and cables", name,
                  output->name);
}

static struct yk_switcher_report report_miss(const struct yk_switcher *switcher,
                                             const struct yk_switcher_output *output)
{
    const char *name = switcher->name.text;
    bool cannot_clear =
        output->miss != YK_SWITCHER_DRIFTED && strcmp(output->input, YK_SWITCHER_NONE) == 0;
    enum yk_fault cause = cannot_clear ? YK_FAULT_SWITCHER_CANNOT_CLEAR : YK_FAULT_SWITCHER_MISSED;
    yk_faults faults = YK_FAULTS(YK_FAULT_WRONG_CHANNEL, cause);

    if (output->miss == YK_SWITCHER_DRIFTED) {
        return report(YK_REPORT_PENDING, faults,
                      "the switcher %s changed %s from %s to %s; switching it back", name,
                      output->name, output->input, output->reading.input);
    }
    if (cannot_clear) {
        return report(YK_REPORT_ERROR, faults,
                      "the switcher %s does not clear output %s, which shows input %s; %s", name,
                      output->name, output->reading.input, yk_fault_info(cause)->remedy);
    }
    if (output->miss == YK_SWITCHER_REFUSED) {
        return report(YK_REPORT_ERROR, faults,
                      "the switcher %s refuses %s=%s: its program %s; " SEE_LOG, name, output->name,
                      output->input, output->failure.cause);
    }
    return report(YK_REPORT_ERROR, faults,
                  "the switcher %s accepted %s=%s, but still reports %s; %s", name, output->name,
                  output->input, output->reading.input, yk_fault_info(cause)->remedy);
}

struct yk_switcher_report yk_switcher_report_of(const struct yk_switcher *switcher,
                                                const struct yk_switcher_output *output)
{
    enum yk_report reached = output->goal == YK_SWITCHER_ROUTE ? YK_REPORT_ACTIVE : YK_REPORT_IDLE;
    const char *name = switcher->name.text;

    if (yk_faults_has(yk_switcher_device_faults(switcher, output), YK_FAULT_DEVICE_OFFLINE)) {
        return report_offline(switcher, output);
    }
    if (output->goal == YK_SWITCHER_LEAVE) {
        return (struct yk_switcher_report){.status = YK_REPORT_IDLE};
    }
    if (output->miss != YK_SWITCHER_NO_MISS) {
        return report_miss(switcher, output);
    }
    if (!is_reached(output)) {
        return report(YK_REPORT_PENDING, YK_NO_FAULTS, "asked the switcher %s for %s=%s", name,
                      output->name, output->input);
    }
    if (output->reading.kind == YK_SWITCHER_IS_UNKNOWN) {
        return report(reached, YK_FAULTS(YK_FAULT_CHANNEL_UNCONFIRMED),
                      "the switcher %s accepted %s=%s, and does not report its input", name,
                      output->name, output->input);
    }
    return report(reached, YK_NO_FAULTS, "the switcher %s reports %s=%s", name, output->name,
                  output->input);
}
