#include "drivers/usbip/source/binder.h"

#include <errno.h>
#include <stdio.h>

bool yk_usbip_item_is_bound(const struct yk_usbip_item *item)
{
    return item->seen.present && strcmp(item->seen.driver, YK_USBIP_HOST_DRIVER) == 0;
}

bool yk_usbip_device_is(const struct yk_usbip_device *seen,
                        const struct yk_usbip_identity *identity)
{
    return seen->present && !seen->hub && !seen->imported &&
           (!identity->has_id ||
            (identity->vendor == seen->vendor && identity->product == seen->product)) &&
           (identity->serial[0] == 0 || strcmp(identity->serial, seen->serial) == 0);
}

bool yk_usbip_item_is_right(const struct yk_usbip_item *item)
{
    return yk_usbip_device_is(&item->seen, &item->identity);
}

struct yk_usbip_item *yk_usbip_binder_find(struct yk_usbip_binder *binder, const char *busid)
{
    for (size_t i = 0; i < binder->count; i++) {
        if (strcmp(binder->items[i].busid, busid) == 0) {
            return &binder->items[i];
        }
    }
    return NULL;
}

/* A new item, else that of a socket which a device has left; NULL: there is none. */
static struct yk_usbip_item *find_room(struct yk_usbip_binder *binder)
{
    if (binder->count < YK_USBIP_ITEMS_MAX) {
        return &binder->items[binder->count++];
    }
    for (size_t i = 0; i < binder->count; i++) {
        struct yk_usbip_item *item = &binder->items[i];

        if (!item->wanted && item->hold == YK_USBIP_NOT_OURS && !item->entered) {
            return item;
        }
    }
    return NULL;
}

bool yk_usbip_binder_want(struct yk_usbip_binder *binder, const char *busid,
                          const struct yk_usbip_identity *identity)
{
    struct yk_usbip_item *item = yk_usbip_binder_find(binder, busid);

    if (item == NULL) {
        item = find_room(binder);
        if (item == NULL) {
            return false;
        }
        memset(item, 0, sizeof *item);
        snprintf(item->busid, sizeof item->busid, "%s", busid);
    }
    item->wanted = true;
    item->identity = *identity;
    return true;
}

void yk_usbip_binder_begin(struct yk_usbip_binder *binder, bool on)
{
    binder->on = on;
    binder->unwritable = false;
    for (size_t i = 0; i < binder->count; i++) {
        binder->items[i].failed = YK_USBIP_REST;
        binder->items[i].error = 0;
    }
}

/* ---- what a scan says about held devices */

static bool has_no_driver(const struct yk_usbip_item *item)
{
    return item->seen.present && item->seen.driver[0] == 0;
}

static bool is_held_device(const struct yk_usbip_item *item)
{
    return item->seen.present && item->seen.devnum == item->devnum;
}

static void update_hold(struct yk_usbip_binder *binder, struct yk_usbip_item *item)
{
    enum yk_usbip_hold before = item->hold;
    bool bound = yk_usbip_item_is_bound(item);

    item->probed = bound ? item->seen.devnum : binder->loaded ? item->probed : 0;
    if (!item->seen.in_table || (item->seen.present && item->seen.devnum != item->pinned)) {
        item->pinned = 0; /* usbip-host may get a pointer to another device */
    }
    if (!binder->loaded && item->entered) {
        item->entered = false; /* the table was lost with the module */
        binder->dirty = true;
    }
    if (item->hold != YK_USBIP_NOT_OURS && !is_held_device(item)) {
        item->hold = YK_USBIP_NOT_OURS; /* unplugged, which ended the binding */
    } else if (item->hold == YK_USBIP_TAKING && bound) {
        /* After a restart: the agent was probably killed after binding the device and before
         * saving that. During a run our own bindings are known, so somebody else made this one. */
        item->hold = binder->looked ? YK_USBIP_NOT_OURS : YK_USBIP_BOUND;
    } else if (item->hold == YK_USBIP_BOUND && !bound && !binder->looked && has_no_driver(item)) {
        item->hold = YK_USBIP_TAKING; /* the agent was killed between unbinding and returning it */
    } else if (item->hold == YK_USBIP_BOUND && !bound) {
        item->hold = YK_USBIP_NOT_OURS;
        /* Somebody unbound it while we were running and the module was loaded. That was
         * intended, so it is not bound again. */
        if (binder->loaded && binder->looked) {
            item->let_go = item->seen.devnum;
        }
    }
    if (before != YK_USBIP_NOT_OURS && item->hold == YK_USBIP_NOT_OURS) {
        item->failed = YK_USBIP_REST; /* the next device starts afresh */
        item->use[0] = 0;
    }
    if (bound || (item->seen.present && item->seen.devnum != item->let_go)) {
        item->let_go = 0;
    }
    binder->dirty = binder->dirty || item->hold != before;
}

static void update_traffic(struct yk_usbip_item *item, bool paired, yk_time now)
{
    if (!yk_usbip_item_is_bound(item) || item->seen.status != YK_USBIP_EXPORT_USED || paired ||
        item->quiet_since == 0 || item->seen.urbs != item->urbs) {
        item->quiet_since = now;
    }
    item->quiet = now - item->quiet_since >= YK_USBIP_QUIET;
    item->urbs = item->seen.urbs;
}

static void update_recheck(struct yk_usbip_item *item, yk_time now)
{
    if (item->failed != YK_USBIP_ACQUIRE || item->use[0] == 0) {
        item->recheck_at = 0;
    } else if (item->recheck_at == 0) {
        item->recheck_at = now + YK_USBIP_RECHECK;
    } else if (now >= item->recheck_at) {
        item->failed = YK_USBIP_REST;
        item->recheck_at = 0;
    }
}

void yk_usbip_binder_see(struct yk_usbip_binder *binder, bool paired, yk_time now)
{
    for (size_t i = 0; i < binder->count; i++) {
        struct yk_usbip_item *item = &binder->items[i];

        if (item->seen.unsettled) {
            continue;
        }
        update_hold(binder, item);
        update_traffic(item, paired, now);
        update_recheck(item, now);
    }
    binder->looked = true;
}

/* ---- the next step */

static bool table_is_full(const struct yk_usbip_binder *binder, const struct yk_usbip_item *item)
{
    return !item->seen.in_table && binder->table_used >= YK_USBIP_TABLE_MAX;
}

/* True when its busid can be removed from the table: only while the device that usbip-host had
 * last is still plugged in, or is pinned. Otherwise the kernel would follow a dangling pointer, or
 * NULL before the first binding. */
static bool is_removable(const struct yk_usbip_item *item)
{
    return item->seen.in_table && item->probed != 0 &&
           item->probed == (item->seen.present ? item->seen.devnum : item->pinned);
}

/* The step that returns a device without a driver to its own driver. */
static enum yk_usbip_step return_step(const struct yk_usbip_item *item)
{
    if (item->failed == YK_USBIP_REMOVE || item->failed == YK_USBIP_RETURN) {
        return YK_USBIP_REST;
    }
    return is_removable(item) ? YK_USBIP_REMOVE : YK_USBIP_RETURN;
}

static enum yk_usbip_step next_to_bind(struct yk_usbip_binder *binder, struct yk_usbip_item *item)
{
    bool driverless = has_no_driver(item);

    if (item->failed != YK_USBIP_REST) {
        return driverless && item->hold == YK_USBIP_TAKING ? return_step(item) : YK_USBIP_REST;
    }
    if (table_is_full(binder, item) || item->let_go != 0) {
        return YK_USBIP_REST;
    }
    if (item->hold == YK_USBIP_NOT_OURS || !item->entered) {
        item->hold = YK_USBIP_TAKING;
        item->devnum = item->seen.devnum;
        /* Also an entry that somebody else left: nobody else can use it now. */
        item->entered = true;
        binder->dirty = true;
        return YK_USBIP_SAVE_JOURNAL;
    }
    if (!driverless) {
        return YK_USBIP_ACQUIRE;
    }
    return item->seen.in_table ? YK_USBIP_BIND : YK_USBIP_ENTER;
}

static bool needs_rebinding(const struct yk_usbip_binder *binder, const struct yk_usbip_item *item)
{
    return item->hold == YK_USBIP_BOUND && item->failed == YK_USBIP_REST &&
           (item->seen.status == YK_USBIP_EXPORT_BROKEN || item->abandoned ||
            (binder->reclaim && item->quiet));
}

static enum yk_usbip_step next_to_return(struct yk_usbip_binder *binder, struct yk_usbip_item *item)
{
    bool held = item->hold != YK_USBIP_NOT_OURS, bound = yk_usbip_item_is_bound(item);

    if ((!held && !item->entered) ||
        (item->failed != YK_USBIP_REST && item->failed != YK_USBIP_BIND)) {
        return YK_USBIP_REST;
    }
    if (held && bound) {
        return binder->on && item->lingers ? YK_USBIP_REST : YK_USBIP_UNBIND;
    }
    if (held && has_no_driver(item)) {
        bool stuck = item->seen.in_table && !is_removable(item);

        /* It was added to the table and never bound: it can be removed only after a binding. */
        return stuck && item->failed == YK_USBIP_REST ? YK_USBIP_BIND : return_step(item);
    }
    if (item->entered && !bound && is_removable(item)) {
        return YK_USBIP_REMOVE;
    }
    item->hold = YK_USBIP_NOT_OURS;
    item->entered = false;
    binder->dirty = true;
    return YK_USBIP_SAVE_JOURNAL;
}

static enum yk_usbip_step next_of(struct yk_usbip_binder *binder, struct yk_usbip_item *item)
{
    if (item->seen.unsettled) {
        return YK_USBIP_REST;
    }
    if (item->entered && !item->seen.present && is_removable(item)) {
        return YK_USBIP_REMOVE;
    }
    if (!binder->on || !item->wanted ||
        (item->hold != YK_USBIP_NOT_OURS && !yk_usbip_item_is_right(item))) {
        return next_to_return(binder, item);
    }
    if (!binder->loaded || !yk_usbip_item_is_right(item)) {
        return YK_USBIP_REST;
    }
    if (yk_usbip_item_is_bound(item)) {
        return needs_rebinding(binder, item) ? YK_USBIP_UNBIND : YK_USBIP_REST;
    }
    return next_to_bind(binder, item);
}

enum yk_usbip_step yk_usbip_binder_next(struct yk_usbip_binder *binder, struct yk_usbip_item **item)
{
    if (binder->dirty && !binder->unwritable) {
        return YK_USBIP_SAVE_JOURNAL;
    }
    if (binder->on && binder->unwritable) {
        return YK_USBIP_REST;
    }
    for (size_t i = 0; i < binder->count; i++) {
        enum yk_usbip_step step = next_of(binder, &binder->items[i]);

        if (step != YK_USBIP_REST && !(step == YK_USBIP_SAVE_JOURNAL && binder->unwritable)) {
            *item = &binder->items[i];
            return step;
        }
    }
    return YK_USBIP_REST;
}

void yk_usbip_binder_done(struct yk_usbip_binder *binder, struct yk_usbip_item *item,
                          enum yk_usbip_step step, int error)
{
    if (step == YK_USBIP_REMOVE && !item->seen.present) {
        error = 0; /* no device is left without a driver, and the next one can use the entry */
    }
    if (error != 0) {
        /* Keep the first error, not that of a failed return. */
        item->error = item->failed == YK_USBIP_REST ? error : item->error;
        item->failed = step;
    } else if (step == YK_USBIP_BIND) {
        item->hold = YK_USBIP_BOUND;
        item->last_bound = item->devnum;
        item->use[0] = 0;
        binder->dirty = true;
    } else if (step == YK_USBIP_UNBIND) {
        item->hold = YK_USBIP_TAKING;
        item->quiet_since = 0;
        item->abandoned = false;
    } else if (step == YK_USBIP_REMOVE || step == YK_USBIP_RETURN) {
        item->hold = YK_USBIP_NOT_OURS;
        item->entered = false;
        binder->dirty = true;
    }
}

bool yk_usbip_binder_is_unsettled(const struct yk_usbip_binder *binder)
{
    for (size_t i = 0; i < binder->count; i++) {
        if (binder->items[i].seen.unsettled) {
            return true;
        }
    }
    return false;
}

bool yk_usbip_binder_is_empty(const struct yk_usbip_binder *binder)
{
    for (size_t i = 0; i < binder->count; i++) {
        if (binder->items[i].hold != YK_USBIP_NOT_OURS || binder->items[i].entered) {
            return false;
        }
    }
    return !binder->dirty || binder->unwritable;
}

/* ---- descriptions of problems */

static const char *step_names(enum yk_usbip_step step)
{
    switch (step) {
    case YK_USBIP_ENTER:
        return "adding it to usbip-host's match_busid";
    case YK_USBIP_ACQUIRE:
        return "unbinding it from its driver";
    case YK_USBIP_BIND:
        return "binding it to usbip-host";
    case YK_USBIP_UNBIND:
        return "unbinding it from usbip-host";
    case YK_USBIP_REMOVE:
    case YK_USBIP_RETURN:
        return "restoring its original driver";
    case YK_USBIP_REST:
    case YK_USBIP_SAVE_JOURNAL:
        break;
    }
    return "?";
}

static void describe_failure(const struct yk_usbip_item *item, char *text, size_t capacity)
{
    bool denied = item->error == EACCES || item->error == EPERM || item->error == EROFS;

    snprintf(text, capacity, "%s: %s: %s; %s", item->busid, step_names(item->failed),
             strerror(item->error),
             denied ? "run the agent as root with a writable /sys"
                    : "retrying; see \"dmesg\" for details");
}

static void describe_mismatch(const struct yk_usbip_item *item, char *text, size_t capacity)
{
    const struct yk_usbip_device *seen = &item->seen;

    if (!seen->present) {
        snprintf(text, capacity, "%s: not plugged in", item->busid);
    } else if (seen->hub) {
        snprintf(text, capacity,
                 "%s: is a hub; to export the devices behind it, list it in driver.sockets",
                 item->busid);
    } else if (seen->imported) {
        snprintf(text, capacity,
                 "%s: is an imported device; export it from the host it is plugged into",
                 item->busid);
    } else {
        snprintf(
            text, capacity,
            "%s: a different device is plugged in (%04x:%04x%s%.40s); plug in the configured one",
            item->busid, seen->vendor, seen->product, seen->serial[0] != 0 ? ", serial " : "",
            seen->serial);
    }
}

bool yk_usbip_item_problem(const struct yk_usbip_binder *binder, const struct yk_usbip_item *item,
                           char *text, size_t capacity)
{
    if (!binder->loaded) {
        snprintf(text, capacity, "kernel module usbip-host is missing; run modprobe usbip-host");
    } else if (!yk_usbip_item_is_right(item)) {
        describe_mismatch(item, text, capacity);
    } else if (item->use[0] != 0) {
        snprintf(text, capacity, "%s: not exported: %s", item->busid, item->use);
    } else if (item->failed != YK_USBIP_REST) {
        describe_failure(item, text, capacity);
    } else if (yk_usbip_item_is_bound(item) && item->seen.status == YK_USBIP_EXPORT_BROKEN &&
               item->hold != YK_USBIP_BOUND) {
        snprintf(
            text, capacity,
            "%s: usbip-host reports an error state; run usbip unbind -b %s, then usbip bind -b %s",
            item->busid, item->busid, item->busid);
    } else if (!yk_usbip_item_is_bound(item) && item->let_go != 0) {
        snprintf(text, capacity,
                 "%s: unbound by another program; run usbip bind -b %s, or restart the agent",
                 item->busid, item->busid);
    } else if (!yk_usbip_item_is_bound(item) && table_is_full(binder, item)) {
        snprintf(text, capacity,
                 "%s: usbip-host is limited to %d busids; unplug an exported device, or reboot",
                 item->busid, YK_USBIP_TABLE_MAX);
    } else {
        return false;
    }
    return true;
}
