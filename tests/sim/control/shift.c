#include "shift.h"

#include <stdlib.h>

#include "control/core/switching/switch.h"
#include "core/wire/times.h"
#include "history.h"
#include "undo_laws.h"

#define ACTIONS 150
#define RECENT 8 /* requests from which a number is chosen; fewer than a history holds */

static json_int_t recent[RECENT];
static size_t request_count;

static const char *pick_panel(void)
{
    return ONE_OF("anna", "anna", "anna@2", "marc", "marc", "root");
}

static const char *pick_screens(void)
{
    return ONE_OF("tv-1", "tv-1", "tv-1", "tv-2", UNDO_OFFLINE, "room:Bar", "*");
}

/* Few values, so that they often come again. */
static const char *pick_value(enum undo_aspect aspect)
{
    return aspect == UNDO_SOURCE ? ONE_OF("sat", "news", "pc") : ONE_OF("20", "30", "40");
}

static const json_t *await(uint64_t ticket)
{
    const json_t *answer = bar_wait(ticket);
    json_int_t request = yk_integer_of(answer, "request");

    if (request != 0) {
        recent[request_count++ % RECENT] = request;
    }
    return answer;
}

static void press(void)
{
    const char *panel = pick_panel();
    const char *screens = pick_screens();
    const char *source = pick_value(UNDO_SOURCE);
    const char *volume = pick_value(UNDO_VOLUME);
    char what[64] = "";

    if (chance(600)) {
        yk_append(what, sizeof what, ",", "'source':'%s'", source);
    }
    if (what[0] == 0 || chance(300)) {
        yk_append(what, sizeof what, ",", "'set':{'volume':%s}", volume);
    }

    const json_t *answer = await(
        bar_call("%s POST /switch {'partial':true,'screens':['%s'],%s}", panel, screens, what));

    history_trace("%lld: %s sets %s: %s", yk_integer_of(answer, "request"), panel, screens, what);
    undo_laws_switched(panel, answer);
}

/* The request that an undo without a number would take back; 0: none. */
static json_int_t newest_step(const char *panel)
{
    const char *key = yk_switch_next_undo(bar.control, yk_checksum(0, yk_slice_of(panel)));

    return key != NULL ? strtoll(key, NULL, 10) : 0;
}

static const json_t *send_undo(const char *panel, json_int_t request, bool is_named)
{
    const json_t *answer =
        await(is_named ? bar_call("%s POST /undo {'request':%lld}", panel, request)
                       : bar_call("%s POST /undo", panel));

    history_trace("%lld: %s undoes %lld", yk_integer_of(answer, "request"), panel, request);
    return answer;
}

static bool is_stopped_by_lock(const json_t *answer)
{
    const json_t *line = NULL;
    bool is_locked = false;
    size_t i = 0;

    json_array_foreach (json_object_get(answer, "results"), i, line) {
        if (yk_text_is(yk_text_of(line, "outcome"), "locked")) {
            is_locked = true;
        } else if (!yk_text_is(yk_text_of(line, "outcome"), "superseded")) {
            return false;
        }
    }
    return is_locked;
}

static void repeat_undo(const char *panel, json_int_t request)
{
    json_int_t newest = newest_step(panel);

    if (undo_laws_undone(panel, request, send_undo(panel, request, true)) ||
        newest_step(panel) != newest) {
        history_fail("a-repeated-undo-changes-nothing", "%s", panel);
    }
    history_count(EVENT_UNDO_REPEATED, true);
}

static void undo(void)
{
    const char *panel = pick_panel();
    bool is_named = chance(600);
    json_int_t newest = newest_step(panel);
    json_int_t request = is_named ? recent[roll(RECENT)] : newest;

    if (request == 0) {
        return;
    }

    const json_t *answer = send_undo(panel, request, is_named);

    undo_laws_undone(panel, request, answer);
    if (is_stopped_by_lock(answer) && newest_step(panel) != newest) {
        history_fail("a-locked-undo-keeps-its-step", "%s", panel);
    }
    history_count(EVENT_UNDO_LOCKED, is_stopped_by_lock(answer));
    if (chance(400)) {
        repeat_undo(panel, request);
    }
}

static void change_past_control(void)
{
    const char *screen = ONE_OF("tv-1", "tv-2");
    enum undo_aspect aspect = (enum undo_aspect)roll(UNDO_ASPECTS);
    const char *value = pick_value(aspect);

    history_trace("a tool sets %s: %s", screen, value);
    if (aspect == UNDO_SOURCE) {
        bar_pair(screen, value);
    } else {
        bar_set(screen, YK_SETTING_VOLUME, value);
    }
    undo_laws_foreign(screen, aspect, value);
}

static void act(void)
{
    int luck = roll(100);

    if (luck < 50) {
        press();
    } else if (luck < 87) {
        undo();
    } else if (luck < 90) {
        const char *panel = pick_panel();

        bar_wait(bar_call("%s PUT /locks {'screens':['%s']}", panel, pick_screens()));
    } else if (luck < 95) {
        bar_wait(bar_call("root DELETE /locks/* {'reason':'enough'}"));
    } else if (luck < 98) {
        change_past_control();
    } else {
        bar_power(UNDO_OFFLINE, bar_node(UNDO_OFFLINE)->core == NULL);
        bar_pass(YK_PEER_TIMEOUT + YK_SECOND);
    }
}

void shift_run(uint64_t seed)
{
    static const char *const setup[] = {
        "PUT /rooms/Bar {'screens':['tv-*']}",
        "PUT /accounts/anna {'role':'operator','rooms':['Bar']}",
        "PUT /accounts/marc {'role':'operator'}",
        "POST /switch {'screens':['*'],'source':'news','set':{'volume':10}}"};

    bar_open(seed);
    for (size_t i = 0; i < sizeof setup / sizeof *setup; i++) {
        if (yk_integer_of(bar_wait(bar_call("root@setup %s", setup[i])), "status") != 200) {
            history_fail("set-up", "%s", setup[i]);
        }
    }
    memset(recent, 0, sizeof recent);
    request_count = 0;
    undo_laws_begin();
    for (int i = 0; i < ACTIONS; i++) {
        act();
        bar_pass(chance(900) ? 150 * YK_MS : 3 * YK_SECOND); /* the longer pause ends a slider */
        undo_laws_settled();
    }
}
