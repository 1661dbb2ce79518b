/* Runs display/power.h on the loop: its timer, its requests, its mark and its log entries. */
#include "shell/agent_display.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/owner.h"
#include "display/display.h"
#include "display/mark.h"
#include "service/log.h"
#include "shell/agent_internal.h"

#define MARK_PATH YK_STATUS_DIRECTORY "/%s.display"

struct yk_display_control {
    uv_timer_t timer; /* first: its close frees the struct */
    struct yk_agent_node *node;
    struct yk_power_machine machine;
    const struct yk_display_ops *ops;
    void *self; /* NULL while nothing may touch the display */
    char mark_path[sizeof MARK_PATH + YK_ID_MAX];
    struct yk_power_mark saved_mark;
    char cause[YK_DISPLAY_TEXT_MAX]; /* of the last result; "": it had no fault */
    enum yk_fault logged_fault;
    enum yk_display_reading logged_reading;
};

static struct yk_display_settings settings_of(const struct yk_agent_node *node)
{
    struct yk_display_settings settings;
    struct yk_refusal why;
    bool is_valid = yk_display_settings_parse(&settings, node->display.config, &why);

    assert(is_valid); /* the configuration was checked when it was loaded */
    (void)is_valid;
    return settings;
}

static void save_mark(struct yk_display_control *control)
{
    int error;

    if (yk_power_mark_equal(&control->saved_mark, &control->machine.mark)) {
        return;
    }
    control->saved_mark = control->machine.mark;
    yk_owner_begin();
    error = yk_power_mark_save(&control->saved_mark, control->mark_path);
    yk_owner_end();
    if (error != 0) {
        yk_log_from(
            &control->node->log, YK_LOG_WARNING,
            "display: cannot write %s: %s; until that directory is writable, restarting the "
            "agent switches the display again",
            control->mark_path, strerror(error));
    }
}

static void log_changes(struct yk_display_control *control)
{
    const struct yk_power_machine *machine = &control->machine;
    const char *reading = yk_display_reading_name(machine->reading);
    enum yk_fault fault = yk_power_fault(machine);

    if (machine->reading != control->logged_reading && machine->reading != YK_READING_UNKNOWN) {
        yk_log_from(&control->node->log, YK_LOG_INFO, "display: reports that it is %s", reading);
    }
    control->logged_reading = machine->reading;
    if (fault == control->logged_fault) {
        return;
    }
    if (fault == YK_FAULT_NONE) {
        yk_log_from(&control->node->log, YK_LOG_INFO, "display: %s is cleared",
                    yk_fault_info(control->logged_fault)->code);
    } else if (control->cause[0] != 0) {
        yk_log_from(&control->node->log, YK_LOG_WARNING, "display: %s", control->cause);
    } else {
        yk_log_from(&control->node->log, YK_LOG_WARNING,
                    "display: has not %s (its state is %s); %s",
                    machine->attempt.lacks_input             ? "selected the input"
                    : machine->attempt.target == YK_POWER_ON ? "switched on"
                                                             : "switched off",
                    reading, control->ops->advice);
    }
    control->logged_fault = fault;
}

static void on_due(uv_timer_t *timer);

/* Follows every input to the machine. */
static void settle(struct yk_display_control *control)
{
    yk_time deadline = yk_power_deadline(&control->machine), now = uv_hrtime();

    save_mark(control);
    log_changes(control);
    if (deadline == YK_TIME_NEVER) {
        uv_timer_stop(&control->timer);
    } else {
        uv_update_time(control->timer.loop);
        uv_timer_start(&control->timer, on_due, deadline > now ? (deadline - now) / YK_MS + 1 : 0,
                       0);
    }
}

static void on_done(void *owner, const struct yk_display_result *result)
{
    struct yk_display_control *control = owner;

    snprintf(control->cause, sizeof control->cause, "%s",
             result->fault != YK_FAULT_NONE || result->is_on_other_input ? result->text : "");
    yk_power_done(&control->machine, result, uv_hrtime());
    settle(control);
    control->node->settings.wake(control->node);
}

static void on_notice(void *owner)
{
    struct yk_display_control *control = owner;

    yk_power_notice(&control->machine, uv_hrtime());
    settle(control);
}

static void set_driver_power(void *owner, enum yk_power power)
{
    const struct yk_display_control *control = owner;
    const struct yk_driver_host *host = &control->node->host;

    if (!host->closing) {
        host->ops->set_power(host->self, power, yk_power_expiry(&control->machine, uv_hrtime()));
    }
}

static void on_driver_power_done(void *owner)
{
    struct yk_display_control *control = ((struct yk_agent_node *)owner)->display.control;

    if (control != NULL) {
        yk_power_dequeued(&control->machine);
        save_mark(control);
    }
}

static void start(struct yk_display_control *control, enum yk_display_request request)
{
    if (control->self == NULL) {
        const struct yk_display_settings settings = settings_of(control->node);
        bool can_switch = control->node->host.ops->set_power != NULL;
        const struct yk_display_env env = {control->timer.loop, control, on_done, on_notice,
                                           can_switch ? set_driver_power : NULL};

        control->self = control->ops->open(&settings, &env);
    }
    if (control->self == NULL) {
        on_done(control, &(struct yk_display_result){.fault = YK_FAULT_DISPLAY_CONTROL_FAILED,
                                                     .text = "out of memory"});
    } else {
        control->ops->start(control->self, request);
    }
}

static void on_due(uv_timer_t *timer)
{
    struct yk_display_control *control = timer->data;
    enum yk_display_request request = yk_power_next(&control->machine, uv_hrtime());

    settle(control);
    if (request != YK_REQUEST_NONE) {
        start(control, request);
    }
    control->node->settings.wake(control->node);
}

static void disconnect(struct yk_display_control *control)
{
    if (control->self != NULL) {
        control->ops->close(control->self);
        control->self = NULL;
    }
}

/* The next request opens the configured type. */
static void reconnect(struct yk_display_control *control)
{
    const struct yk_display_settings settings = settings_of(control->node);

    disconnect(control);
    control->ops = yk_display_ops_of(&settings);
    control->cause[0] = 0;
    yk_power_connect(&control->machine, yk_display_can_read(&settings), uv_hrtime());
}

static struct yk_display_control *new_control(struct yk_agent_node *node)
{
    struct yk_refusal why;
    uint64_t seed;
    struct yk_display_control *control =
        yk_random(&seed, sizeof seed, &why) ? yk_new(sizeof *control, &why) : NULL;

    if (control == NULL) {
        yk_log_from(&node->log, YK_LOG_ERROR, "display: %s", why.text);
        return NULL;
    }
    control->node = node;
    uv_timer_init(&node->agent->loop, &control->timer);
    control->timer.data = control;
    snprintf(control->mark_path, sizeof control->mark_path, MARK_PATH, node->config->id.text);
    yk_owner_begin();
    yk_power_mark_load(&control->saved_mark, control->mark_path);
    yk_owner_end();
    yk_power_init(&control->machine, &control->saved_mark, seed);
    reconnect(control);
    return control;
}

static void follow(struct yk_agent_node *node, const struct yk_settings *settings,
                   const struct yk_pairing *pairing)
{
    const struct yk_power_order order = {settings->power, settings->stamps[YK_SETTING_POWER],
                                         pairing->version.n, pairing->producer.size > 0};
    struct yk_agent_display *display = &node->display;

    if (display->is_open && display->control == NULL && order.power != YK_POWER_UNSET) {
        display->control = new_control(node);
    }
    if (display->control != NULL && yk_power_set(&display->control->machine, &order, uv_hrtime())) {
        if (order.power == YK_POWER_UNSET) {
            reconnect(display->control);
        }
        settle(display->control);
    }
}

void yk_agent_display_open(struct yk_agent_node *node)
{
    node->display.is_open = true;
    node->host.power_done = on_driver_power_done;
    node->display.config = json_incref(json_object_get(node->config->document, "display"));
    follow(node, &node->settings.loaded, &node->state.pairing);
}

static void free_control(uv_handle_t *timer)
{
    free(timer->data);
}

void yk_agent_display_close(struct yk_agent_node *node)
{
    if (node->display.control != NULL) {
        disconnect(node->display.control);
        uv_close((uv_handle_t *)&node->display.control->timer, free_control);
    }
    json_decref(node->display.config);
    node->display = (struct yk_agent_display){0};
}

void yk_agent_display_reload(struct yk_agent_node *node, const json_t *document)
{
    struct yk_agent_display *display = &node->display;
    json_t *fresh = json_object_get(document, "display");

    if (!display->is_open) {
        return;
    }
    if (fresh != display->config && !json_equal(fresh, display->config)) {
        json_decref(display->config);
        display->config = json_incref(fresh);
        if (display->control != NULL) {
            reconnect(display->control);
        }
    }
    if (display->control != NULL) {
        on_notice(display->control); /* the password file may have been corrected */
    }
    node->settings.wake(node);
}

void yk_agent_display_update(struct yk_agent_node *node, const struct yk_node_view *view)
{
    follow(node, view->settings, view->pairing);
}

void yk_agent_display_adjust(const struct yk_agent_node *node, struct yk_presentation *output)
{
    bool is_off = node->display.control != NULL && yk_power_is_off(&node->display.control->machine);

    output->is_muted = output->is_muted || is_off;
    output->is_blank = is_off && node->display.config == NULL && node->host.ops->set_power == NULL;
}

void yk_agent_display_describe(const struct yk_agent_node *node, struct yk_driver_traits *out)
{
    const struct yk_display_control *control = node->display.control;

    if (node->display.config != NULL) {
        out->traits.can |= YK_SETTING_BIT(YK_SETTING_POWER);
        out->traits.display = control != NULL ? yk_power_state(&control->machine) : YK_DISPLAY_NONE;
    } else if (control != NULL && control->machine.order.power != YK_POWER_UNSET &&
               out->traits.display == YK_DISPLAY_NONE) {
        out->traits.display = YK_DISPLAY_UNKNOWN;
    }
    if (control != NULL) {
        yk_faults_add(&out->faults, yk_power_fault(&control->machine));
    }
}
