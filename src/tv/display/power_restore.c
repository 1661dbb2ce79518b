#include "display/power_restore.h"

#include "core/wire/times.h"
#include "display/power_order.h"

#define UPTIME_ROUNDING_S 2
#define UPTIME_STEP_S 60 /* of the mark, because each change is written to disk */

void yk_power_mark_boot(struct yk_power_mark *mark, const struct yk_power_order *stored,
                        yk_time now)
{
    struct yk_power_order order = yk_power_order_relevant(stored);
    bool is_unsent = mark->expires_at != 0;

    if (order.power != YK_POWER_UNSET && !yk_power_order_equal(&mark->order, &order)) {
        /* Without any mark, the order is the best guess at the display's last state. */
        is_unsent = mark->order.power != YK_POWER_UNSET;
        *mark = (struct yk_power_mark){.order = order,
                                       .seen = yk_power_order_target(&order),
                                       .uptime_s = YK_POWER_UPTIME_MAX_S};
    }
    mark->expires_at = is_unsent ? now + yk_power_order_wait(&mark->order) : 0;
    mark->booted_at = now;
}

void yk_power_cancel_restore(struct yk_power_machine *machine)
{
    machine->restore = (struct yk_power_restore){0};
    machine->mark.booted_at = 0;
}

void yk_power_plan_restore(struct yk_power_machine *machine)
{
    const struct yk_power_mark *mark = &machine->mark;
    struct yk_power_restore *restore = &machine->restore;

    *restore = (struct yk_power_restore){.target = yk_power_order_target(&mark->order),
                                         .at = mark->booted_at + YK_POWER_BOOT_WAIT};
    if (mark->expires_at != 0) { /* the order was never sent */
        return;
    }
    if (!machine->can_read || mark->seen == YK_POWER_UNSET) {
        restore->awaits_receiver = true;
    } else if (mark->failure == YK_POWER_NOT_SWITCHED) { /* nobody chose that state */
        yk_power_cancel_restore(machine);
    } else {
        restore->target = mark->seen;
    }
}

yk_time yk_power_restore_deadline(const struct yk_power_machine *machine)
{
    return machine->restore.target != YK_POWER_UNSET && !machine->restore.awaits_receiver
               ? machine->restore.at
               : YK_TIME_NEVER;
}

void yk_power_postpone_restore(struct yk_power_machine *machine, yk_time now)
{
    if (machine->restore.target != YK_POWER_UNSET) {
        machine->restore.at =
            yk_earlier(now + YK_POWER_BOOT_WAIT, machine->mark.booted_at + YK_POWER_BOOT_WAIT_MAX);
    }
}

/* A receiver that kept running has gained at least the time since the host booted. */
void yk_power_receiver_seen(struct yk_power_machine *machine, uint32_t uptime_s, yk_time now)
{
    struct yk_power_mark *mark = &machine->mark;

    if (machine->restore.awaits_receiver) {
        uint64_t unbroken_s = mark->uptime_s + (now - mark->booted_at) / YK_SECOND;

        machine->restore.awaits_receiver = false;
        if ((uint64_t)uptime_s + UPTIME_ROUNDING_S >= unbroken_s) {
            yk_power_cancel_restore(machine);
        }
    }
    if (mark->booted_at == 0) {
        mark->uptime_s = uptime_s < YK_POWER_UPTIME_MAX_S ? uptime_s - uptime_s % UPTIME_STEP_S
                                                          : YK_POWER_UPTIME_MAX_S;
    }
}
