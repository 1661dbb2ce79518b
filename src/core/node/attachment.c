#include "core/node/attachment.h"

#include <string.h>

void yk_attachment_init(struct yk_attachment *attachment, yk_time now)
{
    memset(attachment, 0, sizeof *attachment);
    attachment->phase = YK_ATTACHMENT_FREE;
    attachment->poll_due = now + YK_DRIVER_POLL;
    attachment->old_route_until = YK_TIME_NEVER;
    yk_backoff_reset(&attachment->retry);
}

static struct yk_slice text_slice(const struct yk_text *text)
{
    return (struct yk_slice){text->bytes, text->size};
}

/* Copies as much of a driver's text as fits. Text that is not valid UTF-8 cannot be sent, so
 * another text replaces it. */
static void set_detail(struct yk_attachment *attachment, struct yk_report_detail detail)
{
    struct yk_slice text = detail.text;

    attachment->faults = detail.faults;
    if (!yk_utf8_valid(text, NULL)) {
        text = yk_slice_of("(the driver's text is not UTF-8)");
    }
    attachment->detail.size = yk_utf8_cut(text, YK_REPORT_DETAIL_MAX);
    if (attachment->detail.size > 0) {
        memcpy(attachment->detail.bytes, text.data, attachment->detail.size);
    }
}

static void clear_detail(struct yk_attachment *attachment)
{
    attachment->detail.size = 0;
    attachment->faults = YK_NO_FAULTS;
}

static void ask_attach(struct yk_attachment *attachment, struct yk_outbox *outbox)
{
    attachment->phase = YK_ATTACHMENT_ATTACHING;
    attachment->old_route_until = YK_TIME_NEVER;
    yk_outbox_attach(outbox, ++attachment->generation,
                     (struct yk_slice){attachment->media, attachment->media_size});
}

static void ask_detach(struct yk_attachment *attachment, struct yk_outbox *outbox)
{
    attachment->phase = YK_ATTACHMENT_RELEASING;
    yk_outbox_detach(outbox, ++attachment->generation, attachment->reason);
}

static bool may_hold_media(const struct yk_attachment *attachment)
{
    return attachment->phase >= YK_ATTACHMENT_ATTACHING;
}

static bool is_releasing(const struct yk_attachment *attachment)
{
    return attachment->phase == YK_ATTACHMENT_RELEASING || attachment->phase == YK_ATTACHMENT_STUCK;
}

bool yk_attachment_has_failed_release(const struct yk_attachment *attachment)
{
    return attachment->failing && is_releasing(attachment);
}

static void start_afresh(struct yk_attachment *attachment)
{
    attachment->failing = false;
    yk_backoff_reset(&attachment->retry);
    clear_detail(attachment);
}

static void begin_release(struct yk_attachment *attachment, enum yk_detach_reason reason,
                          struct yk_outbox *outbox)
{
    start_afresh(attachment);
    attachment->is_attach_deferred = false;
    attachment->reason = reason;
    if (reason == YK_DETACH_UNPAIR || reason == YK_DETACH_STOP) {
        attachment->old_route_until = YK_TIME_NEVER;
    }
    ask_detach(attachment, outbox);
}

/* True when this media is attached, or is to be attached. */
static bool serves(const struct yk_attachment *attachment, struct yk_slice media)
{
    return yk_slice_equal(media, (struct yk_slice){attachment->media, attachment->media_size});
}

static void change_media(struct yk_attachment *attachment, struct yk_outbox *outbox)
{
    if (!attachment->is_divisible) {
        begin_release(attachment, YK_DETACH_REPLACE, outbox);
        return;
    }
    start_afresh(attachment);
    attachment->phase = YK_ATTACHMENT_ATTACHING;
    attachment->is_attach_deferred = true;
}

void yk_attachment_limit_old_route(struct yk_attachment *attachment, yk_time now)
{
    /* USB devices are released whatever the reason. */
    if (!attachment->is_divisible &&
        (attachment->reason == YK_DETACH_REPLACE || attachment->reason == YK_DETACH_RESTART)) {
        attachment->old_route_until = now + YK_REPLACE_WAIT;
    }
}

void yk_attachment_expire_old_route(struct yk_attachment *attachment, struct yk_outbox *outbox)
{
    if (attachment->phase == YK_ATTACHMENT_FREE && outbox->now >= attachment->old_route_until) {
        begin_release(attachment, YK_DETACH_UNPAIR, outbox);
    }
}

/* An appliance that cannot be parked can still confirm a replacement. An earlier failure stays
 * visible until it does. */
static void repeat_as_replacement(struct yk_attachment *attachment, struct yk_outbox *outbox)
{
    attachment->reason = YK_DETACH_REPLACE;
    yk_attachment_limit_old_route(attachment, outbox->now);
    yk_backoff_reset(&attachment->retry);
    ask_detach(attachment, outbox);
}

void yk_attachment_attach(struct yk_attachment *attachment, struct yk_slice media,
                          struct yk_outbox *outbox)
{
    bool same = serves(attachment, media);

    attachment->wanted = true;
    attachment->media_size = media.size;
    if (media.size > 0) {
        memmove(attachment->media, media.data, media.size);
    }
    if (is_releasing(attachment)) {
        if (attachment->reason == YK_DETACH_UNPAIR) {
            repeat_as_replacement(attachment, outbox);
        }
        return; /* it is attached after the driver confirms the release */
    }
    if (may_hold_media(attachment) && !same) {
        change_media(attachment, outbox);
        return;
    }
    start_afresh(attachment);
    ask_attach(attachment, outbox);
}

void yk_attachment_announced(struct yk_attachment *attachment, struct yk_outbox *outbox)
{
    if (attachment->is_attach_deferred) {
        attachment->is_attach_deferred = false;
        ask_attach(attachment, outbox);
    }
}

/* Some backends (an appliance) are released only by tuning them to something else. A
 * detach for another reason leaves their old picture on the screen, so an unpair after it
 * needs a detach of its own. So does the first, for a picture that yoke did not select. */
static bool unpair_needs_more(const struct yk_attachment *attachment, enum yk_detach_reason reason)
{
    return reason == YK_DETACH_UNPAIR && attachment->reason != YK_DETACH_UNPAIR;
}

void yk_attachment_release(struct yk_attachment *attachment, enum yk_detach_reason reason,
                           struct yk_outbox *outbox)
{
    attachment->wanted = false;
    if (may_hold_media(attachment) || unpair_needs_more(attachment, reason)) {
        begin_release(attachment, reason, outbox);
    }
}

void yk_attachment_demand_release(struct yk_attachment *attachment, enum yk_detach_reason reason,
                                  struct yk_outbox *outbox)
{
    attachment->wanted = false;
    begin_release(attachment, reason, outbox);
}

void yk_attachment_cancel_next(struct yk_attachment *attachment)
{
    if (!may_hold_media(attachment)) {
        attachment->wanted = false;
    }
}

static void released(struct yk_attachment *attachment, struct yk_outbox *outbox)
{
    start_afresh(attachment);
    attachment->phase = YK_ATTACHMENT_FREE;
    if (attachment->wanted) {
        ask_attach(attachment, outbox);
    }
}

static void failed(struct yk_attachment *attachment, enum yk_attachment_phase phase,
                   struct yk_report_detail detail, struct yk_outbox *outbox)
{
    if (detail.text.size == 0) {
        detail.text = yk_slice_of("unspecified driver error");
    }
    set_detail(attachment, detail);
    if (attachment->phase == YK_ATTACHMENT_ATTACHING) {
        attachment->retry.due = YK_TIME_NEVER; /* it was the watchdog of this attempt */
    }
    attachment->phase = phase;
    attachment->failing = true;
    yk_backoff_schedule(&attachment->retry, outbox->now);
    yk_outbox_event(outbox, YK_EVENT_DRIVER_ERROR, NULL, text_slice(&attachment->detail));
}

static void attached(struct yk_attachment *attachment, struct yk_report_detail evidence)
{
    attachment->phase = YK_ATTACHMENT_ATTACHED;
    attachment->failing = false;
    yk_backoff_reset(&attachment->retry);
    set_detail(attachment, evidence);
}

static void drifted(struct yk_attachment *attachment, struct yk_report_detail detail,
                    struct yk_outbox *outbox)
{
    attachment->phase = YK_ATTACHMENT_DRIFTED;
    set_detail(attachment, detail);
    yk_backoff_schedule(&attachment->retry, outbox->now);
}

/* The driver is working on the attach. If its answer gets lost, the attach is repeated
 * after the longest wait. */
static void arm_watchdog(struct yk_attachment *attachment, struct yk_report_detail detail,
                         yk_time now)
{
    if (!attachment->failing) {
        set_detail(attachment, detail);
    }
    if (attachment->retry.due == YK_TIME_NEVER) {
        attachment->retry.due = now + YK_RETRY_MAX;
    }
}

/* Handles a report while nothing should be held. Only "idle" confirms the release. After any other
 * report the driver is asked to release again: at once if we believed that it held nothing,
 * otherwise when the retry is due. */
static void report_while_not_held(struct yk_attachment *attachment, enum yk_report status,
                                  struct yk_report_detail detail, struct yk_outbox *outbox)
{
    if (status == YK_REPORT_IDLE) {
        if (attachment->phase != YK_ATTACHMENT_FREE) {
            released(attachment, outbox);
        }
        if (!attachment->is_divisible) { /* a stream's faults end with it */
            detail.faults = yk_faults_in(detail.faults, YK_IS_OF_DEVICE | YK_IS_OF_MODEL);
        }
        /* The text describes a fault, such as that a disk was still mounted. */
        detail.text.size = yk_faults_any(detail.faults) ? detail.text.size : 0;
        set_detail(attachment, detail);
        return;
    }
    if (attachment->phase == YK_ATTACHMENT_FREE) {
        begin_release(attachment, attachment->reason != 0 ? attachment->reason : YK_DETACH_UNPAIR,
                      outbox);
    } else if (status == YK_REPORT_ERROR && attachment->phase == YK_ATTACHMENT_RELEASING) {
        failed(attachment, YK_ATTACHMENT_STUCK, detail, outbox);
    } else {
        yk_backoff_schedule(&attachment->retry, outbox->now);
    }
}

static void report_while_held(struct yk_attachment *attachment, enum yk_report status,
                              struct yk_report_detail detail, struct yk_outbox *outbox)
{
    switch (status) {
    case YK_REPORT_ACTIVE:
        attached(attachment, detail);
        break;
    case YK_REPORT_ERROR:
        if (attachment->phase != YK_ATTACHMENT_FAILED ||
            !yk_faults_equal(attachment->faults, detail.faults)) {
            failed(attachment, YK_ATTACHMENT_FAILED, detail, outbox);
        }
        break;
    case YK_REPORT_PENDING:
    case YK_REPORT_IDLE:
        if (attachment->phase == YK_ATTACHMENT_ATTACHED) {
            drifted(attachment, detail, outbox);
        } else if (attachment->phase == YK_ATTACHMENT_ATTACHING && status == YK_REPORT_PENDING) {
            arm_watchdog(attachment, detail, outbox->now);
        } else {
            yk_backoff_schedule(&attachment->retry, outbox->now);
        }
        break;
    }
}

void yk_attachment_report(struct yk_attachment *attachment, uint64_t generation,
                          enum yk_report status, struct yk_report_detail detail,
                          struct yk_outbox *outbox)
{
    if (generation != attachment->generation) {
        return;
    }
    if (may_hold_media(attachment)) {
        report_while_held(attachment, status, detail, outbox);
    } else {
        report_while_not_held(attachment, status, detail, outbox);
    }
}

static void retry(struct yk_attachment *attachment, bool may_attach, struct yk_outbox *outbox)
{
    if (may_hold_media(attachment) && !may_attach) {
        return;
    }
    yk_outbox_event(outbox, YK_EVENT_DRIVER_RETRY, NULL, text_slice(&attachment->detail));
    if (may_hold_media(attachment)) {
        ask_attach(attachment, outbox);
    } else {
        ask_detach(attachment, outbox);
    }
}

void yk_attachment_tick(struct yk_attachment *attachment, bool may_attach, struct yk_outbox *outbox)
{
    if (yk_backoff_next(&attachment->retry, outbox->now)) {
        retry(attachment, may_attach, outbox);
    }
    if (outbox->now >= attachment->poll_due) {
        attachment->poll_due = outbox->now + YK_DRIVER_POLL;
        yk_outbox_poll(outbox, attachment->generation);
    }
}

yk_time yk_attachment_deadline(const struct yk_attachment *attachment)
{
    return attachment->retry.due < attachment->poll_due ? attachment->retry.due
                                                        : attachment->poll_due;
}

void yk_attachment_status(const struct yk_attachment *attachment, bool should_hold,
                          struct yk_status_text *status)
{
    status->err_size = status->evidence_size = 0;
    status->faults = attachment->faults;
    if (attachment->phase == YK_ATTACHMENT_ATTACHED) {
        status->state = YK_STATE_ACTIVE;
        status->evidence_size = attachment->detail.size;
        memcpy(status->evidence, attachment->detail.bytes, attachment->detail.size);
        return;
    }
    if (attachment->failing) {
        status->state = YK_STATE_ERROR;
    } else {
        status->state = attachment->phase == YK_ATTACHMENT_FREE && !should_hold ? YK_STATE_IDLE
                                                                                : YK_STATE_PENDING;
    }
    status->err_size = attachment->detail.size;
    memcpy(status->err, attachment->detail.bytes, attachment->detail.size);
}
