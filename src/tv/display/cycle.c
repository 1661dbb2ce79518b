#include "display/cycle.h"

#include <poll.h>

#include "base/clock.h"
#include "core/wire/times.h"
#include "display/display.h"
#include "display/power.h"

#define STANDBY (30 * YK_SECOND) /* a display leaves the network some time after "off" */
#define LIMIT (150 * YK_SECOND)
#define TICK_MS 50

static void sleep_until(yk_time until)
{
    while (yk_now() < until) {
        poll(NULL, 0, TICK_MS);
    }
}

/* Outlasts a silence, because a display may wake up without an answer. A projector that is still
 * warming up at `until` has reacted. */
static bool switch_to(struct yk_power_machine *machine, const struct yk_display_settings *settings,
                      enum yk_power power, yk_time until)
{
    yk_power_set(machine, &(struct yk_power_order){.power = power}, yk_now());
    while (machine->attempt.phase != YK_POWER_WATCHING && !machine->attempt.is_overdue &&
           yk_now() < until) {
        struct yk_display_result result;
        enum yk_display_request request;

        sleep_until(yk_power_deadline(machine));
        request = yk_power_next(machine, yk_now());
        if (request != YK_REQUEST_NONE) {
            yk_display_perform(settings, request, &result);
            yk_power_done(machine, &result, yk_now());
        }
    }
    return yk_power_fault(machine) == YK_FAULT_NONE && machine->attempt.has_reacted;
}

bool yk_display_cycle(const struct yk_display_settings *settings, struct yk_refusal *why)
{
    struct yk_power_machine machine;
    yk_time until = yk_now() + LIMIT;

    yk_power_init(&machine, &(struct yk_power_mark){0}, 0);
    yk_power_connect(&machine, true, yk_now());
    if (!switch_to(&machine, settings, YK_POWER_OFF, until)) {
        return yk_refuse(why, YK_EXIT_CONFIG, "the display did not switch off; %s",
                         yk_display_ops_of(settings)->advice);
    }
    sleep_until(yk_earlier(yk_now() + STANDBY, until - YK_POWER_RETRY));
    return switch_to(&machine, settings, YK_POWER_ON, until) ||
           yk_refuse(why, YK_EXIT_CONFIG, "%s",
                     machine.attempt.lacks_input
                         ? "the display switched off and on, but did not select the input; choose "
                           "one that it has"
                         : "the display switched off, but not on again; switch it on with its "
                           "remote control, and enable network standby in its menu");
}
