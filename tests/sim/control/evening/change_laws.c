#include "change_laws.h"

#include "core/wire/times.h"
#include "orders.h"
#include "run_laws.h"
#include "timetable.h"

static struct {
    int value;
    yk_time since;
    yk_time
        chosen_at; /* when a person asked for it, at the earliest; 0: it may be nobody's choice */
} seen[BAR_NODES][ASPECTS];

void change_laws_adopt(int place)
{
    for (enum aspect aspect = 0; aspect < ASPECTS; aspect++) {
        seen[place][aspect].value = venue_read(place, aspect);
        seen[place][aspect].since = bar.now;
        seen[place][aspect].chosen_at = 0;
    }
}

yk_time change_laws_last(int place)
{
    yk_time last = 0;

    for (enum aspect aspect = 0; aspect < ASPECTS; aspect++) {
        last = seen[place][aspect].since > last ? seen[place][aspect].since : last;
    }
    return last;
}

void change_laws_begin(void)
{
    EACH_PLACE (place, EVERYWHERE) {
        change_laws_adopt(place);
    }
}

/* A lock stops the orders that come after it, and a schedule obeys even its owner's. */
static bool is_locked_against(int screen, const struct order *order)
{
    const struct place *place = &venue.places[screen];

    return order->who != NULL && (order->run != NULL || order->who != place->lock.owner) &&
           place->installed_at < order->given_at && place->lock.since < order->given_at &&
           bar.now < place->lock.until;
}

/* After a crash, the server knows of an unsaved switch only when the screen announces itself. */
static bool is_forgotten(int screen, yk_time at)
{
    return seen[screen][SOURCE].since + YK_SECOND > venue.crashed_at &&
           at - YK_LISTEN_TIME < venue.started_at;
}

/* Whether the screen has shown the source since then, and nobody has called it away. */
static bool has_watched(int screen, int source, yk_time since)
{
    EACH_ORDER (order, screen, SOURCE) {
        if (order->expires_at > since && order->value != source &&
            !is_locked_against(screen, order)) {
            return false;
        }
    }
    return yk_text_is(bar.nodes[screen].disk.pairing.producer.text, id_of(source)) &&
           seen[screen][SOURCE].since < since && venue.places[screen].installed_at < since;
}

/* Whether a later run, which was due when the order's lock ended, has another value. */
static bool is_outdated(const struct order *order)
{
    int screen = order->place;

    EACH_RUN (run) {
        const struct turn *turn = &run->turns[screen];
        int value = run->schedule->values[screen][order->aspect];

        if (run > order->run && value != NOTHING && value != order->value && turn->has_come &&
            turn->at < order->given_at && !turn->waits && !turn->is_lost &&
            timetable_can_reach(run, screen)) {
            return true;
        }
    }
    return false;
}

static const char *objection_to_waited(const struct order *order)
{
    if (seen[order->place][order->aspect].chosen_at > order->run->turns[order->place].at &&
        seen[order->place][order->aspect].since < order->given_at) {
        return "a-waiting-run-spares-a-change";
    }
    return is_outdated(order) ? "waiting-runs-make-no-detour" : NULL;
}

/* Returns the law that the order would break, or NULL. A channel changes all screens that show it. */
static const char *objection_to(const struct order *order)
{
    if (order->aspect != CHANNEL || order->who == NULL) {
        return is_locked_against(order->place, order)       ? "nobody-passes-a-lock"
               : order->has_waited && order->aspect != TILE ? objection_to_waited(order)
                                                            : NULL;
    }
    EACH_PLACE (screen, SCREENS) {
        const struct turn *turn = order->run != NULL ? &order->run->turns[screen] : NULL;

        if (!has_watched(screen, order->place, order->given_at) ||
            is_forgotten(screen, order->given_at)) {
            continue;
        }
        if (is_locked_against(screen, order)) {
            return "nobody-passes-a-lock";
        }
        if (!is_in(order->who->screens, screen)) {
            return "nobody-leaves-their-rooms";
        }
        if (turn != NULL && !turn->has_come && turn->deferred_at < order->given_at &&
            !turn->is_lost) {
            return "a-deferred-screen-keeps-its-channel";
        }
    }
    return NULL;
}

static void check_change(int place, enum aspect aspect, int value)
{
    const char *law = "nothing-changes-unasked";
    const struct order *cause = NULL;
    yk_time chosen_at = YK_TIME_NEVER;
    int causes = 0;

    history_trace("  %s has %s %d", id_of(place), venue_aspect_name(aspect), value);
    EACH_ORDER (order, place, aspect) {
        /* A pairing may arrive before its tile. */
        if (!order_is_open(order) ||
            !(order_allows(order, value) || (aspect == TILE && value == NOTHING))) {
            continue;
        }
        law = objection_to(order);
        if (law == NULL) {
            cause = order;
            causes++;
            chosen_at = order->run == NULL && order->who != NULL && order->value != ANYTHING
                            ? yk_earlier(chosen_at, order->given_at)
                            : 0;
        }
    }
    if (causes == 0) {
        history_fail(law, "%s got %s %d", id_of(place), venue_aspect_name(aspect), value);
    }
    seen[place][aspect].chosen_at = chosen_at;
    history_count(EVENT_RUN_AFTER_LOCK, causes == 1 && cause->has_waited);
    if (aspect == SOURCE) {
        run_laws_switched(causes == 1 ? cause->run : NULL, place);
    }
}

void change_laws_check(void)
{
    EACH_PLACE (place, EVERYWHERE) {
        for (enum aspect aspect = 0; aspect < ASPECTS; aspect++) {
            int value = venue_read(place, aspect);

            if (value != seen[place][aspect].value) {
                check_change(place, aspect, value);
                seen[place][aspect].value = value;
                seen[place][aspect].since = bar.now;
            }
        }
    }
}
