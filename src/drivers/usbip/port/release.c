/* The reconciler's steps that release imports. Each is flushed and then detached, independently of
 * the others. A disk that is in use is kept until it is free. */
#include <errno.h>

#include "drivers/usbip/port/claim.h"
#include "drivers/usbip/port/reconcile_internal.h"

/* True when the import is proven to be ours at this moment, so that it may be detached. */
static bool may_detach(const struct yk_usbip_entry *entry, enum yk_usbip_claim claim, yk_time now)
{
    return claim == YK_USBIP_OURS || claim == YK_USBIP_COMING ||
           (claim == YK_USBIP_LOST && entry->now.missing != 0 &&
            now - entry->now.missing >= YK_USBIP_MISSING);
}

/* True when a detach now would lose data that can still be saved. */
static bool must_wait(const struct yk_usbip_reconciler *reconciler,
                      const struct yk_usbip_entry *entry, yk_time now)
{
    bool is_flushing = entry->now.flush == YK_USBIP_FLUSHING;
    bool is_in_use = entry->now.flush == YK_USBIP_FLUSHED && entry->now.flush_error == EBUSY;

    if (entry->now.is_invalid || !yk_usbip_is_mounted(entry)) {
        return is_flushing && !entry->now.is_cut_off &&
               now - entry->now.flush_since < reconciler->flush_limit;
    }
    if (reconciler->goal == YK_USBIP_TO_STOP &&
        (entry->now.is_cut_off || now - reconciler->wanted_at >= reconciler->flush_limit)) {
        return false;
    }
    return is_flushing || is_in_use;
}

/* A flush that takes its normal time is no reason for an error. */
static void keep(const struct yk_usbip_reconciler *reconciler, struct yk_usbip_entry *entry,
                 yk_time now)
{
    bool has_ended = entry->now.flush == YK_USBIP_FLUSHED;

    entry->now.is_kept |= has_ended || entry->now.is_cut_off ||
                          now - entry->now.flush_since >= reconciler->flush_limit;
    if (has_ended && now - entry->now.flush_since >= YK_USBIP_FLUSH_AGAIN) {
        entry->now.flush = YK_USBIP_UNFLUSHED;
    }
}

static enum yk_usbip_flush_mode choose_flush(const struct yk_usbip_reconciler *reconciler,
                                             const struct yk_usbip_entry *entry)
{
    if (entry->now.is_invalid || reconciler->goal == YK_USBIP_TO_STOP ||
        reconciler->wanted.is_withdrawn) {
        return YK_USBIP_FLUSH_ANYWAY;
    }
    return YK_USBIP_FLUSH_IF_FREE;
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
        action->what = YK_USBIP_FLUSH;
        action->flush_mode = choose_flush(reconciler, entry);
        action->entry = entry;
        action->port = entry->port;
        return;
    }
    if (must_wait(reconciler, entry, now)) {
        keep(reconciler, entry, now);
        return;
    }
    entry->now.is_kept = false;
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

/* Returns why an import cannot work any more, or NULL. */
static const char *find_defect(const struct yk_usbip_reconciler *reconciler,
                               const struct yk_usbip_entry *entry, const struct yk_usbip_port *port)
{
    if (entry->now.is_stranded) {
        return "was imported from this host's former address; reattaching";
    }
    if (entry->now.has_failed) { /* the source resets a device that is detached */
        return "has a disk that no longer answers; reattaching";
    }
    if (!entry->now.is_cut_off) {
        return nullptr;
    }
    if (reconciler->wanted.count > 0 && yk_usbip_is_paired_with(reconciler, entry) &&
        strcmp(reconciler->wanted.targets[0].host, entry->target.host) != 0) {
        return "was imported from the source's former address; reattaching";
    }
    /* Only the detach makes the kernel release the keys that are held down. */
    return port != nullptr && port->has_hid
               ? "is released so that no key stays down: the source's host is unreachable"
               : nullptr;
}

bool yk_usbip_step_release(struct yk_usbip_reconciler *reconciler, const struct yk_usbip_seen *seen,
                           struct yk_usbip_action *action, yk_time now)
{
    bool blocks_attach = false;

    for (size_t i = 0; i < reconciler->journal.count && action->what == YK_USBIP_WAIT; i++) {
        struct yk_usbip_entry *entry = &reconciler->journal.entries[i];
        const struct yk_usbip_port *port = yk_usbip_seen_port(seen, entry->port);

        if (!yk_usbip_is_imported(entry)) {
            continue;
        }

        const char *defect = find_defect(reconciler, entry, port);

        if (defect != nullptr) {
            yk_usbip_invalidate(reconciler, entry, defect);
        }
        if (yk_usbip_is_wanted(reconciler, entry)) {
            entry->now.flush = YK_USBIP_UNFLUSHED; /* this cancels a running one */
            entry->now.is_kept = false;
            continue;
        }
        yk_usbip_wait_until(action,
                            now + (entry->now.is_kept ? YK_USBIP_KEPT_SCAN : YK_USBIP_SCAN));
        if (entry->now.asked != 0 && now - entry->now.asked >= YK_USBIP_FREEING) {
            yk_usbip_fail_device(reconciler, &entry->target,
                                 "%s: port %u was not released; check the kernel log",
                                 entry->target.busid, entry->port);
        } else {
            blocks_attach |= entry->now.asked != 0 || !yk_usbip_is_paired_with(reconciler, entry);
        }
        release(reconciler, entry, port, action, now);
    }
    return blocks_attach || action->what != YK_USBIP_WAIT;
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
