/* The reconciler's steps that release imports. Each is flushed and then detached, independently of
 * the others. */
#include "drivers/usbip/port/claim.h"
#include "drivers/usbip/port/reconcile_internal.h"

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
        yk_usbip_conclude_flush(reconciler, entry, now);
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
        if (entry->now.is_stranded) {
            yk_usbip_drifted(reconciler, entry,
                             "was imported from this host's former address; reattaching");
            entry->now.is_invalid = true;
        } else if (entry->now.is_cut_off && port != NULL && port->has_hid) {
            /* Only the detach makes the kernel release the keys that are held down. */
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
