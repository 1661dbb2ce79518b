/* venue.h - the devices, rooms and accounts of an evening. A place is an index of bar.nodes; a
 * replacement takes the place of the old device, under a new ID. */
#pragma once

#include "sim/control/history.h"

#define MINUTE (60 * YK_SECOND)
#define CATCH_UP_WAIT (95 * YK_SECOND) /* of a server that has started, for offline screens */

enum { LOUNGE_1, LOUNGE_2, DECK_1, DECK_LEFT, DECK_RIGHT, SAT, CABLE, PC, MENU };

/* Sets of places */
#define ONLY(place) (1U << (place))
#define LOUNGE (ONLY(LOUNGE_1) | ONLY(LOUNGE_2))
#define WALL (ONLY(DECK_LEFT) | ONLY(DECK_RIGHT))
#define DECK (ONLY(DECK_1) | WALL)
#define SCREENS (LOUNGE | DECK)
#define TUNERS (ONLY(SAT) | ONLY(CABLE))
#define EVERYWHERE (ONLY(BAR_NODES) - 1)
#define EACH_PLACE(place, set)                                 \
    for (int(place) = venue_next(set, 0); (place) < BAR_NODES; \
         (place) = venue_next(set, (place) + 1))

/* What can change on a device. The values are a place, a wall's column, a volume and a channel. */
enum aspect { SOURCE, TILE, VOLUME, CHANNEL, ASPECTS };
#define NOTHING 0 /* no source, the whole picture, the default volume, or standby */

struct account {
    const char *name;
    unsigned screens;
    const char *hidden; /* is part of each name that it may not see; NULL: none */
};
enum { ROOT, MARC, LENA, DIRK, ACCOUNTS };
extern const struct account accounts[ACCOUNTS];

struct place {
    char id[YK_ID_MAX + 1];
    yk_time installed_at; /* YK_TIME_NEVER: the server has not been told yet, or it was removed */
    struct lock {
        const struct account *owner;
        yk_time since, until;
    } lock;
};

extern struct venue {
    struct place places[BAR_NODES];
    int devices;        /* unpacked so far */
    yk_time started_at; /* of the server; YK_TIME_NEVER: it is down */
    yk_time crashed_at;
    bool is_marc_limited; /* to the lounge */
    yk_time marc_limited_until;
} venue;

static inline int venue_next(unsigned set, int from)
{
    return from + __builtin_ctz((set | ONLY(BAR_NODES)) >> from);
}

static inline bool is_in(unsigned set, int place)
{
    return (set & ONLY(place)) != 0;
}

static inline const char *id_of(int place)
{
    return venue.places[place].id;
}

/* Starts the devices, but not the server. */
void venue_open(uint64_t seed);
/* Starts a new device in that place. */
void venue_unpack(int place);
void venue_save_rooms(void);
void venue_save_accounts(void);

int venue_pick(unsigned set);
/* Also for the ID of an earlier device. */
int venue_place_of(const char *id);
/* Reads the device itself. */
int venue_read(int place, enum aspect aspect);
const char *venue_aspect_name(enum aspect aspect);
/* How long the server has been running without a break, counted from `since` at the earliest. */
yk_time venue_uptime(yk_time since);
/* True once, when the time has come. 0 is never due. */
bool venue_take_due(yk_time *at);
