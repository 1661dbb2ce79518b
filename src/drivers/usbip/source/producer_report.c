/* Announces the producer's bound devices, and reports its state to the host. */
#include <arpa/inet.h>
#include <stdio.h>

#include "base/interface.h"
#include "drivers/usbip/source/producer_internal.h"

/* ---- media */

bool yk_usbip_producer_address(const struct producer *self, struct in_addr *address)
{
    int ifindex;

    return yk_interface_for_group(self->control_interface, self->env.site.control_group, &ifindex,
                                  address) &&
           address->s_addr != 0;
}

/* Finds the address that consumers connect to; "" while there is none. */
static void find_host(const struct producer *self, char host[INET_ADDRSTRLEN])
{
    struct in_addr address;

    snprintf(host, INET_ADDRSTRLEN, "%s", self->settings.host);
    if (host[0] == 0 && yk_usbip_producer_address(self, &address)) {
        inet_ntop(AF_INET, &address, host, INET_ADDRSTRLEN);
    }
}

struct yk_usbip_facts yk_usbip_producer_facts(const struct producer *self, const char *host)
{
    return (struct yk_usbip_facts){.settings = &self->settings,
                                   .binder = &self->binder,
                                   .view = &self->view,
                                   .skipped = &self->skipped,
                                   .host = host,
                                   .interface = self->control_interface,
                                   .trouble = self->trouble.text,
                                   .loaded = self->loaded,
                                   .daemon = self->daemon.process,
                                   .daemon_end = self->daemon.end};
}

static void announce(struct producer *self, const struct yk_usbip_facts *facts)
{
    char media[YK_FRAME_MAX] = "";
    bool is_stopping = self->stage != YK_USBIP_OFFERING;
    bool may_offer = self->binder.on && facts->host[0] != 0 && self->view.other_listener == 0;

    if (!is_stopping && may_offer) {
        yk_usbip_media_text(media, facts, false);
    }
    if (is_stopping || (may_offer && self->has_lingering && media[0] == 0)) {
        /* A port keeps its imports if there are no media. */
        snprintf(media, sizeof media,
                 "{\"busids\":[],\"host\":\"%s\",\"%s\":%u,\"withdrawn\":true}", facts->host,
                 self->settings.encrypt ? "tls_port" : "port", self->settings.port);
    }
    if (strcmp(media, self->media) != 0) {
        memcpy(self->media, media, sizeof media);
        self->env.announce(self->env.host, media);
    }
}

/* ---- reports */

bool yk_usbip_producer_is_working(const struct producer *self)
{
    return self->act.busy || self->saver.busy;
}

static void report(struct producer *self, enum yk_report status,
                   const char text[YK_USBIP_MESSAGE_MAX])
{
    self->answered = true;
    self->status = status;
    memcpy(self->text, text, YK_USBIP_MESSAGE_MAX);
    self->env.report(self->env.host, self->generation, status,
                     status == YK_REPORT_ERROR ? YK_FAULTS(YK_FAULT_USB_FAILED) : YK_NO_FAULTS,
                     self->text);
}

void yk_usbip_producer_report(struct producer *self, bool again)
{
    char host[INET_ADDRSTRLEN], text[YK_USBIP_MESSAGE_MAX];
    enum yk_report status = YK_REPORT_PENDING;
    struct yk_usbip_facts facts;
    bool rechecks =
        self->act.busy && self->act.item->use[0] != 0; /* the problem stands meanwhile */
    bool waits = (yk_usbip_producer_is_working(self) && !rechecks) ||
                 yk_usbip_binder_is_unsettled(&self->binder);

    if (self->stage == YK_USBIP_HANDING_OVER) {
        report(self, YK_REPORT_IDLE, (char[YK_USBIP_MESSAGE_MAX]){});
        return;
    }
    if (self->answered && yk_usbip_binder_is_unsettled(&self->binder)) {
        if (again) {
            report(self, self->status, self->text);
        }
        return;
    }
    find_host(self, host);
    facts = yk_usbip_producer_facts(self, host);
    announce(self, &facts);
    if (self->is_attached && self->server.obstacle.text[0] != 0) {
        status = YK_REPORT_ERROR;
        snprintf(text, sizeof text, "%.*s", (int)sizeof text - 1, self->server.obstacle.text);
    } else if (!self->binder.on) {
        if (!yk_usbip_release_text(&facts, &status, text)) {
            if (!again) {
                return;
            }
            status = YK_REPORT_PENDING;
            strcpy(text, "releasing the devices");
        }
    } else if (self->stage != YK_USBIP_OFFERING) {
        strcpy(text, "stopping; waiting for the port to flush its disks");
    } else {
        yk_usbip_problem_text(&facts, text, &waits);
        if (waits) {
            strcpy(text,
                   self->act.busy || self->saver.busy ? "binding the devices" : "querying usbipd");
        } else if (text[0] != 0) {
            status = YK_REPORT_ERROR;
        } else {
            status = YK_REPORT_ACTIVE;
            yk_usbip_evidence_text(&facts, text);
        }
    }
    if (again || !self->answered || status != self->status || strcmp(text, self->text) != 0) {
        report(self, status, text);
    }
}
