#include "diagnosis/wall.h"

#include <stdio.h>

#include "base/refusal.h"

#define GAPS_LISTED 3

const char *yk_wall_place(char out[YK_WALL_PLACE_MAX], struct yk_tile tile)
{
    snprintf(out, YK_WALL_PLACE_MAX, "row %u, column %u of a %ux%u wall", tile.row, tile.column,
             tile.rows, tile.columns);
    return out;
}

const char *yk_wall_remedy(const struct yk_peer *screen)
{
    if (screen->kind != YK_KIND_HDMI) {
        return "is a USB port; a video wall consists of screens";
    }
    if (screen->traits.can == 0) {
        return "is too old for video walls; upgrade yoke on its host";
    }
    if (screen->traits.decodes == YK_FORMAT_CHANNEL) {
        return "video walls are not enabled for this receiver, or its model has none; upgrade yoke "
               "on its host if needed, then import it with \"yes\" in the column video_wall, or "
               "add \"wall\": true to \"driver\" in its file and restart its agent";
    }
    return "is too old for video walls, or uses an external player; upgrade yoke on its host and "
           "use yoke's own player";
}

/* The screens that have one tile. There are several if two walls show the same source. */
struct place {
    unsigned screens;
    const struct yk_peer *troubled;
};

/* A fault of the source is the same for every tile, and so is no gap. */
static bool has_own_problem(const struct yk_peers *peers, const struct yk_peer *screen)
{
    struct yk_node_verdict verdict = yk_verdict_of(peers, screen);

    return yk_verdict_is_problem(&verdict) && !verdict.is_inherited;
}

/* Fills `places` in reading order, and returns the number of walls. */
static unsigned find_places(struct place *places, const struct yk_peers *peers,
                            const struct yk_peer *screen)
{
    struct yk_tile own = yk_peer_tile(screen);
    const struct yk_peer *peer = NULL;
    unsigned walls = 1;

    /* An agent's own node is not among its peers. */
    places[(own.row - 1) * own.columns + own.column - 1] =
        (struct place){1, has_own_problem(peers, screen) ? screen : NULL};
    while ((peer = yk_peers_next(peers, peer)) != NULL) {
        struct yk_tile tile = yk_peer_tile(peer);
        struct place *place;

        if (tile.rows != own.rows || tile.columns != own.columns ||
            !yk_id_equal(&peer->pairing.producer, &screen->pairing.producer) ||
            yk_id_equal(&peer->entry.id, &screen->entry.id)) {
            continue;
        }
        place = &places[(tile.row - 1) * tile.columns + tile.column - 1];
        place->screens++;
        if (has_own_problem(peers, peer)) {
            place->troubled = peer;
        }
        walls = place->screens > walls ? place->screens : walls;
    }
    return walls;
}

static void add_gap(struct yk_wall_report *report, struct yk_tile tile,
                    const struct yk_peer *troubled)
{
    if (troubled != NULL && report->troubled.size == 0) {
        report->troubled = troubled->entry.id;
    }
    if (report->gaps++ >= GAPS_LISTED) {
        return;
    }
    yk_append(report->text, sizeof report->text,
              report->gaps == 1 ? "; the wall is incomplete: " : "; ", "row %u, column %u",
              tile.row, tile.column);
    if (troubled == NULL) {
        yk_append(report->text, sizeof report->text, " ", "is missing");
    } else {
        yk_append(report->text, sizeof report->text, " ", "(%s) %s", troubled->entry.id.text,
                  yk_is_offline(troubled) ? "is offline" : "has a fault");
    }
}

bool yk_wall_report(struct yk_wall_report *report, const struct yk_peers *peers,
                    const struct yk_peer *screen)
{
    struct yk_tile own = yk_peer_tile(screen);

    *report = (struct yk_wall_report){0};
    if (!yk_tile_is_set(own) || screen->pairing.producer.size == 0) {
        return false;
    }
    struct place places[YK_WALL_SIDE_MAX * YK_WALL_SIDE_MAX] = {{0}};
    unsigned walls = find_places(places, peers, screen);

    yk_wall_place(report->text, own);
    for (unsigned i = 0; i < (unsigned)own.rows * own.columns; i++) {
        if (places[i].troubled != NULL || places[i].screens < walls) {
            add_gap(report, yk_tile_at(own.rows, own.columns, i), places[i].troubled);
        }
    }
    if (report->gaps > GAPS_LISTED) {
        yk_append(report->text, sizeof report->text, "; ", "and %u more",
                  report->gaps - GAPS_LISTED);
    }
    if (report->gaps > 0 && walls > 1) {
        yk_append(report->text, sizeof report->text, " ", "(of %u such walls on this source)",
                  walls);
    }
    return true;
}
