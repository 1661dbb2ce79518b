#include "diagnosis/wall.h"

#include <stdio.h>

#include "base/natural.h"
#include "base/refusal.h"
#include "diagnosis/decoding.h"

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
    if (yk_is_browser(screen)) {
        return "is a browser screen, which cannot keep in step with a video wall";
    }
    if (screen->traits.system.size > 0) {
        return "is an output of a switcher, which cannot show a part of a picture";
    }
    if (screen->traits.can == 0) {
        return "does not support video walls; choose another screen";
    }
    if (screen->traits.decodes == YK_FORMAT_CHANNEL) {
        return "video walls are not enabled for this receiver, or its model has none; enable "
               "them with Change under Devices if a box controls it, or else with \"yoke change ID "
               "--video-wall\" on its host, or the import's column video_wall";
    }
    return "does not support video walls; if it uses an external player, use yoke's own player";
}

/* The screens that have one tile. There are several if two walls show the same source. */
struct place {
    unsigned screens;
    const struct yk_peer *troubled;
};

struct wall {
    struct place places[YK_WALL_SIDE_MAX * YK_WALL_SIDE_MAX]; /* in reading order */
    unsigned count;              /* of walls with this layout and source */
    unsigned working;            /* screens */
    const struct yk_peer *first; /* of those, in natural order */
};

static bool is_working(const struct yk_node_verdict *verdict)
{
    return verdict->off == YK_OFF_NO && !yk_verdict_is_problem(verdict);
}

static void add_screen(struct wall *wall, const struct yk_peers *peers,
                       const struct yk_peer *screen)
{
    struct yk_tile tile = yk_peer_tile(screen);
    struct place *place = &wall->places[(tile.row - 1) * tile.columns + tile.column - 1];
    struct yk_node_verdict verdict = yk_verdict_of(peers, screen);

    place->screens++;
    wall->count = place->screens > wall->count ? place->screens : wall->count;
    if (!is_working(&verdict)) {
        place->troubled = screen;
    } else if (wall->working++ == 0 ||
               yk_natural_compare(screen->entry.id.text, wall->first->entry.id.text) < 0) {
        wall->first = screen;
    }
}

static bool is_in_wall(const struct yk_peer *screen)
{
    return yk_tile_is_set(yk_peer_tile(screen)) && screen->pairing.producer.size > 0;
}

/* Fills the zeroed `wall`. False when `screen` itself is not working. */
static bool find_wall(struct wall *wall, const struct yk_peers *peers, const struct yk_peer *screen)
{
    struct yk_tile own = yk_peer_tile(screen);
    const struct yk_peer *peer = NULL;

    add_screen(wall, peers, screen); /* an agent's own node is not among its peers */
    if (wall->working == 0) {
        return false;
    }
    while ((peer = yk_peers_next(peers, peer)) != NULL) {
        struct yk_tile tile = yk_peer_tile(peer);

        if (tile.rows == own.rows && tile.columns == own.columns &&
            yk_id_equal(&peer->pairing.producer, &screen->pairing.producer) &&
            !yk_id_equal(&peer->entry.id, &screen->entry.id)) {
            add_screen(wall, peers, peer);
        }
    }
    return true;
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
                  yk_is_offline(troubled)            ? "is offline"
                  : yk_off_of(troubled) != YK_OFF_NO ? "is off"
                                                     : "has a fault");
    }
}

bool yk_wall_report(struct yk_wall_report *report, const struct yk_peers *peers,
                    const struct yk_peer *screen)
{
    struct yk_tile own = yk_peer_tile(screen);

    *report = (struct yk_wall_report){0};
    if (!is_in_wall(screen)) {
        return false;
    }
    struct wall wall = {0};

    yk_wall_place(report->text, own);
    if (!find_wall(&wall, peers, screen)) {
        return true;
    }
    for (unsigned i = 0; i < (unsigned)own.rows * own.columns; i++) {
        if (wall.places[i].troubled != NULL || wall.places[i].screens < wall.count) {
            add_gap(report, yk_tile_at(own.rows, own.columns, i), wall.places[i].troubled);
        }
    }
    if (report->gaps > GAPS_LISTED) {
        yk_append(report->text, sizeof report->text, "; ", "and %u more",
                  report->gaps - GAPS_LISTED);
    }
    if (report->gaps > 0 && wall.count > 1) {
        yk_append(report->text, sizeof report->text, " ", "(of %u such walls on this source)",
                  wall.count);
    }
    return true;
}

bool yk_wall_problem(struct yk_wall_problem *problem, const struct yk_peers *peers,
                     const struct yk_peer *screen)
{
    struct yk_tile own = yk_peer_tile(screen);
    unsigned missing = 0;

    if (!is_in_wall(screen)) {
        return false;
    }
    struct wall wall = {0};

    if (!find_wall(&wall, peers, screen) || wall.first != screen) {
        return false;
    }
    for (unsigned i = 0; i < (unsigned)own.rows * own.columns; i++) {
        missing += wall.count - wall.places[i].screens;
    }
    problem->screen_count = wall.working;
    snprintf(problem->text, sizeof problem->text,
             "the %ux%u video wall with %s: %u tile%s missing; affects %u screen%s; switch all "
             "its screens again, with or without --wall",
             own.rows, own.columns, screen->entry.id.text, missing, missing == 1 ? " is" : "s are",
             wall.working, wall.working == 1 ? "" : "s");
    return missing > 0;
}
