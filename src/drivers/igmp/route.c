/* Establishes and releases the route: interface, membership and stream process. */
#include <arpa/inet.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "drivers/igmp/carrier.h"
#include "drivers/igmp/igmp_internal.h"

void yk_igmp_stream_changed(void *self)
{
    yk_igmp_report_state(self);
}

void yk_igmp_decryption_failed(void *context, const char *notice)
{
    struct yk_igmp *self = context;
    struct yk_driver_credentials ours = self->env.credentials(self->env.host);

    if (yk_igmp_standby_use(self->standby) != YK_FALLBACK_UNUSED) {
        yk_igmp_standby_follow(self->standby, notice);
    } else if (self->membership.fd >= 0 && yk_igmp_sealing_follow(self, &self->media, ours.source,
                                                                  ours.is_source_live, notice)) {
        yk_igmp_standby_source_changed(self->standby);
        yk_igmp_screen_play(self->screen, self->membership.fd, &self->media);
        self->env.request_key_frame(self->env.host);
    }
}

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

void yk_igmp_release_route(struct yk_igmp *self)
{
    leave(self);
    self->at.index = 0;
    self->runs.has_failed = self->runs.has_failed_young = false;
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
    yk_igmp_screen_play(self->screen, self->membership.fd, &self->media);
    if (self->screen == NULL) {
        self->arrival = yk_igmp_arrival_start(self->env.loop, &self->media, &self->at, self,
                                              yk_igmp_stream_changed);
        if (self->arrival == NULL) {
            leave(self);
            return yk_refuse(&self->failure, YK_EXIT_INTERNAL, "stream: out of memory");
        }
    }
    self->env.log(self->env.host, YK_LOG_INFO, "joined %s on %s", self->media.text, self->at.name);
    return true;
}

static void on_process(void *context, enum yk_process_event event, const char *text);

/* A process that has run for this long has recovered, whatever ended the one before. */
static bool is_young(const struct yk_igmp *self)
{
    return uv_hrtime() < self->runs.started_at + YK_RETRY_MAX;
}

static void note_end(struct yk_igmp *self, const struct yk_process_end *end)
{
    self->runs.has_failed = !self->ending;
    self->runs.has_failed_young = !self->ending && is_young(self);
    self->runs.end = *end;
}

void yk_igmp_last_line(void *context, char line[YK_PROCESS_QUOTE_MAX])
{
    const struct yk_igmp *self = context;

    if (self->encoder == NULL && self->runs.has_failed &&
        (self->process == NULL || is_young(self))) {
        yk_process_quote(line, self->runs.end.last_line);
    }
}

/* A restart each second must not flood the log. The node logs the fault itself. */
static bool is_retry(const struct yk_igmp *self)
{
    return self->is_retrying || (self->runs.has_failed_young && is_young(self));
}

static bool start_process(struct yk_igmp *self, const char *const argv[])
{
    struct yk_spawn_how how = YK_SPAWN_STREAM;
    int error;

    self->runs.started_at = uv_hrtime();
    how.folder = yk_igmp_settings_make_cache(&self->settings, &error);
    if (error != 0) {
        yk_run_log_step(&self->runs.log, &self->env, is_retry(self), YK_LOG_WARNING,
                        "%s: %s; videos are encoded live until the source restarts", how.folder,
                        strerror(error));
    }
    if (self->encoder != NULL) {
        char packet[YK_SOURCE_PACKET_MAX];
        bool is_encrypted = yk_igmp_sealing_applies(self);
        struct yk_sealer sealer =
            is_encrypted ? yk_igmp_sealing_next_run(self) : (struct yk_sealer){0};
        const char *url = self->settings.encoder.kind->type == YK_SOURCE_PAGE
                              ? yk_encoder_settings_write_source(packet, &self->settings.encoder)
                              : yk_igmp_tv_channel_url(self, packet);

        how.input = yk_igmp_encoder_connect(self->encoder, url, is_encrypted ? &sealer : NULL);
        if (how.input < 0) {
            return yk_refuse(
                &self->failure, YK_EXIT_INTERNAL,
                "yoke-encoder: cannot create its socket: %s; check memory and the open file limit",
                strerror(errno));
        }
        yk_igmp_tv_channel_send(self);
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
    char sender[INET_ADDRSTRLEN], program[8], ttl[4];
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
        [YK_PLACEHOLDER_TTL] = ttl,
    };
    const char **argv;
    bool ok;

    if (self->process != NULL) {
        return true; /* when a process is ending, its end starts a new one */
    }
    snprintf(program, sizeof program, "%u", self->media.program);
    snprintf(port, sizeof port, "%u", self->media.port);
    snprintf(ttl, sizeof ttl, "%u", self->media.ttl);
    argv = yk_igmp_settings_argv(&self->settings, values, yk_igmp_sealing_applies(self));
    if (argv == NULL) {
        return yk_refuse(&self->failure, YK_EXIT_INTERNAL, "stream process: out of memory");
    }
    ok = start_process(self, argv);
    free(argv);
    if (!ok) {
        return false;
    }
    yk_run_log_step(&self->runs.log, &self->env, is_retry(self), YK_LOG_INFO, "started %s pid %d",
                    yk_process_name(self->process), (int)yk_process_id(self->process));
    return true;
}

void yk_igmp_converge(struct yk_igmp *self)
{
    bool has_network;

    if (yk_igmp_sealing_is_due(self)) {
        end_process(self); /* it has the old key, or none */
        if (!yk_igmp_sealing_renew(self)) {
            self->fault = YK_FAULT_PROCESS_FAILED;
            yk_igmp_report_state(self);
            return;
        }
    }
    has_network = !yk_igmp_needs_interface(self) || ensure_interface(self);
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

bool yk_igmp_needs_repair(struct yk_igmp *self)
{
    return self->lacks_network || yk_igmp_sealing_is_due(self) ||
           !yk_igmp_renew(&self->membership) || (self->failure.text[0] == 0 && was_unplugged(self));
}

void yk_igmp_replace_hung_encoder(struct yk_igmp *self)
{
    unsigned seconds = yk_igmp_encoder_count_silence(self->encoder, self->process);

    if (seconds > 0) {
        self->env.log(self->env.host, YK_LOG_WARNING,
                      "%s pid %d is hung: it has reported nothing for %u s; restarting it",
                      yk_process_name(self->process), (int)yk_process_id(self->process), seconds);
        end_process(self);
    }
}

static void process_overdue(struct yk_igmp *self)
{
    struct yk_refusal why;

    if (self->closed != NULL) {
        yk_process_abandon(self->process);
        return;
    }
    yk_igmp_refuse_process(self, "is still running after SIGKILL; check its state with ps", &why);
    yk_igmp_report(self, YK_REPORT_ERROR, YK_FAULTS(YK_FAULT_PROCESS_FAILED), why.text);
}

/* yoke's encoder prints no secrets. */
static bool needs_mark(const struct yk_igmp *self)
{
    return self->encoder == NULL;
}

static void process_ended(struct yk_igmp *self, const char *how)
{
    const struct yk_process_end *end = yk_process_end(self->process);
    bool started = end->way != YK_PROCESS_UNSTARTED;
    char reason[YK_PROCESS_HOW_MAX];

    yk_process_with_last_line(reason, self->process, needs_mark(self));
    self->is_retrying = self->encoder != NULL && end->way == YK_PROCESS_EXITED &&
                        end->number == YK_EXIT_NOT_YET &&
                        yk_igmp_encoder_restart_soon(self->encoder);
    yk_run_log_step(&self->runs.log, &self->env, is_retry(self) && !self->ending,
                    self->ending || self->is_retrying ? YK_LOG_INFO : YK_LOG_WARNING, "%s", reason);
    note_end(self, end);
    self->process = NULL;
    if (self->closed != NULL) {
        self->closed(self->env.host);
    } else if (!self->wanted) {
        yk_igmp_report_state(self);
    } else if (self->ending) {
        yk_igmp_converge(self);
    } else if (self->is_retrying) {
        const struct yk_encoder_problem *failure = yk_igmp_encoder_failure(self->encoder);

        self->fault = failure->code;
        yk_refuse(&self->failure, YK_EXIT_NOT_YET, "%s", failure->detail);
        yk_igmp_report_state(self);
    } else {
        self->fault = YK_FAULT_PROCESS_FAILED;
        if (self->encoder != NULL) {
            yk_refuse(&self->failure, YK_EXIT_CONFIG, "%s%s", reason,
                      started ? "" : "; " YK_IGMP_INSTALL_ENCODER);
        } else if (started) {
            yk_refuse(&self->failure, YK_EXIT_CONFIG,
                      "%s; see the log of yoke-agent@%s on its host", how, self->env.site.node_id);
        } else {
            yk_refuse(&self->failure, YK_EXIT_CONFIG, "%s; install it, or correct driver.command",
                      how);
        }
        yk_igmp_report_state(self);
    }
}

static void on_process(void *context, enum yk_process_event event, const char *text)
{
    struct yk_igmp *self = context;

    switch (event) {
    case YK_PROCESS_OUTPUT:
        yk_run_log_output(&self->runs.log, &self->env, is_retry(self),
                          yk_process_name(self->process),
                          needs_mark(self) ? YK_PROCESS_MARK(text) : text);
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
