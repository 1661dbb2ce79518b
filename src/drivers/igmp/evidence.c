#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>

#include "drivers/igmp/carrier.h"
#include "drivers/igmp/igmp_internal.h"

static bool has_command(const struct yk_igmp *self)
{
    return self->settings.command.count > 0;
}

bool yk_igmp_needs_interface(const struct yk_igmp *self)
{
    return self->role == YK_ROLE_CONSUMER ||
           (self->interface_given && self->settings.interface[0] != 0) ||
           self->settings.command.uses_address;
}

static bool has_interface(const struct yk_igmp *self)
{
    return self->at.index != 0;
}

void yk_igmp_report(struct yk_igmp *self, enum yk_report status, yk_faults faults,
                    const char *detail)
{
    self->env.report(self->env.host, self->generation, status, faults, detail);
}

/* Multicast loops back without a carrier, so a source still reaches a screen on its own host. */
static bool plays_without_carrier(const struct yk_igmp *self)
{
    return self->screen != NULL && !yk_igmp_standby_is_in_use(self->standby) &&
           yk_igmp_screen_shows(self->screen, &(yk_faults){0}, (char[YK_REFUSAL_MAX]){0});
}

/* Checks interface and membership in the kernel. */
static bool is_attached(struct yk_igmp *self, struct yk_refusal *why)
{
    struct yk_carrier carrier;

    if (!yk_igmp_needs_interface(self)) {
        return true;
    }
    if (!has_interface(self)) {
        return yk_refuse(why, YK_EXIT_CONFIG, "interface: not found yet; retrying");
    }
    if (!yk_igmp_interface_holds(&self->at, why)) {
        return false;
    }
    if (self->role == YK_ROLE_CONSUMER && !yk_igmp_is_joined(&self->membership, why)) {
        return false;
    }
    return (yk_carrier_read(&carrier, self->at.index) && carrier.up) ||
           plays_without_carrier(self) ||
           yk_refuse(why, YK_EXIT_CONFIG, "interface \"%s\": no carrier; check cable and switch",
                     self->at.name);
}

bool yk_igmp_refuse_process(const struct yk_igmp *self, const char *what, struct yk_refusal *why)
{
    return yk_refuse(why, YK_EXIT_CONFIG, "%s pid %d %s", yk_process_name(self->process),
                     (int)yk_process_id(self->process), what);
}

bool yk_igmp_is_ending(const struct yk_igmp *self)
{
    return self->process != NULL && yk_process_state(self->process) == YK_PROCESS_ENDS;
}

/* True while a consumer's player shows pictures or, if that is not known, while the stream
 * arrives. */
static bool has_stream(const struct yk_igmp *self, yk_faults *faults, char text[YK_REFUSAL_MAX])
{
    if (self->screen != NULL && yk_igmp_standby_is_in_use(self->standby)) {
        *faults = yk_igmp_standby_explain(self->standby, text);
        return yk_faults_has(*faults, YK_FAULT_OFF_HOURS);
    }
    return self->screen != NULL ? yk_igmp_screen_shows(self->screen, faults, text)
                                : yk_igmp_stream_arrives(self->arrival, faults, text);
}

static bool is_running(const struct yk_igmp *self, yk_faults *faults, struct yk_refusal *why)
{
    if (!has_command(self)) {
        return true;
    }
    if (self->process == NULL) {
        return yk_refuse(why, YK_EXIT_CONFIG, "no stream process; restarting it");
    }
    switch (yk_process_state(self->process)) {
    case YK_PROCESS_STARTS:
        return yk_igmp_refuse_process(self, "is starting", why);
    case YK_PROCESS_STOPPED:
        *faults = YK_FAULTS(YK_FAULT_PROCESS_PAUSED);
        return yk_igmp_refuse_process(self, "is stopped by a signal; resume it with kill -CONT",
                                      why);
    case YK_PROCESS_RUNS:
    case YK_PROCESS_ENDS:
        break;
    }
    if (self->encoder != NULL && !yk_igmp_encoder_status(self->encoder)->is_sending) {
        *faults = YK_FAULTS(YK_FAULT_ENCODER_SILENT);
        return yk_igmp_refuse_process(self, "is not sending; check its input and the network", why);
    }
    return true;
}

/* Many players show nothing without one, and report no error. */
static bool has_display(void)
{
    return getenv("DISPLAY") != NULL || getenv("WAYLAND_DISPLAY") != NULL;
}

/* Adds the problems of an encoder that is sending. They replace the usual evidence, which would
 * leave them too little room in a report. */
static void add_encoder_problems(const struct yk_igmp *self, yk_faults *faults,
                                 char text[YK_REFUSAL_MAX])
{
    const struct yk_encoder_status *status = yk_igmp_encoder_status(self->encoder);
    const struct yk_encoder_problem *problems[] = {&status->fault, &status->reduction,
                                                   &status->warning};

    for (size_t i = 0; i < 3; i++) {
        if (problems[i]->code == YK_FAULT_NONE) {
            continue;
        }
        if (!yk_faults_any(*faults) && yk_fault_is(problems[i]->code, YK_IS_SELF_DESCRIBED)) {
            text[0] = '\0';
        } else if (!yk_faults_any(*faults)) {
            snprintf(text, YK_REFUSAL_MAX, "%s announced", self->media.text);
        }
        yk_faults_add(faults, problems[i]->code);
        yk_append(text, YK_REFUSAL_MAX, ", ", "%s", problems[i]->detail);
    }
    if (yk_faults_has(*faults, YK_FAULT_NO_PRESENTER)) {
        yk_faults_add(faults, YK_FAULT_OFF_HOURS); /* sends screens to their fallback */
    }
}

static void report_evidence(struct yk_igmp *self)
{
    char text[YK_REFUSAL_MAX], stream[YK_REFUSAL_MAX];
    char address[INET_ADDRSTRLEN];
    yk_faults faults = YK_NO_FAULTS;
    size_t used = (size_t)snprintf(text, sizeof text, "%s %s", self->media.text,
                                   self->role == YK_ROLE_CONSUMER ? "joined" : "announced");

    if (has_interface(self)) {
        inet_ntop(AF_INET, &self->at.address, address, sizeof address);
        used += (size_t)snprintf(text + used, sizeof text - used, " on %s (%s)", self->at.name,
                                 address);
    }
    if (self->role == YK_ROLE_CONSUMER) {
        has_stream(self, &faults, stream);
        if (yk_faults_any(yk_faults_in(faults, YK_IS_SELF_DESCRIBED))) {
            yk_igmp_report(self, YK_REPORT_ACTIVE, faults, stream);
            return;
        }
        used += (size_t)snprintf(text + used, sizeof text - used, ", %.*s", YK_REPORT_DETAIL_MAX,
                                 stream);
    }
    if (self->process != NULL) {
        snprintf(text + used, sizeof text - used, ", %s pid %d running%s",
                 yk_process_name(self->process), (int)yk_process_id(self->process),
                 self->role == YK_ROLE_CONSUMER && !has_display() ? ", started without DISPLAY"
                                                                  : "");
    } else if (self->role == YK_ROLE_PRODUCER) {
        snprintf(text + used, sizeof text - used, ", no stream process configured");
    }
    if (self->encoder != NULL) {
        add_encoder_problems(self, &faults, text);
    }
    yk_igmp_report(self, YK_REPORT_ACTIVE, faults, text);
}

void yk_igmp_report_state(struct yk_igmp *self)
{
    const struct yk_encoder_problem *input =
        self->encoder != NULL ? yk_igmp_encoder_failure(self->encoder) : NULL;
    struct yk_refusal why;
    yk_faults faults = YK_NO_FAULTS;

    if (self->failure.text[0] != 0) {
        yk_igmp_report(self, YK_REPORT_ERROR, YK_FAULTS(self->fault), self->failure.text);
    } else if (self->wanted && !yk_igmp_is_ending(self)) {
        if (!is_attached(self, &why)) {
            yk_igmp_report(self, YK_REPORT_PENDING, YK_FAULTS(YK_FAULT_NO_NETWORK), why.text);
        } else if (input != NULL) {
            yk_igmp_report(self, YK_REPORT_ERROR, YK_FAULTS(input->code), input->detail);
        } else if (is_running(self, &faults, &why) &&
                   (self->role != YK_ROLE_CONSUMER || has_stream(self, &faults, why.text))) {
            report_evidence(self);
        } else {
            yk_igmp_report(self, YK_REPORT_PENDING, faults, why.text);
        }
    } else if (self->process != NULL) {
        yk_igmp_refuse_process(self, self->wanted ? "is restarting" : "is stopping", &why);
        yk_igmp_report(self, YK_REPORT_PENDING, YK_NO_FAULTS, why.text);
    } else {
        yk_igmp_report(self, YK_REPORT_IDLE, YK_NO_FAULTS, "");
    }
}
