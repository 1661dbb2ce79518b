#include "control/core/switching/wall_states.h"

#include <stdlib.h>

#include "control/core/model/box_nodes.h"
#include "control/core/model/device_status.h"
#include "control/core/switching/goal.h"

enum wall_state { WALL_JOINED, WALL_INCOMPLETE, WALL_SPLIT };

/* What makes two screens with the same source and layout more likely to be of one wall. */
enum closeness { ANYWHERE = 0, SAME_ROOM = 1, SAME_REQUEST = 2 };

struct wall {
    const char *name; /* NULL: it has no record */
    unsigned rows, columns;
    struct yk_id source;
    const struct yk_device *screens[YK_WALL_CELLS_MAX]; /* NULL: none */
    bool is_shown[YK_WALL_CELLS_MAX];                   /* the screen has this tile of `source` */
};

struct search {
    struct yk_control *control;
    json_t *members;                /* {ID: true if it has its tile} of the named walls */
    json_t *taken;                  /* {ID: true} of the screens whose wall was found */
    const struct yk_device **tiled; /* the screens with a tile, in order */
    size_t tiled_count;
    json_t *named, *unnamed; /* {KEY: view} */
};

static const struct yk_position *goal_of(const struct search *search,
                                         const struct yk_device *screen)
{
    return yk_route_goal(search->control, screen);
}

static bool is_taken(const struct search *search, const struct yk_device *screen)
{
    return yk_flag_of(search->taken, yk_device_id(screen));
}

static bool has_tile(const struct search *search, const struct wall *wall, unsigned cell)
{
    const struct yk_device *screen = wall->screens[cell];

    return screen != NULL && !is_taken(search, screen) &&
           goal_of(search, screen)->source.size > 0 &&
           yk_tile_equal(goal_of(search, screen)->tile,
                         yk_tile_at(wall->rows, wall->columns, cell));
}

/* A wall whose screens all have no source counts as joined, so that it is still one tile after
 * closing time, and its next source joins it. */
static enum wall_state state_of(const struct search *search, const struct wall *wall)
{
    unsigned cells = wall->rows * wall->columns, screens = 0, shown = 0, idle = 0;

    for (unsigned cell = 0; cell < cells; cell++) {
        if (wall->screens[cell] != NULL) {
            screens++;
            shown += wall->is_shown[cell];
            idle += goal_of(search, wall->screens[cell])->source.size == 0;
        }
    }
    if (shown == cells || (screens > 0 && idle == screens)) {
        return WALL_JOINED;
    }
    return shown > 0 ? WALL_INCOMPLETE : WALL_SPLIT;
}

/* ---- views */

/* A screen that is offline or faulty is a problem of its own, and one that is off is none. */
static void list_gaps(const struct search *search, const struct wall *wall, json_t *view)
{
    for (unsigned cell = 0; cell < wall->rows * wall->columns; cell++) {
        if (!wall->is_shown[cell]) {
            json_array_append_new(json_object_get(view, "missing"), json_integer(cell));
            continue;
        }

        struct yk_node_verdict verdict = yk_device_verdict(search->control, wall->screens[cell]);

        if (verdict.fault == YK_FAULT_NONE && verdict.off == YK_OFF_NO) {
            json_array_append_new(json_object_get(view, "affected"),
                                  json_string(yk_device_id(wall->screens[cell])));
        }
    }
}

/* Stores the wall's view, and takes its screens out of the search. */
static void add_wall(struct search *search, const struct wall *wall)
{
    static const char *const states[] = {
        [WALL_JOINED] = "joined", [WALL_INCOMPLETE] = "incomplete", [WALL_SPLIT] = "split"};
    enum wall_state state = state_of(search, wall);
    const struct yk_device *first = NULL;
    char key[sizeof YK_WALL_PREFIX + YK_ID_MAX] = "";
    json_t *screens = json_array();
    bool overlaps = false;

    for (unsigned cell = 0; cell < wall->rows * wall->columns; cell++) {
        const char *id = yk_device_id(wall->screens[cell]);

        first = first != NULL ? first : wall->screens[cell];
        overlaps = overlaps || (wall->name == NULL && json_object_get(search->members, id) != NULL);
        json_array_append_new(screens, yk_text_value(id));
        if (wall->screens[cell] != NULL && (wall->name == NULL || has_tile(search, wall, cell))) {
            json_object_set(search->taken, id, json_true());
        }
    }

    json_t *view =
        json_pack("{s:s?, s:o, s:i, s:i, s:o, s:s?, s:s, s:o, s:[], s:[], s:b}", "name", wall->name,
                  "layout", json_sprintf("%ux%u", wall->rows, wall->columns), "rows",
                  (int)wall->rows, "columns", (int)wall->columns, "screens", screens, "room",
                  first != NULL ? first->room : NULL, "state", states[state], "shows",
                  yk_text_value(wall->source.text), "missing", "affected", "overlaps", overlaps);

    if (state == WALL_INCOMPLETE) {
        list_gaps(search, wall, view);
    }
    yk_append(key, sizeof key, "", YK_WALL_PREFIX "%s", yk_device_id(first));
    json_object_set_new(wall->name != NULL ? search->named : search->unnamed,
                        wall->name != NULL ? wall->name : key, view);
}

/* ---- named walls */

/* If its tiles are of several sources, the wall's source is that of the majority, or any. */
static void read_named(const struct search *search, const char *name, const json_t *record,
                       struct wall *wall)
{
    unsigned cells = yk_wall_cells(record), lead = 0;

    *wall = (struct wall){.name = name};
    if (cells > 0) {
        wall->rows = yk_wall_tile(record, 0).rows;
        wall->columns = yk_wall_tile(record, 0).columns;
    }
    for (unsigned cell = 0; cell < cells; cell++) {
        wall->screens[cell] = yk_wall_screen(search->control, record, cell);
        if (has_tile(search, wall, cell)) {
            const struct yk_id *source = &goal_of(search, wall->screens[cell])->source;

            wall->source = lead == 0 ? *source : wall->source;
            lead = yk_id_equal(&wall->source, source) ? lead + 1 : lead - 1;
        }
    }
    for (unsigned cell = 0; cell < cells; cell++) {
        wall->is_shown[cell] =
            has_tile(search, wall, cell) &&
            yk_id_equal(&goal_of(search, wall->screens[cell])->source, &wall->source);
    }
}

static void find_named(struct search *search, bool only_joined)
{
    const char *name = NULL;
    json_t *record = NULL;
    struct wall wall;

    json_object_foreach (yk_records(search->control, YK_WALLS), name, record) {
        if (json_object_get(search->named, name) != NULL) {
            continue;
        }
        read_named(search, name, record, &wall);
        for (unsigned cell = 0; cell < wall.rows * wall.columns; cell++) {
            if (wall.screens[cell] != NULL) {
                json_object_set(search->members, yk_device_id(wall.screens[cell]),
                                json_boolean(has_tile(search, &wall, cell)));
            }
        }
        if (!only_joined || state_of(search, &wall) == WALL_JOINED) {
            add_wall(search, &wall);
        }
    }
}

/* ---- walls without a name: screens with one source and layout */

static unsigned closeness_of(const struct search *search, const struct yk_device *a,
                             const struct yk_device *b)
{
    return (a->room == b->room ? SAME_ROOM : ANYWHERE) +
           (goal_of(search, a)->request == goal_of(search, b)->request ? SAME_REQUEST : ANYWHERE);
}

/* Fills the wall of `seed` with the closest free screen for each tile. */
static void gather(const struct search *search, const struct yk_device *seed, unsigned least,
                   struct wall *wall)
{
    const struct yk_position *own = goal_of(search, seed);

    *wall =
        (struct wall){.rows = own->tile.rows, .columns = own->tile.columns, .source = own->source};
    wall->screens[yk_wall_cell(own->tile)] = seed;
    wall->is_shown[yk_wall_cell(own->tile)] = true;
    for (size_t i = 0; i < search->tiled_count; i++) {
        const struct yk_device *screen = search->tiled[i];
        const struct yk_position *goal = goal_of(search, screen);
        unsigned cell = yk_wall_cell(goal->tile), closeness = closeness_of(search, seed, screen);

        if (goal->tile.rows == wall->rows && goal->tile.columns == wall->columns &&
            closeness >= least && yk_id_equal(&goal->source, &wall->source) &&
            (wall->screens[cell] == NULL ||
             closeness > closeness_of(search, seed, wall->screens[cell])) &&
            !is_taken(search, screen)) {
            wall->screens[cell] = screen;
            wall->is_shown[cell] = true;
        }
    }
}

/* A screen whose last switch took it out of the wall keeps its cell. */
static void add_former_screens(const struct search *search, struct wall *wall)
{
    for (struct yk_device **at = yk_devices_in_order(search->control); *at != NULL; at++) {
        const struct yk_position *goal = goal_of(search, *at);
        struct yk_tile before = goal->before_tile;

        if (yk_tile_is_valid(before) && before.rows == wall->rows &&
            before.columns == wall->columns && wall->screens[yk_wall_cell(before)] == NULL &&
            yk_id_equal(&goal->before, &wall->source) && !yk_tile_is_set(goal->tile) &&
            !is_taken(search, *at) && json_object_get(search->members, yk_device_id(*at)) == NULL &&
            !yk_is_left_out(search->control, yk_device_id(*at))) {
            wall->screens[yk_wall_cell(before)] = *at;
        }
    }
}

/* The remains of two named walls are no third wall, so none of their screens is a seed. */
static void find_unnamed(struct search *search, unsigned least, bool only_joined)
{
    json_t *tried = json_object(); /* {ID: true}: as seeds they would find the same gap */
    struct wall wall;

    for (size_t i = 0; i < search->tiled_count; i++) {
        const struct yk_device *seed = search->tiled[i];

        if (is_taken(search, seed) || yk_flag_of(search->members, yk_device_id(seed)) ||
            yk_flag_of(tried, yk_device_id(seed))) {
            continue;
        }
        gather(search, seed, least, &wall);
        if (!only_joined) {
            add_former_screens(search, &wall);
        }
        if (!only_joined || state_of(search, &wall) == WALL_JOINED) {
            add_wall(search, &wall);
            continue;
        }
        for (unsigned cell = 0; cell < wall.rows * wall.columns; cell++) {
            json_object_set(tried, yk_device_id(wall.screens[cell]), json_true());
        }
    }
    json_decref(tried);
}

/* ---- the review */

static void list_tiled(struct search *search)
{
    struct yk_control *control = search->control;

    search->tiled = yk_allocate((control->devices.count + 1) * sizeof(struct yk_device *));
    for (struct yk_device **at = yk_devices_in_order(control); *at != NULL; at++) {
        const struct yk_position *goal = goal_of(search, *at);

        if (yk_tile_is_valid(goal->tile) && goal->source.size > 0 &&
            !yk_is_left_out(control, yk_device_id(*at))) {
            search->tiled[search->tiled_count++] = *at;
        }
    }
}

/* Replaces the records of `table` with `views`, which it owns. Their events are of `shown_as`. */
static void publish(struct yk_control *control, const char *table, const char *shown_as,
                    json_t *views)
{
    json_t *records = yk_records(control, table), *view = NULL;
    const char *key = NULL;

    json_object_foreach (records, key, view) {
        if (json_object_get(views, key) == NULL) {
            yk_record_show(control, shown_as, key);
        }
    }
    json_object_foreach (views, key, view) {
        if (!json_equal(json_object_get(records, key), view)) {
            yk_record_show(control, shown_as, key);
        }
    }
    json_object_clear(records);
    json_object_update_new(records, views);
}

/* Complete walls claim their screens first, so that an incomplete one cannot borrow from them. */
void yk_walls_review(struct yk_control *control)
{
    if (control->walls_revision == control->revision) {
        return;
    }

    struct search search = {.control = control,
                            .members = json_object(),
                            .taken = json_object(),
                            .named = json_object(),
                            .unnamed = json_object()};

    list_tiled(&search);
    find_named(&search, true);
    for (unsigned least = SAME_REQUEST + SAME_ROOM + 1; least-- > ANYWHERE;) {
        find_unnamed(&search, least, true);
    }
    find_named(&search, false);
    find_unnamed(&search, ANYWHERE, false);
    publish(control, YK_WALL_STATES, YK_WALLS, search.named);
    publish(control, YK_UNNAMED_WALLS, YK_UNNAMED_WALLS, search.unnamed);
    control->walls_revision = control->revision;
    json_decref(search.members);
    json_decref(search.taken);
    free(search.tiled);
}
