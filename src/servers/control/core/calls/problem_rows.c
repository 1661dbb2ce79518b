#include "control/core/calls/problem_rows.h"

static bool sees(const struct yk_rights *rights, const char *id)
{
    return yk_sees_device(rights, yk_device_find(rights->control, id));
}

/* Returns a new list. An item is an ID, or an object with one. */
static json_t *visible_items(const struct yk_rights *rights, const json_t *items)
{
    json_t *visible = json_array(), *item = NULL;
    size_t i = 0;

    json_array_foreach (items, i, item) {
        if (sees(rights, json_is_string(item) ? json_string_value(item) : yk_text_of(item, "id"))) {
            json_array_append(visible, item);
        }
    }
    return visible;
}

static json_t *summarize(const json_t *problem, const json_t *visible)
{
    size_t count = json_array_size(visible);
    const json_t *first = json_array_get(visible, 0);
    const char *detail = yk_text_of(problem, "detail");

    if (json_array_size(json_object_get(problem, "nodes")) == 0) {
        return json_string(detail);
    }
    if (count == 0) {
        return json_sprintf("a source of another room: %s", detail);
    }
    return count == 1 ? json_sprintf("%s %s: %s", yk_text_of(first, "role"),
                                     yk_text_of(first, "name"), detail)
                      : json_sprintf("%zu devices: %s", count, detail);
}

/* Release 0.3.0 did not store this member. */
static void add_offline(const json_t *problem)
{
    json_t *node = NULL;
    size_t i = 0;

    json_array_foreach (json_object_get(problem, "nodes"), i, node) {
        for (enum yk_fault fault = YK_FAULT_NONE;
             fault < YK_FAULT_END && json_object_get(node, "offline") == NULL; fault++) {
            if (yk_fault_info(fault)->offline != NULL && !yk_flag_of(node, "uncontrolled") &&
                yk_text_is(yk_text_of(node, "code"), yk_fault_info(fault)->code)) {
                json_object_set_new(node, "offline", json_string(yk_fault_info(fault)->offline));
            }
        }
    }
}

/* Summary, remedy and host can name devices and addresses of other rooms. */
json_t *yk_problem_row_view(const struct yk_rights *rights, json_t *row)
{
    add_offline(json_object_get(row, "problem"));
    if (rights->rooms == NULL) {
        return json_incref(row);
    }

    json_t *stored = json_object_get(row, "problem");
    json_t *nodes = visible_items(rights, json_object_get(stored, "nodes"));
    json_t *screens = visible_items(rights, json_object_get(stored, "screens"));
    json_t *problem = json_copy(stored), *view = NULL;

    json_object_update_new(
        problem,
        json_pack("{s:o, s:o, s:o, s:n, s:n}", "nodes", nodes, "screens", screens, "remaining",
                  visible_items(rights, json_object_get(stored, "remaining")), "remedy", "host"));
    json_object_del(problem, "subject");
    if (json_array_size(nodes) + json_array_size(screens) > 0) {
        view = json_copy(row);
        json_object_set(view, "problem", problem);
        json_object_set_new(view, "summary", summarize(stored, nodes));
    }
    json_decref(problem);
    return view;
}
