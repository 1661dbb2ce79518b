#include "drivers/igmp/igmp.h"

#include <arpa/inet.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/interface.h"
#include "drivers/igmp/carrier.h"
#include "drivers/igmp/igmp_internal.h"

/* Longest time from detach to its report: the end of the process, and a margin for a busy
 * machine. */
#define STOP_LIMIT_MS (YK_PROCESS_OVERDUE_MS + 100)

static void *parse(json_t *config, const struct yk_driver_facts *site, struct yk_refusal *why)
{
    struct yk_igmp *self = calloc(1, sizeof *self);

    if (self == NULL) {
        yk_refuse(why, YK_EXIT_INTERNAL, "driver: out of memory");
        return NULL;
    }
    self->role = site->role;
    memcpy(self->control_group, site->control_group, sizeof self->control_group);
    yk_igmp_membership_init(&self->membership);
    if (!yk_igmp_settings_parse(&self->settings, config, why)) {
        free(self);
        return NULL;
    }
    if ((self->settings.has_screen && self->role != YK_ROLE_CONSUMER) ||
        (self->settings.has_encoder && self->role != YK_ROLE_PRODUCER)) {
        yk_refuse(why, YK_EXIT_CONFIG,
                  self->settings.has_screen
                      ? "driver.player: applies only to a consumer; remove it"
                      : "driver.source: applies only to a producer; remove it");
        yk_igmp_settings_fini(&self->settings);
        free(self);
        return NULL;
    }
    self->interface_given = json_object_get(config, "interface") != NULL;
    if (!self->interface_given && site->control_interface != NULL &&
        strcmp(site->control_interface, YK_INTERFACE_ANY) != 0) {
        snprintf(self->settings.interface, sizeof self->settings.interface, "%s",
                 site->control_interface);
    }
    return self;
}

static void free_driver(void *context)
{
    struct yk_igmp *self = context;

    yk_igmp_settings_fini(&self->settings);
    free(self);
}

static bool check_media(void *context, struct yk_slice media, struct yk_refusal *why)
{
    struct yk_igmp *self = context;

    return yk_igmp_media_read(&self->media, media, self->control_group, why);
}

static void stream_changed(void *self)
{
    yk_igmp_report_state(self);
}

static void picture_damaged(void *context)
{
    struct yk_igmp *self = context;

    self->env.request_key_frame(self->env.host);
}

/* ---- establishing the route */

static void end_process(struct yk_igmp *self)
{
    if (self->process != NULL) {
        self->ending = true;
        yk_process_stop(self->process);
    }
}

static void leave(struct yk_igmp *self)
{
    yk_igmp_screen_hold(self->screen);
    yk_igmp_arrival_stop(self->arrival);
    self->arrival = NULL;
    yk_igmp_leave(&self->membership);
}

static void release_route(struct yk_igmp *self)
{
    leave(self);
    self->at.index = 0;
    end_process(self);
}

/* Finds the interface again. If it has changed, the membership and the process that used the old
 * one are ended. */
static bool ensure_interface(struct yk_igmp *self)
{
    struct yk_igmp_interface found;

    if (self->at.index != 0 && yk_igmp_interface_holds(&self->at, &self->failure)) {
        return true;
    }
    if (!yk_igmp_interface_find(&found, self->settings.interface, self->media.group,
                                &self->failure)) {
        return false;
    }
    if (found.index != self->at.index) {
        leave(self);
    }
    if (self->at.index != 0 &&
        (found.index != self->at.index || (self->settings.command.uses_address &&
                                           found.address.s_addr != self->at.address.s_addr))) {
        end_process(self);
    }
    self->at = found;
    return true;
}

/* A switch forgets our membership when the cable is unplugged, and the kernel does not report it
 * again when the cable returns. The stream would be missing until the next query, a minute or
 * two later. */
static bool was_unplugged(const struct yk_igmp *self)
{
    struct yk_carrier carrier;

    return self->membership.fd >= 0 && yk_carrier_read(&carrier, self->at.index) && carrier.up &&
           carrier.changes != self->carrier_changes;
}

static bool ensure_membership(struct yk_igmp *self)
{
    struct yk_screen_selection selection = {.program = self->media.program,
                                            .has_hold = self->media.has_hold,
                                            .hold_ms = self->media.hold_ms};
    struct yk_carrier carrier;

    if (yk_igmp_is_joined(&self->membership, &self->failure)) {
        return true;
    }
    /* Read before joining, so that no change is missed. */
    yk_carrier_read(&carrier, self->at.index);
    self->carrier_changes = carrier.changes;
    leave(self);
    if (!yk_igmp_join(&self->membership, self->media.group, self->media.sender,
                      self->screen != NULL ? self->media.port : 0, &self->at, &self->failure)) {
        return false;
    }
    memcpy(selection.language, self->media.language, sizeof self->media.language);
    yk_igmp_screen_select(self->screen, selection);
    yk_igmp_screen_play(self->screen, self->membership.fd);
    if (self->screen == NULL) {
        self->arrival =
            yk_igmp_arrival_start(self->env.loop, &self->media, &self->at, self, stream_changed);
        if (self->arrival == NULL) {
            leave(self);
            return yk_refuse(&self->failure, YK_EXIT_INTERNAL, "stream: out of memory");
        }
    }
    self->env.log(self->env.host, YK_LOG_INFO, "joined %s on %s", self->media.text, self->at.name);
    return true;
}

static void on_process(void *context, enum yk_process_event event, const char *text);

/* A restart each second must not flood the log. The node logs the fault itself. */
static enum yk_log_level process_log_level(const struct yk_igmp *self, enum yk_log_level usual)
{
    return self->is_retrying ? YK_LOG_DEBUG : usual;
}

static bool start_process(struct yk_igmp *self, const char *const argv[])
{
    struct yk_spawn_how how = YK_SPAWN_STREAM;

    if (self->encoder != NULL) {
        how.input = yk_igmp_encoder_connect(self->encoder, yk_igmp_settings_url(&self->settings));
        if (how.input < 0) {
            return yk_refuse(
                &self->failure, YK_EXIT_INTERNAL,
                "yoke-encoder: cannot create its socket: %s; check memory and the open file limit",
                strerror(errno));
        }
    }
    self->process = yk_process_start(self->env.loop, argv, &how, self, on_process, &self->failure);
    self->ending = false;
    if (how.input > 0) {
        close(how.input);
    }
    return self->process != NULL;
}

static bool ensure_process(struct yk_igmp *self)
{
    char group[INET_ADDRSTRLEN], address[INET_ADDRSTRLEN], port[8];
    char sender[INET_ADDRSTRLEN], program[8];
    const char *values[YK_PLACEHOLDER_END] = {
        [YK_PLACEHOLDER_GROUP] = inet_ntop(AF_INET, &self->media.group, group, sizeof group),
        [YK_PLACEHOLDER_PORT] = port,
        [YK_PLACEHOLDER_ADDRESS] = inet_ntop(AF_INET, &self->at.address, address, sizeof address),
        [YK_PLACEHOLDER_ID] = self->env.site.node_id,
        [YK_PLACEHOLDER_SENDER] =
            self->media.sender.s_addr == 0
                ? ""
                : inet_ntop(AF_INET, &self->media.sender, sender, sizeof sender),
        [YK_PLACEHOLDER_PROGRAM] = program,
        [YK_PLACEHOLDER_LANGUAGE] = self->media.language,
    };
    const char **argv;
    bool ok;

    if (self->process != NULL ||
        (self->encoder != NULL && !yk_igmp_encoder_may_start(self->encoder))) {
        return true; /* when a process is ending, its end starts a new one */
    }
    snprintf(program, sizeof program, "%u", self->media.program);
    snprintf(port, sizeof port, "%u", self->media.port);
    argv = yk_igmp_settings_argv(&self->settings, values);
    if (argv == NULL) {
        return yk_refuse(&self->failure, YK_EXIT_INTERNAL, "stream process: out of memory");
    }
    ok = start_process(self, argv);
    free(argv);
    if (!ok) {
        return false;
    }
    self->env.log(self->env.host, process_log_level(self, YK_LOG_INFO), "started %s pid %d",
                  yk_process_name(self->process), (int)yk_process_id(self->process));
    return true;
}

/* Establishes what is missing, leaves everything else alone, and reports the result. */
static void converge(struct yk_igmp *self)
{
    bool has_network = !yk_igmp_needs_interface(self) || ensure_interface(self);

    if (has_network && was_unplugged(self)) {
        /* The kernel reports a group only for the first socket that joins it, so the membership
         * and the process must both leave it first. */
        leave(self);
        end_process(self);
    }
    if (has_network && !yk_igmp_is_ending(self)) {
        has_network = self->role != YK_ROLE_CONSUMER || ensure_membership(self);
    }
    self->lacks_network = !has_network;
    self->fault = has_network ? YK_FAULT_PROCESS_FAILED : YK_FAULT_NO_NETWORK;
    /* When a process is ending, this continues after its end. */
    if (has_network &&
        (yk_igmp_is_ending(self) || self->settings.command.count == 0 || ensure_process(self))) {
        self->failure.text[0] = 0; /* clears failures that were corrected on the way */
    }
    yk_igmp_report_state(self);
}

static void encoder_changed(void *context)
{
    struct yk_igmp *self = context;
    bool may_start = yk_igmp_encoder_pop_restart(self->encoder) || self->failure.text[0] == 0;

    if (yk_igmp_encoder_status(self->encoder)->is_sending) {
        self->is_retrying = false;
    }
    if (self->wanted && self->process == NULL && may_start) {
        converge(self); /* it may start now */
    } else {
        yk_igmp_report_state(self);
    }
}

static void poll_driver(void *context)
{
    struct yk_igmp *self = context;

    if (self->wanted && (self->lacks_network || !yk_igmp_renew(&self->membership) ||
                         (self->failure.text[0] == 0 && was_unplugged(self)))) {
        converge(self);
    } else {
        yk_igmp_report_state(self);
    }
}

static void attach(void *context, uint64_t generation, struct yk_slice json)
{
    struct yk_igmp *self = context;
    struct yk_igmp_media media;

    self->generation = generation;
    self->failure.text[0] = 0;
    if (!yk_igmp_media_read(&media, json, self->control_group, &self->failure)) {
        self->fault = YK_FAULT_BAD_MEDIA;
        self->wanted = false;
        release_route(self);
        yk_igmp_report_state(self);
        return;
    }
    if (self->wanted && !yk_igmp_media_equal(&media, &self->media)) {
        release_route(self);
    }
    if (!self->wanted && media.warning[0] != 0) {
        self->env.log(self->env.host, YK_LOG_WARNING, "%s", media.warning);
    }
    self->wanted = true;
    self->media = media;
    converge(self);
}

static void detach(void *context, uint64_t generation, enum yk_detach_reason reason)
{
    struct yk_igmp *self = context;

    /* A previous run left nothing to release: its membership ended with its socket, and the kernel
     * ended its process. */
    self->generation = generation;
    self->failure.text[0] = 0;
    self->wanted = false;
    release_route(self);
    if (self->screen != NULL && reason == YK_DETACH_UNPAIR) {
        yk_igmp_screen_clear(self->screen);
    }
    if (self->process == NULL) {
        yk_igmp_report(self, YK_REPORT_IDLE, 0, "");
    } /* otherwise IDLE is reported when the process has ended */
}

static void process_overdue(struct yk_igmp *self)
{
    struct yk_refusal why;

    if (self->closed != NULL) {
        yk_process_abandon(self->process);
        return;
    }
    yk_igmp_refuse_process(self, "is still running after SIGKILL; check its state with ps", &why);
    yk_igmp_report(self, YK_REPORT_ERROR, YK_FAULT_BIT(YK_FAULT_PROCESS_FAILED), why.text);
}

static void process_ended(struct yk_igmp *self, const char *how)
{
    const struct yk_process_end *end = yk_process_end(self->process);
    bool started = end->way != YK_PROCESS_UNSTARTED;

    self->is_retrying = self->encoder != NULL && end->way == YK_PROCESS_EXITED &&
                        end->number == YK_EXIT_NOT_YET &&
                        yk_igmp_encoder_restart_soon(self->encoder);
    self->env.log(self->env.host,
                  process_log_level(self, self->ending ? YK_LOG_INFO : YK_LOG_WARNING), "%s", how);
    self->process = NULL;
    if (self->closed != NULL) {
        self->closed(self->env.host);
    } else if (!self->wanted) {
        yk_igmp_report_state(self);
    } else if (self->ending) {
        converge(self);
    } else if (self->is_retrying) {
        const struct yk_encoder_problem *failure = yk_igmp_encoder_failure(self->encoder);

        self->fault = failure->code;
        yk_refuse(&self->failure, YK_EXIT_NOT_YET, "%s", failure->detail);
        yk_igmp_report_state(self);
    } else {
        self->fault = YK_FAULT_PROCESS_FAILED;
        yk_refuse(&self->failure, YK_EXIT_CONFIG, "%s%s", how,
                  started                 ? ""
                  : self->encoder != NULL ? "; install the package yoke-encoder"
                                          : "; install it, or correct driver.command");
        yk_igmp_report_state(self);
    }
}

static void on_process(void *context, enum yk_process_event event, const char *text)
{
    struct yk_igmp *self = context;

    switch (event) {
    case YK_PROCESS_OUTPUT:
        self->env.log(self->env.host, process_log_level(self, YK_LOG_INFO), "%s output: %s",
                      yk_process_name(self->process), text);
        break;
    case YK_PROCESS_SETTLED:
        yk_igmp_report_state(self);
        break;
    case YK_PROCESS_ENDED:
        process_ended(self, text);
        break;
    case YK_PROCESS_OVERDUE:
        process_overdue(self);
        break;
    }
}

static bool open_driver(void *context, const struct yk_driver_env *env, struct yk_refusal *why)
{
    struct yk_igmp *self = context;

    self->env = *env;
    if (self->settings.has_screen) {
        self->screen = yk_igmp_screen_open(env->loop, env->site.node_id, self, stream_changed,
                                           picture_damaged);
    }
    if (self->settings.has_encoder) {
        self->encoder = yk_igmp_encoder_open(env->loop, self, encoder_changed);
    }
    return (self->settings.has_screen == (self->screen != NULL) &&
            self->settings.has_encoder == (self->encoder != NULL)) ||
           yk_refuse(why, YK_EXIT_INTERNAL, "driver: out of memory");
}

static void see_stream(void *context, struct yk_stream_seen *stream)
{
    struct yk_igmp *self = context;

    if (self->arrival != NULL) {
        yk_igmp_arrival_see(self->arrival, stream);
    } else if (self->screen != NULL) {
        yk_igmp_screen_see(self->screen, stream);
    }
}

static void refresh(void *context)
{
    struct yk_igmp *self = context;

    if (self->encoder != NULL) {
        yk_igmp_encoder_refresh(self->encoder);
    }
}

static bool say(void *context, const char *text, bool is_large)
{
    struct yk_igmp *self = context;

    return self->screen != NULL && yk_igmp_screen_say(self->screen, text, is_large);
}

static void close_driver(void *context, void (*closed)(void *host))
{
    struct yk_igmp *self = context;

    self->wanted = false;
    release_route(self);
    if (self->screen != NULL) {
        yk_igmp_screen_close(self->screen);
    }
    if (self->encoder != NULL) {
        yk_igmp_encoder_close(self->encoder);
        self->encoder = NULL;
    }
    if (self->process == NULL) {
        closed(self->env.host);
    } else {
        self->closed = closed;
    }
}

static void survey(void *context, void (*note)(const char *line))
{
    struct yk_igmp *self = context;

    if (self->settings.has_encoder) {
        yk_igmp_encoder_survey(&self->settings, note);
    }
    if (self->media.warning[0] != 0) {
        note(self->media.warning);
    }
}

const struct yk_driver_ops yk_driver_igmp = {
    .name = "igmp",
    .stop_limit_ms = STOP_LIMIT_MS,
    .parse = parse,
    .check_media = check_media,
    .open = open_driver,
    .attach = attach,
    .detach = detach,
    .poll = poll_driver,
    .see_stream = see_stream,
    .refresh = refresh,
    .say = say,
    .close = close_driver,
    .free = free_driver,
    .survey = survey,
};
