#include "control/core/switching/walls.h"

#include <stdlib.h>

#include "base/members.h"
#include "control/core/access/names.h"
#include "control/core/model/wall_record.h"
#include "control/core/switching/route.h"

/* ---- the form of a call */

bool yk_check_tile(struct yk_call *call, size_t index, const json_t *line)
{
    const json_t *tile = json_object_get(line, "tile");
    const char *screen = yk_text_of(line, "screen");

    if (tile == NULL || json_is_null(tile)) {
        return true;
    }
    if (!yk_tile_is_set(yk_tile_from(tile))) {
        return yk_call_refuse(call, YK_ERROR_SYNTAX,
                              "line %zu (%s): invalid tile; expected [rows, columns, row, column], "
                              "counted from 1, for a wall from 1x2 to %dx%d",
                              index + 1, screen, YK_WALL_SIDE_MAX, YK_WALL_SIDE_MAX);
    }
    return (yk_text_of(line, "source") != NULL && yk_names_one(&call->rights, screen) &&
            yk_name_wall(&call->rights, screen) == NULL) ||
           yk_call_refuse(call, YK_ERROR_SYNTAX,
                          "line %zu (%s): a tile requires a source and one screen, not a pattern, "
                          "a room or a wall",
                          index + 1, screen);
}

bool yk_check_layout(struct yk_call *call, const char *member, unsigned *rows, unsigned *columns)
{
    const json_t *layout = json_object_get(call->body, member);

    return yk_wall_parse(yk_slice_of(json_string_value(layout)), rows, columns) ||
           yk_call_refuse_field(call, YK_ERROR_SYNTAX, member,
                                "invalid value %s; expected ROWSxCOLUMNS from 1x2 to %dx%d",
                                YK_SHOWN(layout), YK_WALL_SIDE_MAX, YK_WALL_SIDE_MAX);
}

static bool check_source(struct yk_call *call)
{
    return yk_text_of(call->body, "source") != NULL ||
           yk_call_refuse(call, YK_ERROR_SYNTAX, "a video wall requires a source");
}

static void refuse_count(struct yk_call *call, json_t *screens, unsigned rows, unsigned columns)
{
    char ids[YK_REFUSAL_MAX / 2] = "";
    const char *id;
    json_t *value;

    json_object_foreach (screens, id, value) {
        yk_append(ids, sizeof ids, ", ", "%s", id);
    }
    yk_call_refuse(call, YK_ERROR_SYNTAX,
                   "a %ux%u video wall needs %u different screens, but got %zu: %s (source: %s)",
                   rows, columns, rows * columns, json_object_size(screens), ids,
                   YK_SHOWN(json_object_get(call->body, "source")));
}

/* The screens are in the order of the words, those of a pattern in the order of their names. */
json_t *yk_wall_lines(struct yk_call *call)
{
    unsigned rows = 0, columns = 0, index = 0;
    json_t *screens, *lines = NULL, *value;
    const char *id;

    if (!yk_check_layout(call, "wall", &rows, &columns) || !check_source(call) ||
        (screens = yk_call_screens(call, json_object_get(call->body, "screens"), YK_KIND_HDMI)) ==
            NULL) {
        return NULL;
    }
    if (json_object_size(screens) != (size_t)rows * columns) {
        refuse_count(call, screens, rows, columns);
    } else {
        lines = json_array();
        json_object_foreach (screens, id, value) {
            json_array_append_new(lines,
                                  json_pack("{s:s, s:O, s:o}", "screen", id, "source",
                                            json_object_get(call->body, "source"), "tile",
                                            yk_tile_value(yk_tile_at(rows, columns, index++))));
        }
    }
    json_decref(screens);
    return lines;
}

/* Without a source in the body, each screen with a tile keeps its own. */
json_t *yk_split_lines(struct yk_call *call)
{
    json_t *source = json_object_get(call->body, "source"), *screens, *lines, *value;
    const char *id;

    if (json_object_get(call->body, "wall") != NULL || yk_flag_of(call->body, "previous")) {
        yk_call_refuse_field(call, YK_ERROR_SYNTAX, "split",
                             "cannot be combined with \"wall\" or \"previous\"");
        return NULL;
    }
    screens = yk_call_screens(call, json_object_get(call->body, "screens"), YK_KIND_HDMI);
    lines = json_array();
    json_object_foreach (screens, id, value) {
        const struct yk_position *goal =
            yk_route_goal(call->control, yk_device_find(call->control, id));

        if (source != NULL || yk_tile_is_set(goal->tile)) {
            json_array_append_new(
                lines,
                json_pack("{s:s, s:o}", "screen", id, "source",
                          source != NULL ? json_incref(source) : yk_text_value(goal->source.text)));
        }
    }
    if (json_array_size(lines) == 0) {
        if (screens != NULL) {
            yk_call_refuse(call, YK_ERROR_WALL,
                           "nothing to split: none of these screens shows part of a video wall");
        }
        json_decref(lines);
        lines = NULL;
    }
    json_decref(screens);
    return lines;
}

/* ---- groups: the lines with one source and layout */

struct member {
    const char *screen, *source;
    struct yk_tile tile;
    struct yk_switch_line *line; /* NULL in a preset that is being saved */
    unsigned named_wall;         /* as in its line */
    bool is_grouped;
    size_t wall; /* in its group: the second line with some tile belongs to the second wall */
};

struct members {
    struct member *list;
    size_t count;
};

struct group {
    struct member **members;
    size_t count;
    size_t walls;
    size_t cells[YK_WALL_CELLS_MAX]; /* how many screens have each tile, in reading order */
};

static bool is_alike(const struct member *member, const char *source, struct yk_tile tile)
{
    return tile.rows == member->tile.rows && tile.columns == member->tile.columns &&
           yk_text_is(source, member->source);
}

/* Fills `group`, which has room for all members, with the next group. False: none is left. */
static bool next_group(struct members all, struct group *group)
{
    *group = (struct group){.members = group->members};
    for (struct member *at = all.list; at < all.list + all.count; at++) {
        if (!at->is_grouped &&
            (group->count == 0 || (is_alike(group->members[0], at->source, at->tile) &&
                                   at->named_wall == group->members[0]->named_wall))) {
            at->is_grouped = true;
            at->wall = group->cells[yk_wall_cell(at->tile)]++;
            group->walls = at->wall < group->walls ? group->walls : at->wall + 1;
            group->members[group->count++] = at;
        }
    }
    return group->count > 0;
}

/* Returns the first tile that fewer screens have than another tile; zeroed: there is none. */
static struct yk_tile find_gap(const struct group *group)
{
    struct yk_tile layout = group->members[0]->tile;
    unsigned count = (unsigned)layout.rows * layout.columns, least = 0, most = 0;

    for (unsigned i = 1; i < count; i++) {
        least = group->cells[i] < group->cells[least] ? i : least;
        most = group->cells[i] > group->cells[most] ? i : most;
    }
    return least != most ? yk_tile_at(layout.rows, layout.columns, least) : (struct yk_tile){0};
}

/* Returns a new sentence that says why the group is not complete, or NULL. */
static json_t *describe_gap(const struct group *group)
{
    const struct member *first = group->members[0], *second = NULL;
    struct yk_tile gap = find_gap(group);

    if (!yk_tile_is_set(gap)) {
        return NULL;
    }
    for (size_t i = group->count; i-- > 0;) {
        const struct member *member = group->members[i];

        if (second == NULL && member->wall > 0) {
            second = member;
        } else if (second != NULL && yk_tile_equal(member->tile, second->tile)) {
            return json_sprintf("%s and %s both have row %d, column %d of the %dx%d video wall",
                                member->screen, second->screen, member->tile.row,
                                member->tile.column, gap.rows, gap.columns);
        }
    }
    return json_sprintf("the %dx%d video wall with %s has no screen for row %d, column %d",
                        gap.rows, gap.columns, first->screen, gap.row, gap.column);
}

/* ---- presets */

static const char *find_repeated(struct members all)
{
    for (size_t i = 0; i < all.count; i++) {
        for (size_t j = 0; j < i; j++) {
            if (yk_text_is(all.list[i].screen, all.list[j].screen)) {
                return all.list[i].screen;
            }
        }
    }
    return NULL;
}

bool yk_check_walls(struct yk_call *call, const json_t *lines, const char *remedy)
{
    size_t capacity = json_array_size(lines) + 1, i;
    struct members all = {yk_allocate(capacity * sizeof *all.list), 0};
    struct group group = {.members = yk_allocate(capacity * sizeof(struct member *))};
    json_t *problem = NULL;
    const char *repeated;
    const json_t *line;

    json_array_foreach (lines, i, line) {
        all.list[all.count] = (struct member){.screen = yk_text_of(line, "screen"),
                                              .source = yk_text_of(line, "source"),
                                              .tile = yk_tile_from(json_object_get(line, "tile"))};
        all.count += yk_tile_is_set(all.list[all.count].tile);
    }
    if ((repeated = find_repeated(all)) != NULL) {
        problem = json_sprintf("%s has two tiles", repeated);
    }
    for (i = 0; i < all.count; i++) { /* only now, because screens of two rooms may share a name */
        const struct yk_device *screen = yk_device_find(call->control, all.list[i].screen);

        if (screen != nullptr && yk_sees_device(&call->rights, screen)) {
            all.list[i].screen = yk_device_name(screen);
        }
    }
    while (problem == NULL && next_group(all, &group)) {
        problem = describe_gap(&group);
    }
    free(all.list);
    free(group.members);
    if (problem == NULL) {
        return true;
    }
    yk_call_refuse(call, YK_ERROR_SYNTAX, "%s; %s", json_string_value(problem), remedy);
    json_decref(problem);
    return false;
}

/* ---- switches */

/* True when the group fills the gaps of walls that other screens show, or are about to. */
static bool completes_walls(struct yk_switch *request, const struct group *group)
{
    struct group whole = *group;

    for (struct yk_device **at = yk_devices_in_order(request->control); *at != NULL; at++) {
        const struct yk_position *goal = yk_route_goal(request->control, *at);

        if (is_alike(group->members[0], goal->source.text, goal->tile) &&
            yk_switch_find(request, *at) == NULL) {
            whole.cells[yk_wall_cell(goal->tile)]++;
        }
    }
    return !yk_tile_is_set(find_gap(&whole));
}

static bool is_offline(const struct yk_control *control, const struct yk_device *screen)
{
    return screen->is_unplugged ||
           (!yk_device_is_live(control, screen) && control->now >= control->heard_at);
}

/* Decides the line if it may not go. True when its screen will then lack the tile. */
static bool is_obstacle(struct yk_switch_line *line, enum yk_wall_rule rule)
{
    const struct yk_control *control = line->of->control;
    const struct yk_device *screen = yk_device_find(control, line->screen.text);

    if (screen != NULL && line->result == YK_RESULT_OPEN && yk_route_may_leave(line, screen) &&
        rule == YK_WALL_NOW && is_offline(control, screen)) {
        yk_switch_decide(line, YK_RESULT_REFUSED, yk_error_name(YK_ERROR_WALL),
                         json_string("offline, and a video wall needs all of its screens"));
    }
    return line->result != YK_RESULT_OPEN &&
           (screen == NULL || line->of->ignores_tiles ||
            !yk_position_is_same(yk_route_goal(control, screen), &line->wanted));
}

static void hold_back(struct yk_switch_line *line, const struct member *obstacle)
{
    bool is_superseded = obstacle->line->result == YK_RESULT_SUPERSEDED;

    yk_switch_decide(line, is_superseded ? YK_RESULT_SUPERSEDED : YK_RESULT_REFUSED,
                     yk_error_name(YK_ERROR_WALL),
                     json_sprintf("video wall not switched because of %s: %s", obstacle->screen,
                                  yk_text_of(obstacle->line->more, "text")));
    json_object_set_new(line->more, "blocked_by", json_string(obstacle->screen));
}

static void admit_wall(const struct group *group, size_t wall, enum yk_wall_rule rule)
{
    const struct member *obstacle = NULL;

    for (size_t i = 0; i < group->count; i++) {
        const struct member *member = group->members[i];

        if (member->wall == wall && is_obstacle(member->line, rule) && obstacle == NULL) {
            obstacle = member;
        }
    }
    for (size_t i = 0; obstacle != NULL && i < group->count; i++) {
        if (group->members[i]->wall == wall && group->members[i]->line->result == YK_RESULT_OPEN) {
            hold_back(group->members[i]->line, obstacle);
        }
    }
}

static void admit_group(struct yk_switch *request, const struct group *group,
                        enum yk_wall_rule rule)
{
    json_t *gap = rule != YK_WALL_RESTORED ? describe_gap(group) : NULL;
    bool is_complete = gap == NULL || (!request->ignores_tiles && completes_walls(request, group));

    for (size_t i = 0; !is_complete && i < group->count; i++) {
        if (group->members[i]->line->result == YK_RESULT_OPEN) {
            yk_switch_decide(group->members[i]->line, YK_RESULT_REFUSED,
                             yk_error_name(YK_ERROR_WALL), json_incref(gap));
        }
    }
    for (size_t wall = 0; is_complete && wall < group->walls; wall++) {
        admit_wall(group, wall, rule);
    }
    json_decref(gap);
}

/* One dead screen must not keep a named wall on its channel. */
static enum yk_wall_rule rule_for(const struct yk_switch_line *line, enum yk_wall_rule rule)
{
    if (line->named_wall == 0) {
        return rule;
    }
    return line->goes_back ? YK_WALL_STORED : YK_WALL_RESTORED;
}

/* A named wall that gets no source has no tiles to group it by. */
static void admit_without_tiles(struct yk_switch *request)
{
    for (struct yk_switch_line *line = request->lines; line != NULL; line = line->next) {
        struct member obstacle = {.screen = line->screen.text, .line = line};

        if (line->named_wall == 0 || yk_tile_is_set(line->wanted.tile) ||
            line->result != YK_RESULT_LOCKED || !is_obstacle(line, YK_WALL_STORED)) {
            continue;
        }
        for (struct yk_switch_line *other = request->lines; other != NULL; other = other->next) {
            if (other->named_wall == line->named_wall && other->result == YK_RESULT_OPEN) {
                hold_back(other, &obstacle);
            }
        }
    }
}

void yk_admit_walls(struct yk_switch *request, enum yk_wall_rule rule)
{
    struct members all = {0};
    struct group group = {0};
    size_t capacity = 1;

    admit_without_tiles(request);
    for (const struct yk_switch_line *line = request->lines; line != NULL; line = line->next) {
        capacity += yk_tile_is_set(line->wanted.tile);
    }
    all.list = yk_allocate(capacity * sizeof *all.list);
    group.members = yk_allocate(capacity * sizeof(struct member *));
    for (struct yk_switch_line *line = request->lines; line != NULL; line = line->next) {
        const char *unknown = yk_text_of(line->more, "screen");

        if (yk_tile_is_set(line->wanted.tile)) {
            all.list[all.count++] =
                (struct member){.screen = unknown != NULL ? unknown : line->screen.text,
                                .source = line->wanted.source.text,
                                .tile = line->wanted.tile,
                                .named_wall = line->named_wall,
                                .line = line};
        }
    }
    for (size_t walls = 0; next_group(all, &group); walls += group.walls) {
        for (size_t i = 0; i < group.count; i++) {
            group.members[i]->line->wall = (unsigned)(walls + group.members[i]->wall + 1);
        }
        admit_group(request, &group, rule_for(group.members[0]->line, rule));
    }
    free(all.list);
    free(group.members);
}
