#include "mishaps.h"

#include "change_laws.h"
#include "clients.h"
#include "orders.h"
#include "timetable.h"

/* The times are those of the repairs; 0: none is needed. */
static struct {
    yk_time server_at, network_at, power_at[BAR_NODES], tuned_at[BAR_NODES];
    /* One device at a time dies for good. It is replaced, or removed and another one added. */
    struct {
        enum { NONE, DEAD, REMOVED, TO_REPLACE, TO_ADD } stage;
        yk_time at;
        int place;
        struct yk_id id;
        int values[ASPECTS];
    } dead;
} mishaps;

static yk_time within(yk_time seconds)
{
    return bar.now + dice_between(&history_dice, YK_MS, seconds * YK_SECOND);
}

/* ---- the server */

static void start_server(void)
{
    history_trace("the server starts");
    bar_control(true);
    venue.started_at = bar.now;
}

void mishaps_begin(void)
{
    memset(&mishaps, 0, sizeof mishaps);
    start_server();
}

void mishaps_crash(void)
{
    if (bar.control == NULL) {
        return;
    }
    history_trace("the server crashes");
    history_count(EVENT_RESTART, true);
    EACH_RUN (run) {
        history_count(EVENT_RESTART_IN_RUN,
                      run_due(run) < bar.now && bar.now < run_due(run) + 100 * YK_MS);
    }
    bar_control(false);
    venue.crashed_at = bar.now;
    venue.started_at = YK_TIME_NEVER;
    mishaps.server_at = within(chance(800) ? 8 : 150);
}

/* ---- tuners */

static void announce(const struct bar_node *node)
{
    if (node->core != NULL) {
        bar_describe(node->id);
    }
}

static void use_remote_control(int tuner)
{
    bool is_standby = chance(350);

    history_trace("remote control of %s", id_of(tuner));
    bar.nodes[tuner].traits.tuned.is_standby = is_standby;
    bar_zap(id_of(tuner), ONE_OF("7", "8", "206"));
    orders_add(tuner, CHANNEL, venue_read(tuner, CHANNEL), NULL, NULL);
    history_count(is_standby ? EVENT_TUNER_STANDBY : EVENT_REMOTE_CONTROL, true);
    change_laws_check();
}

static void advance_slow_tuner(int tuner)
{
    struct bar_node *node = &bar.nodes[tuner];
    struct yk_tuned *tuned = &node->traits.tuned;

    if (tuned->result != YK_TUNE_TUNING) {
        mishaps.tuned_at[tuner] = 0;
    } else if (mishaps.tuned_at[tuner] == 0) {
        mishaps.tuned_at[tuner] = within(12);
    } else if (venue_take_due(&mishaps.tuned_at[tuner])) {
        tuned->result = chance(750) ? YK_TUNE_DONE : YK_TUNE_UNREACHABLE;
        if (tuned->result == YK_TUNE_DONE) {
            tuned->channel = node->settings.tv_channel;
            tuned->is_standby = false;
        }
        history_trace("slow %s ends: %s", node->id, yk_tune_result_name(tuned->result));
        history_count(EVENT_TUNER_SLOW, true);
        announce(node);
    }
}

/* ---- devices */

static void cut_power(int place)
{
    if (bar.nodes[place].core == NULL || venue.places[place].installed_at == YK_TIME_NEVER) {
        return;
    }
    history_trace("%s goes offline", id_of(place));
    history_count(EVENT_SCREEN_OFFLINE, is_in(SCREENS, place));
    history_count(EVENT_TUNER_OFFLINE, is_in(TUNERS, place));
    bar_power(id_of(place), false);
    /* A replacement can get only what the server has heard and saved. */
    if (mishaps.dead.stage != NONE || venue_uptime(change_laws_last(place)) < 5 * YK_SECOND ||
        chance(500)) {
        mishaps.power_at[place] = within(70);
        return;
    }
    mishaps.dead.stage = DEAD;
    mishaps.dead.at = within(30) + 10 * YK_SECOND;
    mishaps.dead.place = place;
    mishaps.dead.id = yk_id_from(id_of(place));
    for (enum aspect aspect = 0; aspect < ASPECTS; aspect++) {
        mishaps.dead.values[aspect] = venue_read(place, aspect);
    }
}

static const char *table_of(int place)
{
    return is_in(SCREENS, place) ? "screens" : "sources";
}

static void replace(int place)
{
    for (enum aspect aspect = SOURCE; aspect <= VOLUME; aspect++) {
        orders_add(place, aspect, mishaps.dead.values[aspect], NULL, NULL);
    }
    EACH_PLACE (screen, SCREENS) {
        if (venue_read(screen, SOURCE) == place) { /* its tile comes again with the new pairing */
            orders_add(screen, TILE, venue_read(screen, TILE), NULL, NULL);
        }
    }
    MUST("root PUT /%s/%s {'replaces':'%s'}", table_of(place), id_of(place), mishaps.dead.id.text);
    history_count(is_in(SCREENS, place) ? EVENT_SCREEN_REPLACED : EVENT_SOURCE_REPLACED, true);
}

static void advance_dead(int place)
{
    if (mishaps.dead.stage == DEAD && chance(400)) {
        venue.places[place].installed_at = YK_TIME_NEVER;
        venue.places[place].lock.until = 0;
        MUST("root PUT /%s/%s {'number':null}", table_of(place), id_of(place));
        history_count(is_in(SCREENS, place) ? EVENT_SCREEN_REMOVED : EVENT_SOURCE_REMOVED, true);
        mishaps.dead.stage = REMOVED;
        mishaps.dead.at = within(90);
    } else if (mishaps.dead.stage == DEAD || mishaps.dead.stage == REMOVED) {
        venue_unpack(place);
        change_laws_adopt(place);
        timetable_lose_deferrals(place);
        history_trace("%s is new", id_of(place));
        mishaps.dead.stage = mishaps.dead.stage == DEAD ? TO_REPLACE : TO_ADD;
        mishaps.dead.at = bar.now + 5 * YK_SECOND;
    } else {
        timetable_lose_deferrals(place);
        if (mishaps.dead.stage == TO_REPLACE) {
            replace(place);
        } else {
            if (!is_in(SCREENS, place)) {
                MUST("root PUT /sources/%s {'everywhere':true}", id_of(place));
            }
            venue_save_rooms();
            timetable_save_presets();
        }
        venue.places[place].installed_at = bar.now;
        mishaps.dead.stage = NONE;
    }
}

/* ---- all */

void mishaps_strike(void)
{
    int luck = roll(100);
    int tuner = venue_pick(TUNERS);

    if (luck < 12) {
        mishaps_crash();
    } else if (luck < 42) {
        cut_power(chance(300) ? tuner : venue_pick(EVERYWHERE));
    } else if (luck < 70) {
        use_remote_control(tuner);
    } else if (luck < 85) {
        bar.nodes[tuner].is_tuner_slow = !bar.nodes[tuner].is_tuner_slow;
    } else if (luck < 93) {
        bar.loss = (unsigned)roll(500);
        mishaps.network_at = within(10);
        history_trace("the network loses %u of 1000 frames", bar.loss);
    } else {
        bar.disk_time = dice_between(&history_dice, 1, 200) * YK_MS;
    }
}

bool mishaps_repair(void)
{
    bool is_all_on = true;

    if (venue_take_due(&mishaps.server_at)) {
        start_server();
        clients_connect();
    }
    if (venue_take_due(&mishaps.network_at)) {
        bar.loss = 0;
    }
    EACH_PLACE (place, EVERYWHERE) {
        if (venue_take_due(&mishaps.power_at[place])) {
            history_trace("%s returns", id_of(place));
            bar_power(id_of(place), true);
        }
        advance_slow_tuner(place);
        is_all_on = is_all_on && bar.nodes[place].core != NULL;
    }
    if (venue_uptime(0) > 10 * YK_SECOND && bar.loss == 0 && venue_take_due(&mishaps.dead.at)) {
        advance_dead(mishaps.dead.place);
    }
    return is_all_on && bar.control != NULL && bar.loss == 0 && mishaps.dead.stage == NONE;
}
