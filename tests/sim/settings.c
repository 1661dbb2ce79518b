#include <stdio.h>
#include <string.h>

#include "sim/check.h"

#define FILE_LOST 200                 /* per mille of the power cuts */
#define ANY_TILE "2x2:1,1@1.00000000" /* until bind_tile replaces it */

static bool has_settings(const struct world *world)
{
    return world->plan.seed % 2 == 0;
}

void settings_init(const struct world *world, struct agent *agent)
{
    struct sim_settings *settings = &agent->settings;
    struct dice *dice = &settings->dice;

    *dice = dice_of(world->plan.seed, 6000 + agent->number);
    if (agent->role == YK_ROLE_PRODUCER) { /* tells it from its copy */
        settings->traits.address = (struct yk_host_address){{10, 1, 0, (uint8_t)agent->number}, 8};
    }
    if (!has_settings(world) || dice_chance(dice, 150)) {
        return;
    }
    settings->traits.can = YK_SETTING_BIT(YK_SETTING_NAME);
    if (agent->role == YK_ROLE_CONSUMER) {
        settings->traits.can |= dice_chance(dice, 700)
                                    ? YK_SETTINGS_ALL
                                    : (yk_setting_set)dice_below(dice, YK_SETTINGS_ALL);
        settings->traits.display = YK_DISPLAY_UNKNOWN;
    }
    if (dice_chance(dice, 500)) { /* fills the frame, so that settings are listed in turns */
        memset(settings->traits.device, 'd', YK_DEVICE_MAX);
    }
}

void settings_save(struct world *world, struct agent *agent, struct yk_slice text)
{
    static struct yk_json json;
    struct sim_settings *settings = &agent->settings;
    uint64_t longest_ms = agent->disk.slow_ms > 0 ? agent->disk.slow_ms : 20;

    check_that(world, !settings->is_saving && !settings->has_ended, "one-settings-save-at-a-time",
               agent, "begins a second save");
    check_that(world, yk_json_index_canonical(&json, text), "encodes", agent,
               "the settings file is not canonical");
    settings->is_saving = true;
    memset(&settings->asked, 0, sizeof settings->asked);
    yk_settings_read(&json, 0, NULL, &settings->asked);
    world_later(world, dice_between(&settings->dice, 1, longest_ms) * YK_MS,
                (struct happening){
                    .kind = HAPPENS_SETTINGS_SAVED, .who = agent->number, .token = agent->life});
}

static void leave(struct sim_settings *settings, enum plan_left left)
{
    settings->is_saving = false;
    if (left != PLAN_LEFT_OLD) {
        settings->seen = settings->asked;
    }
    if (left == PLAN_LEFT_NEW) {
        settings->durable = settings->asked;
    }
}

void settings_saved(struct world *world, struct agent *agent, uint64_t life)
{
    if (agent->up && agent->life == life) {
        agent->settings.is_ok = !agent->disk.failing;
        agent->settings.has_ended = true;
        leave(&agent->settings, agent->disk.failing ? agent->disk.failure_leaves : PLAN_LEFT_NEW);
        agent_pump(world, agent);
    }
}

void settings_interrupt(struct agent *agent, bool power_cut)
{
    struct sim_settings *settings = &agent->settings;

    if (settings->is_saving) {
        leave(settings, (enum plan_left)dice_below(&settings->dice, PLAN_LEFT_END));
    }
    if (power_cut && dice_chance(&settings->dice, FILE_LOST)) {
        memset(&settings->durable, 0, sizeof settings->durable);
    }
    if (power_cut) {
        settings->seen = settings->durable;
    }
    settings->has_ended = false;
}

bool settings_next_input(struct agent *agent, struct yk_input *input)
{
    struct sim_settings *settings = &agent->settings;

    if (settings->traits_wait) {
        settings->traits_wait = false;
        *input = (struct yk_input){.kind = YK_INPUT_TRAITS, .as.traits.traits = &settings->traits};
        return true;
    }
    if (settings->has_ended) {
        settings->has_ended = false;
        *input = (struct yk_input){.kind = YK_INPUT_SETTINGS_SAVED,
                                   .as.settings_saved.ok = settings->is_ok};
        return true;
    }
    return false;
}

#define FOUR(text) text text text text
#define LONGEST_MESSAGE \
    "banner:99999999999:" FOUR("\\\\\\\\\\\"\"\"\"\"") FOUR("123456789 123456789 123456789 ")

/* A valid value, often the longest; "" resets. */
static const char *draw_value(struct dice *dice, enum yk_setting key,
                              char text[YK_SETTING_TEXT_MAX])
{
    static const char *const values[YK_SETTING_END][3] = {
        [YK_SETTING_BEZEL] = {"0,0", "12,20", "250,250"},
        [YK_SETTING_TILE] = {ANY_TILE, ANY_TILE, ANY_TILE},
        [YK_SETTING_FALLBACK] = {"enc-09", "x", NULL},
        [YK_SETTING_CAPTIONS] = {"on", "off", "on"},
        /* These never end; a screen's own reset has no author that the laws could name. */
        [YK_SETTING_MESSAGE] = {"banner:99999999999:Last orders", "full:99999999999:\"",
                                LONGEST_MESSAGE},
        [YK_SETTING_MODE] = {"1920x1080@50", "1280x720@60", "16384x16384i@999"},
        [YK_SETTING_MUTE] = {"on", "off", "on"},
        [YK_SETTING_NAME] = {"Bar \"1\"", NULL, NULL},
        [YK_SETTING_POWER] = {"on", "off", "auto"},
        [YK_SETTING_ROTATE] = {"0", "90", "270"},
        [YK_SETTING_TV_CHANNEL] = {"206", "5.1", "99999.999"},
        [YK_SETTING_VOLUME] = {"0", "40", "100"},
    };
    const char *value = dice_chance(dice, 150) ? "" : values[key][dice_below(dice, 3)];
    const char *piece = key == YK_SETTING_NAME ? "\xf0\x9f\x93\xba" : "f";

    for (size_t i = 0; value == NULL && i < YK_NAME_MAX; i++) {
        memcpy(text + i * strlen(piece), piece, strlen(piece) + 1);
    }
    return value != NULL ? value : text;
}

struct yk_tile settings_tile_of(const struct yk_version *version)
{
    unsigned mix = (unsigned)(version->n + yk_version_tag(version).author);
    unsigned side = mix % 3 == 1 ? 2 : YK_WALL_SIDE_MAX;

    return mix % 3 == 0 ? (struct yk_tile){0} : yk_tile_at(side, side, mix / 3 % (side * side));
}

static void bind_tile(struct yk_settings *settings, const struct yk_version *version)
{
    static const struct yk_settings none;
    struct yk_tile tile = settings_tile_of(version);

    if (yk_tile_is_set(tile)) {
        yk_settings_set_tile(settings, tile, version);
    } else {
        yk_setting_copy(settings, &none, YK_SETTING_TILE);
    }
}

bool settings_draw(const struct world *world, struct dice *dice, const struct agent *host,
                   const struct agent *target, const struct yk_version *version,
                   struct yk_settings *settings)
{
    const struct yk_peer *known = host->up ? yk_peers_find(host->view.peers, &target->id) : NULL;
    int64_t unix_ms = clock_wall(&host->clock, world->now) / (int64_t)YK_MS;
    char text[YK_SETTING_TEXT_MAX];

    memset(settings, 0, sizeof *settings);
    for (enum yk_setting key = 0; has_settings(world) && key < YK_SETTING_END; key++) {
        if (dice_chance(dice, 600) &&
            yk_setting_parse(settings, key, yk_slice_of(draw_value(dice, key, text)))) {
            /* A clock that was never set makes ties between two tools likely. */
            settings->stamps[key] =
                yk_setting_next_stamp(known != NULL ? known->settings.stamps[key] : 0,
                                      dice_chance(dice, 300) ? 0 : unix_ms);
        }
    }
    if (settings->stamps[YK_SETTING_TILE] != 0 && yk_tile_is_set(settings->tile)) {
        bind_tile(settings, version);
    }
    return yk_settings_written(settings) != 0;
}
