/* Reports the consumer's state to the host. */
#include <stdio.h>

#include "drivers/usbip/port/consumer_internal.h"

static void report(struct consumer *self, enum yk_report status, const char text[YK_USBIP_TEXT_MAX])
{
    yk_faults faults = status == YK_REPORT_ERROR && self->refused.text[0] != 0 &&
                               yk_usbip_find_kept(&self->reconciler) == nullptr
                           ? YK_FAULTS(self->refused_as)
                           : yk_usbip_verdict_faults(&self->reconciler, status);

    self->answered = true;
    self->status = status;
    memcpy(self->text, text, sizeof self->text);
    self->env.report(self->env.host, self->generation, status, faults, self->text);
}

void yk_usbip_consumer_report(struct consumer *self, bool again)
{
    char text[YK_USBIP_TEXT_MAX];
    enum yk_report status;

    if (self->closed != NULL) {
        return;
    }
    yk_usbip_expire_notice(&self->reconciler, uv_hrtime());
    status = yk_usbip_verdict(&self->reconciler, &self->seen, text);
    if (self->reconciler.wanted.is_withdrawn && status == YK_REPORT_IDLE) {
        status = YK_REPORT_PENDING;
        yk_append(text, sizeof text, "; ", "the source is stopping");
    }
    if (self->trouble.text[0] != 0 || (self->refused.text[0] != 0 && status == YK_REPORT_IDLE)) {
        const struct yk_refusal *why = self->trouble.text[0] != 0 ? &self->trouble : &self->refused;

        status = YK_REPORT_ERROR;
        snprintf(text, sizeof text, "%.*s", (int)sizeof text - 1, why->text);
    }
    if (status == YK_REPORT_ERROR && self->link.loss[0] != 0) {
        yk_append(text, sizeof text, "; ", "%s", self->link.loss);
    }
    if (!again && self->reconciler.wanted.count == 0 && !self->reconciler.wanted.is_withdrawn &&
        status == YK_REPORT_PENDING) {
        return;
    }
    if (again || !self->answered || status != self->status || strcmp(text, self->text) != 0) {
        report(self, status, text);
    }
}
