#include "display/tv_watch.h"

/* By the setting, or by a remote control. */
static bool is_meant_off(const struct yk_power_machine *power)
{
    return yk_power_is_off(power) ||
           (power->attempt.has_reacted && power->reading == YK_READING_OFF);
}

/* CEC needs the cable, so its silence adds nothing, except that switching on has failed. */
static enum yk_fault power_fault(const struct yk_tv_facts *facts)
{
    const struct yk_power_attempt *attempt = &facts->power->attempt;
    enum yk_fault fault = yk_power_fault(facts->power);
    bool is_standby = facts->is_absent && facts->control == YK_DISPLAY_BY_CEC &&
                      (attempt->target != YK_POWER_ON || attempt->has_reacted);

    return fault == YK_FAULT_DISPLAY_UNREACHABLE && is_standby ? YK_FAULT_NONE : fault;
}

yk_faults yk_tv_watch_update(struct yk_tv_watch *watch, const struct yk_tv_facts *facts,
                             yk_time now)
{
    static const struct yk_power_attempt none;
    const struct yk_power_attempt *attempt = facts->power != NULL ? &facts->power->attempt : &none;
    bool is_off = facts->power != NULL && is_meant_off(facts->power);
    yk_faults faults = facts->power != NULL ? YK_FAULTS(power_fault(facts)) : YK_NO_FAULTS;

    /* Without display control, power=on only ends the blanking: it switches no TV on. */
    if (facts->is_connected || is_off || attempt->target != YK_POWER_ON ||
        facts->control == YK_DISPLAY_BY_DRIVER) {
        watch->awaited_since = 0;
    } else if (watch->awaited_since == 0 && attempt->switched_on_at != watch->last_switch) {
        watch->awaited_since = attempt->switched_on_at;
    }
    watch->last_switch = attempt->switched_on_at;
    if (facts->is_absent && facts->is_paired && !is_off) {
        yk_faults_add(&faults, YK_FAULT_NO_TV);
        if (watch->awaited_since != 0 && now >= watch->awaited_since + YK_TV_WAIT) {
            yk_faults_add(&faults, YK_FAULT_DISPLAY_MISSING);
        }
    }
    return faults;
}
