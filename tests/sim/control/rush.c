#include "rush.h"

#include "history.h"
#include "laws.h"
#include "page_law.h"
#include "setting_laws.h"

#define ACTIONS 600

static bool has_tuner;
static yk_time disk_failed_at, disk_sound_at,
    stepped_at; /* between the first two it may lack something */

static void press_settings(const char *who, const char *screens, const char *to, const char *how)
{
    unsigned volume = who[0] == 'v'   ? VOLUME_OF_VIEWER
                      : who[0] == 'a' ? VOLUME_OF_ROOM_OPERATOR
                                      : 20 + (unsigned)dice_below(&history_dice, 5);
    int rotation = who[0] == 'r' ? ROTATION_OF_ADMIN : ROTATION_OF_OTHERS;
    const char *power = ONE_OF("'on'", "'off'", "null");

    if (chance(500)) {
        bar_call("%s POST /switch {'screens':['%s'],'set':{'volume':%u},%s}", who, screens, volume,
                 how);
    } else {
        bar_call(
            "%s POST /switch {'screens':['%s'],%s,'set':{'volume':%u,'rotate':%d,'power':%s},%s}",
            who, screens, to, volume, rotation, power, how);
    }
}

static void press(void)
{
    const char *who = ONE_OF("anna", "anna@2", "marc", "marc@2", "root", "vera");
    const char *screens = ONE_OF("tv-1", "tv-1", "tv-2", "tv-10", "patio", "seat", "*", "room:Bar");
    const char *to = ONE_OF("'source':'sat'", "'source':'news'", "'source':'pc'", "'source':null",
                            "'previous':true", "'source':'keys'");
    const char *how = ONE_OF("'partial':true", "'partial':true", "'partial':false", "'dry':true",
                             "'timeout_ms':20");
    uint64_t luck = dice_below(&history_dice, 100);

    if (luck < 14) {
        press_settings(who, screens, to, how);
    } else if (luck < 22 && has_tuner) {
        bar_call("%s POST /switch {'screens':['sat'],'set':{'tv_channel':'%s'},%s}", who,
                 ONE_OF("2", "3", "5-1", "999"), how);
    } else if (luck < 58) {
        bar_call("%s POST /switch {'screens':['%s'],%s,%s}", who, screens, to, how);
    } else if (luck < 88) {
        bar_call("%s POST /undo", who);
    } else if (luck < 91) {
        bar_call("%s PUT /locks {'screens':['%s'],'minutes':1}", who, screens);
    } else if (luck < 96) {
        bar_call("%s DELETE /locks/* {'reason':'enough'}", who);
    } else if (luck < 98) {
        bar_call("%s PUT /salvos/one {'record':['%s'],'settings':true,'record_channels':true}", who,
                 screens);
    } else {
        bar_call("%s POST /salvos/one/run {%s}", who, how);
    }
}

static void set_disk(bool works)
{
    if (!works && bar.now >= disk_sound_at) {
        disk_failed_at = bar.now;
    }
    if (!works || bar.disk_problem[0] != 0) {
        disk_sound_at = works ? bar.now + 3 * YK_SECOND : YK_TIME_NEVER;
    }
    bar.disk_problem = works ? "" : "full";
}

static void restart(void)
{
    page_law_end();

    yk_time lost = YK_SECOND + (bar.now < disk_sound_at ? bar.now - disk_failed_at : 0);

    if (stepped_at + lost <
        bar.now) { /* after a restart `until` counts, by whatever clock it was saved */
        laws_killed(lost);
        bar_control(false);
        set_disk(true);
        bar_pass(dice_below(&history_dice, 3) * YK_SECOND + 50 * YK_MS);
        bar_control(true);
        bar_pass(bar.disk_time + 1);
    }
}

static void disturb(void)
{
    const struct bar_node *node = &bar.nodes[dice_below(&history_dice, BAR_NODES)];
    const char *screen = ONE_OF("tv-1", "tv-2", "patio");
    uint64_t luck = dice_below(&history_dice, 100);

    if (luck < 5) {
        bar_set(screen, YK_SETTING_VOLUME, ONE_OF("30", "31", ""));
    } else if (luck < 7 && has_tuner) {
        bar_set("sat", YK_SETTING_TV_CHANNEL, "4");
    } else if (luck < 10 && has_tuner) {
        bar_zap("sat", ONE_OF("2", "7"));
    } else if (luck < 30) {
        bar_pair(screen, ONE_OF("sat", "news", "pc"));
    } else if (luck < 60) {
        bar_power(node->id, node->core == NULL || chance(600));
    } else if (luck < 75) {
        bar.loss = chance(500) ? 0 : (unsigned)dice_below(&history_dice, 700);
    } else if (luck < 85) {
        set_disk(chance(700));
        bar.disk_time = dice_between(&history_dice, 1, 200) * YK_MS;
    } else if (luck < 93) {
        restart();
    } else {
        bar_step_clock((int64_t)dice_below(&history_dice, 6000) - 3000 -
                       bar.clock_ahead_ns / (int64_t)YK_SECOND);
        stepped_at = bar.now;
    }
}

static void pass_a_day(void)
{
    for (size_t i = 1; i < BAR_NODES; i++) {
        bar_power(bar.nodes[i].id, false);
    }
    bar_pass(10 * YK_SECOND);
    bar_call("marc POST /switch {'screens':['*'],'source':'pc','partial':true}");
    page_law_end();
    bar_pass(dice_between(&history_dice, 23, 25) * YK_HOUR);
}

void rush_run(uint64_t seed)
{
    static const yk_time pauses[] = {1, 10 * YK_MS, 300 * YK_MS, 4 * YK_SECOND};
    bool has_pages = seed % 2 == 0;

    disk_sound_at = stepped_at = 0;
    bar_open(seed);
    has_tuner = seed % 3 == 0;
    if (has_tuner) {
        bar_add_tuner("sat");
    }
    laws_begin();
    if (has_pages) {
        page_law_begin(seed);
    }
    for (int i = 0; i < ACTIONS; i++) {
        (chance(850) ? press : disturb)();
        bar_pass(dice_below(&history_dice, pauses[dice_below(&history_dice, 4)]));
        if (has_pages) {
            page_law_act();
        }
        if (i == ACTIONS / 2 && seed % 16 == 0) {
            pass_a_day();
        }
    }
    bar.loss = 0;
    set_disk(true);
    for (size_t i = 0; i < BAR_NODES; i++) {
        bar_power(bar.nodes[i].id, true);
    }
    bar_pass(60 * YK_SECOND);
    page_law_end();
    laws_end();
}
