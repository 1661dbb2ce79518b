#include "control/core/switching/takeover.h"

#include "control/core/model/holds.h"

json_t *yk_takeover_hold(const struct yk_switch_line *line)
{
    struct yk_control *control = line->of->control;
    json_t *first = yk_hold_any(control);
    json_t *record = yk_object_in(yk_records(control, YK_HOLDS), line->screen.text);

    json_object_update_new(record, json_pack("{s:s, s:I}", "by", yk_text_of(line->of->row, "salvo"),
                                             "takeover", line->of->request));
    if (first != record) { /* all end with the first */
        yk_record_limit(control, record, YK_TAKEOVER_MS);
        json_object_set(record, "until_ms", json_object_get(first, "until_ms"));
    }
    yk_hold_changed(control, line->screen.text);
    return record;
}

void yk_takeover_keep_way_back(const struct yk_switch_line *line, const char *member,
                               json_t *way_back)
{
    /* A USB port that follows comes back with its screen. */
    if (line->is_follower ||
        yk_integer_of(yk_hold_any(line->of->control), "takeover") != line->of->request) {
        json_decref(way_back);
    } else if (way_back != nullptr) {
        json_object_set_new(yk_takeover_hold(line), member, way_back);
    } else {
        json_object_del(yk_takeover_hold(line), member);
    }
}

static bool hand_over_source(struct yk_id *source, struct yk_tile *tile,
                             const struct yk_device *gone, const char *successor)
{
    if (!yk_id_equal(source, &gone->entry.id)) {
        return false;
    }
    *source = yk_id_from(successor);
    *tile = successor != nullptr ? *tile : (struct yk_tile){};
    return true;
}

void yk_takeover_hand_over(struct yk_call *call, const struct yk_device *gone,
                           const char *successor)
{
    const char *id = nullptr;
    json_t *hold = nullptr;

    if (yk_hold_any(call->control) == nullptr) {
        return;
    }
    json_object_foreach (yk_records(call->control, YK_HOLDS), id, hold) {
        struct yk_position way = yk_hold_way_back(hold);
        bool leads_there = hand_over_source(&way.source, &way.tile, gone, successor);

        /* After a presentation, it leads on to the source before that. */
        if (hand_over_source(&way.before, &way.before_tile, gone, successor) || leads_there) {
            json_array_set_new(json_object_get(yk_call_edit(call, YK_HOLDS, id), "lines"), 1,
                               yk_position_write(&way));
        }
    }
    if (successor != nullptr) {
        yk_call_put(call, YK_HOLDS, successor,
                    json_deep_copy(yk_record(call->control, YK_HOLDS, yk_device_id(gone))));
    }
    yk_call_put(call, YK_HOLDS, yk_device_id(gone), nullptr);
}
