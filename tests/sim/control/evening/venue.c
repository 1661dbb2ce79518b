#include "venue.h"

#include <stdio.h>
#include <stdlib.h>

#include "clients.h"

const struct account accounts[ACCOUNTS] = {{"root", SCREENS, NULL},
                                           {"marc", SCREENS, NULL},
                                           {"lena", LOUNGE, "deck"},
                                           {"dirk", DECK, "lounge"}};
struct venue venue;

static const char *const stems[BAR_NODES] = {"lounge1", "lounge2", "deck1", "deckleft", "deckright",
                                             "sat",     "cable",   "pc",    "menu"};

void venue_unpack(int place)
{
    struct bar_node *node = &bar.nodes[place];
    struct place *at = &venue.places[place];
    bool is_screen = is_in(SCREENS, place);

    bar_power(node->id, false);
    snprintf(at->id, sizeof at->id, "%s-%d", stems[place], ++venue.devices);
    at->installed_at = YK_TIME_NEVER;
    *node = (struct bar_node){.id = at->id,
                              .name = at->id,
                              .role = is_screen ? YK_ROLE_CONSUMER : YK_ROLE_PRODUCER,
                              .kind = YK_KIND_HDMI,
                              .host = (uint8_t)(100 + venue.devices)};
    node->traits.can =
        is_screen ? YK_SETTINGS_ALL ^ YK_SOURCE_SETTINGS : YK_SETTING_BIT(YK_SETTING_NAME);
    if (is_in(TUNERS, place)) {
        bar_add_tuner(at->id);
    }
    bar_power(at->id, true);
}

void venue_open(uint64_t seed)
{
    bar_open(seed);
    bar_control(false);
    venue = (struct venue){.started_at = YK_TIME_NEVER};
    EACH_PLACE (place, EVERYWHERE) {
        venue_unpack(place);
        venue.places[place].installed_at = 0;
    }
    bar_offer_sources();
    bar_pass(YK_SECOND); /* the server must not hear the rig's own nodes */
}

void venue_save_rooms(void)
{
    MUST("root PUT /rooms/Lounge {'screens':['%s','%s']}", id_of(LOUNGE_1), id_of(LOUNGE_2));
    MUST("root PUT /rooms/Deck {'screens':['%s','%s','%s']}", id_of(DECK_1), id_of(DECK_LEFT),
         id_of(DECK_RIGHT));
    MUST("root PUT /walls/Deckwall {'layout':'1x2','screens':['%s','%s']}", id_of(DECK_LEFT),
         id_of(DECK_RIGHT));
}

void venue_save_accounts(void)
{
    MUST("root PUT /accounts/marc {'role':'operator'}");
    MUST("root PUT /accounts/lena {'role':'operator','rooms':['Lounge']}");
    MUST("root PUT /accounts/dirk {'role':'operator','rooms':['Deck']}");
}

int venue_pick(unsigned set)
{
    int place = roll(BAR_NODES);

    while (!is_in(set, place)) {
        place = roll(BAR_NODES);
    }
    return place;
}

int venue_place_of(const char *id)
{
    EACH_PLACE (place, EVERYWHERE) {
        if (strncmp(id, stems[place], strlen(stems[place])) == 0) {
            return place;
        }
    }
    history_fail("set-up", "unknown device %s", id);
}

int venue_read(int place, enum aspect aspect)
{
    const struct bar_node *node = &bar.nodes[place];
    const struct yk_pairing *pairing = &node->disk.pairing;
    const struct yk_tuned *tuned = &node->traits.tuned;

    switch (aspect) {
    case SOURCE:
        return pairing->producer.size > 0 ? venue_place_of(pairing->producer.text) : NOTHING;
    case TILE:
        return yk_version_tag_names(node->settings.tile_version, &pairing->version)
                   ? node->settings.tile.column
                   : NOTHING;
    case VOLUME:
        return node->settings.volume;
    default:
        return tuned->is_standby ? NOTHING : (int)strtol(tuned->channel.text, NULL, 10);
    }
}

const char *venue_aspect_name(enum aspect aspect)
{
    return (const char *[]){"source", "tile", "volume", "channel"}[aspect];
}

yk_time venue_uptime(yk_time since)
{
    since = venue.started_at > since ? venue.started_at : since;
    return bar.now > since ? bar.now - since : 0;
}

bool venue_take_due(yk_time *at)
{
    bool is_due = *at != 0 && *at <= bar.now;

    *at = is_due ? 0 : *at;
    return is_due;
}
