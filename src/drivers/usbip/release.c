/* The reconciler's steps that release imports. Each is flushed and then detached, independently of
 * the others. */
#include <stdarg.h>
#include <stdio.h>

#include "drivers/usbip/claim.h"
#include "drivers/usbip/reconcile_internal.h"

/* Logs a notice, and adds it to the reports for a while. It does not replace one of lost data. */
__attribute__((format(printf, 4, 5))) static void
give_notice(struct yk_usbip_reconciler *reconciler, enum yk_fault fault, yk_time now,
            const char *format, ...)
{
    struct yk_usbip_notice notice = {.fault = fault, .until = now + YK_USBIP_NOTICE};
    va_list arguments;

    va_start(arguments, format);
    vsnprintf(notice.text, sizeof notice.text, format, arguments);
    va_end(arguments);
    yk_usbip_report(reconciler, "%s", notice.text);
    if (fault == YK_FAULT_USB_NOT_FLUSHED || reconciler->notice.fault != YK_FAULT_USB_NOT_FLUSHED) {
        reconciler->notice = notice;
    }
}

/* Tells what the flush achieved, just before the detach. */
static void conclude_flush(struct yk_usbip_reconciler *reconciler, struct yk_usbip_entry *entry,
                           yk_time now)
{
    const char *mount = entry->now.mount;
    char cause[64] = "";

    if (entry->now.flush == YK_USBIP_FLUSHING && entry->now.is_cut_off) {
        snprintf(cause, sizeof cause, "host %.15s is unreachable", entry->target.host);
    } else if (entry->now.flush == YK_USBIP_FLUSHING) {
        snprintf(cause, sizeof cause, "timed out after %u s",
                 (unsigned)(reconciler->flush_limit / YK_SECOND));
    } else if (entry->now.flush_error != 0) {
        snprintf(cause, sizeof cause, "%s", strerror(entry->now.flush_error));
    }
    if (cause[0] != 0) {
        give_notice(reconciler, YK_FAULT_USB_NOT_FLUSHED, now,
                    "%s was detached%s%s without a complete flush (%s); check its file system",
                    entry->target.busid, mount[0] != 0 ? " while mounted at " : "", mount, cause);
    } else if (mount[0] != 0) {
        give_notice(reconciler, YK_FAULT_USB_WAS_MOUNTED, now,
                    "%s was flushed and detached while mounted at %s; unmount it",
                    entry->target.busid, mount);
    }
    entry->now.flush = YK_USBIP_CONCLUDED;
}

void yk_usbip_note_loss(struct yk_usbip_reconciler *reconciler, struct yk_usbip_entry *entry,
                        yk_time now)
{
    if (entry->now.flush == YK_USBIP_FLUSHED) {
        conclude_flush(reconciler, entry, now);
    } else if (entry->now.flush != YK_USBIP_CONCLUDED && entry->now.mount[0] != 0) {
        give_notice(reconciler, YK_FAULT_USB_NOT_FLUSHED, now,
                    "%s was lost while mounted at %s; unmount it and check its file system",
                    entry->target.busid, entry->now.mount);
    }
}

/* True when the import is proven to be ours at this moment, so that it may be detached. */
static bool may_detach(const struct yk_usbip_entry *entry, enum yk_usbip_claim claim, yk_time now)
{
    return claim == YK_USBIP_OURS || claim == YK_USBIP_COMING ||
           (claim == YK_USBIP_LOST && entry->now.missing != 0 &&
            now - entry->now.missing >= YK_USBIP_MISSING);
}

static void release(struct yk_usbip_reconciler *reconciler, struct yk_usbip_entry *entry,
                    const struct yk_usbip_port *port, struct yk_usbip_action *action, yk_time now)
{
    enum yk_usbip_claim claim = yk_usbip_claim(entry, port);

    if (!may_detach(entry, claim, now)) {
        return;
    }
    if (entry->now.flush == YK_USBIP_UNFLUSHED && claim == YK_USBIP_OURS) {
        entry->now.flush = YK_USBIP_FLUSHING;
        entry->now.flush_since = now;
        entry->now.flush_error = 0;
        action->what = YK_USBIP_FLUSH;
        action->entry = entry;
        action->port = entry->port;
        return;
    }
    if (entry->now.flush == YK_USBIP_FLUSHING && !entry->now.is_cut_off &&
        now - entry->now.flush_since < reconciler->flush_limit) {
        return;
    }
    if (entry->now.flush == YK_USBIP_FLUSHING || entry->now.flush == YK_USBIP_FLUSHED) {
        conclude_flush(reconciler, entry, now);
    }
    if (entry->now.asked == 0 || now - entry->now.asked_again >= YK_SECOND) {
        entry->now.asked_again = now;
        entry->now.asked = entry->now.asked == 0 ? now : entry->now.asked;
        action->what = YK_USBIP_DETACH;
        action->port = entry->port;
    }
}

bool yk_usbip_step_release(struct yk_usbip_reconciler *reconciler, const struct yk_usbip_seen *seen,
                           struct yk_usbip_action *action, yk_time now)
{
    bool is_freeing = false;

    for (size_t i = 0; i < reconciler->journal.count && action->what == YK_USBIP_WAIT; i++) {
        struct yk_usbip_entry *entry = &reconciler->journal.entries[i];
        const struct yk_usbip_port *port = yk_usbip_seen_port(seen, entry->port);

        if (!yk_usbip_is_imported(entry)) {
            continue;
        }
        /* Only the detach makes the kernel release the keys that are held down. */
        if (entry->now.is_cut_off && port != NULL && port->has_hid) {
            yk_usbip_drifted(reconciler, entry,
                             "is released so that no key stays down: the source's host is "
                             "unreachable");
            entry->now.is_invalid = true;
        }
        if (yk_usbip_is_wanted(reconciler, entry)) {
            continue;
        }
        yk_usbip_wait_until(action, now + YK_USBIP_SCAN);
        if (entry->now.asked != 0 && now - entry->now.asked >= YK_USBIP_FREEING) {
            yk_usbip_fail_device(reconciler, &entry->target,
                                 "%s: port %u was not released; check the kernel log",
                                 entry->target.busid, entry->port);
        } else {
            is_freeing |= entry->now.asked != 0;
        }
        release(reconciler, entry, port, action, now);
    }
    return is_freeing || action->what != YK_USBIP_WAIT;
}

struct yk_usbip_action yk_usbip_next_release(struct yk_usbip_reconciler *reconciler,
                                             const struct yk_usbip_seen *seen, yk_time now)
{
    struct yk_usbip_action action = {.what = YK_USBIP_WAIT, .until = YK_TIME_NEVER};

    yk_usbip_step_release(reconciler, seen, &action, now);
    return action;
}

void yk_usbip_flushed(struct yk_usbip_reconciler *reconciler, unsigned port, yk_time since,
                      int error)
{
    for (size_t i = 0; i < reconciler->journal.count; i++) {
        struct yk_usbip_entry *entry = &reconciler->journal.entries[i];

        if (entry->now.flush == YK_USBIP_FLUSHING && entry->port == port &&
            entry->now.flush_since == since) {
            entry->now.flush = YK_USBIP_FLUSHED;
            entry->now.flush_error = error;
        }
    }
}

void yk_usbip_expire_notice(struct yk_usbip_reconciler *reconciler, yk_time now)
{
    if (now >= reconciler->notice.until) {
        reconciler->notice = (struct yk_usbip_notice){.fault = YK_FAULT_NONE};
    }
}
