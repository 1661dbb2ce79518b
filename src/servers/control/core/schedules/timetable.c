#include "control/core/schedules/timetable.h"

#include <stdlib.h>

#include "base/natural.h"
#include "control/core/model/box_nodes.h"
#include "control/core/schedules/schedule.h"
#include "control/core/switching/tuning.h"

void yk_timetable_clear(struct yk_timetable *timetable)
{
    for (size_t i = 0; i < timetable->count; i++) {
        free(timetable->entries[i].targets.list);
        free(timetable->entries[i].conflicts);
    }
    free(timetable->entries);
    json_decref(timetable->ranks);
    *timetable = (struct yk_timetable){0};
}

/* `text` may be NULL. Its end counts too, so that no two sequences of texts run together. */
static json_int_t add_text(json_int_t sum, const char *text)
{
    return yk_checksum(sum, (struct yk_slice){(const uint8_t *)(text != NULL ? text : ""),
                                              text != NULL ? strlen(text) + 1 : 1});
}

static json_int_t add_list(json_int_t sum, const json_t *texts)
{
    for (size_t i = 0; i < json_array_size(texts); i++) {
        sum = add_text(sum, json_string_value(json_array_get(texts, i)));
    }
    return add_text(sum, texts != NULL ? "end" : NULL);
}

json_int_t yk_timetable_checksum_owner(struct yk_control *control, const char *owner)
{
    struct yk_rights rights = yk_rights_of(control, owner);

    return add_list(add_text(0, yk_rank_name(rights.rank)), rights.rooms);
}

static json_int_t checksum_owners(struct yk_control *control)
{
    json_int_t sum = 0;
    const char *name = NULL;
    json_t *record = NULL;

    json_object_foreach (yk_records(control, YK_SCHEDULES), name, record) {
        sum = add_text(
            sum, YK_KEY_OF(yk_timetable_checksum_owner(control, yk_text_of(record, "owner"))));
    }
    return sum;
}

static json_int_t checksum_devices(struct yk_control *control)
{
    json_int_t sum = 0;
    const char *name = NULL;
    json_t *room = NULL;

    json_object_foreach (yk_records(control, "rooms"), name, room) {
        sum = add_list(add_text(sum, name), json_object_get(room, "sources"));
    }
    for (struct yk_device **at = yk_devices_in_order(control); *at != NULL; at++) {
        const struct yk_device *device = *at;
        const uint64_t facts[] = {device->serial,
                                  device->role,
                                  device->kind,
                                  device->has_traits,
                                  device->traits.can,
                                  device->formats,
                                  yk_is_everywhere(control, device),
                                  yk_is_left_out(control, yk_device_id(device))};

        sum = yk_checksum(sum, (struct yk_slice){(const uint8_t *)facts, sizeof facts});
        sum = add_text(add_text(sum, yk_device_name(device)), yk_device_alias(device));
        sum = add_text(add_text(sum, device->room), yk_device_link(device));
        sum = add_text(sum, device->traits.system.text);
    }
    return sum;
}

static int compare_entries(const void *a, const void *b)
{
    const struct yk_timetable_entry *left = a;
    const struct yk_timetable_entry *right = b;

    return yk_natural_compare(left->name, right->name);
}

static void fill(struct yk_timetable *timetable, json_t *records)
{
    const char *name = NULL;
    json_t *record = NULL;

    timetable->entries = yk_allocate((json_object_size(records) + 1) * sizeof *timetable->entries);
    json_object_foreach (records, name, record) {
        timetable->entries[timetable->count++] =
            (struct yk_timetable_entry){.name = name,
                                        .serial = yk_integer_of(record, "serial"),
                                        .is_enabled = yk_flag_of(record, "enabled"),
                                        .timing = yk_timing_read(record)};
    }
    qsort(timetable->entries, timetable->count, sizeof *timetable->entries, compare_entries);
    timetable->ranks = json_object();
    for (size_t i = 0; i < timetable->count; i++) {
        json_object_set_new(timetable->ranks, timetable->entries[i].name,
                            json_integer((json_int_t)i));
    }
}

struct yk_timetable *yk_timetable_update(struct yk_timetable *timetable, struct yk_control *control)
{
    if (timetable->ranks != NULL && timetable->revision == control->revision) {
        return timetable;
    }

    json_int_t devices = checksum_devices(control), owners = checksum_owners(control);

    if (timetable->ranks == NULL || timetable->devices != devices || timetable->owners != owners) {
        yk_timetable_clear(timetable);
        fill(timetable, yk_records(control, YK_SCHEDULES));
    }
    timetable->devices = devices;
    timetable->owners = owners;
    timetable->revision = control->revision;
    return timetable;
}

struct yk_timetable_entry *yk_timetable_find(const struct yk_timetable *timetable, const char *name)
{
    const json_t *rank = json_object_get(timetable->ranks, name);

    return rank != NULL ? &timetable->entries[json_integer_value(rank)] : NULL;
}

/* ---- targets */

int yk_target_compare(const void *a, const void *b)
{
    const struct yk_target *left = a;
    const struct yk_target *right = b;

    if (left->screen != right->screen) {
        return left->screen->serial < right->screen->serial ? -1 : 1;
    }
    return (int)left->member - (int)right->member;
}

static json_int_t checksum_picture(const struct yk_switch_line *line)
{
    struct yk_tile tile = line->wanted.tile;
    const uint8_t place[] = {tile.rows, tile.columns, tile.row, tile.column};

    return line->goes_back ? 0
                           : yk_checksum(yk_checksum(0, (struct yk_slice){place, sizeof place}),
                                         yk_slice_of(line->wanted.source.text));
}

static void add_targets(struct yk_targets *targets, const struct yk_switch_line *line)
{
    const struct yk_device *screen = yk_device_find(line->of->control, line->screen.text);
    char text[YK_SETTING_TEXT_MAX];

    if (screen == NULL || yk_stays_forbidden(line) || line->result == YK_RESULT_SKIPPED) {
        return;
    }
    if (line->set == NULL) {
        targets->list[targets->count++] =
            (struct yk_target){screen,
                               YK_TARGET_SOURCE,
                               line->wall,
                               checksum_picture(line),
                               yk_device_find(line->of->control, line->wanted.source.text),
                               YK_POWER_UNSET};
        return;
    }

    struct yk_settings values = line->set->values;

    values.message.end = 0; /* it depends on when the plan was made */
    YK_EACH_SETTING (key, line->set->keys) {
        json_int_t value = yk_checksum(0, yk_slice_of(yk_setting_format(&values, key, text)));

        targets->list[targets->count++] =
            (struct yk_target){screen, key, 0, value, NULL, values.power};
    }
}

struct yk_targets yk_timetable_targets(struct yk_control *control, struct yk_timetable_entry *entry)
{
    struct yk_targets *targets = &entry->targets;

    if (targets->list != NULL) {
        return *targets;
    }

    struct yk_schedule schedule = yk_schedule_read(control, entry->name);
    struct yk_switch *plan = yk_schedule_plan(control, &schedule);
    const struct yk_switch_line *lines = plan != NULL ? plan->lines : NULL;
    size_t capacity = 1;

    for (const struct yk_switch_line *line = lines; line != NULL; line = line->next) {
        capacity += line->set != NULL ? YK_SETTING_END : 1;
    }
    targets->list = yk_allocate(capacity * sizeof *targets->list);
    for (const struct yk_switch_line *line = lines; line != NULL; line = line->next) {
        add_targets(targets, line);
    }
    qsort(targets->list, targets->count, sizeof *targets->list, yk_target_compare);
    if (plan != NULL) {
        yk_switch_free(plan);
    }
    return *targets;
}

void yk_targets_keep_whole_walls(struct yk_targets targets, json_t *screens)
{
    json_t *split = json_object();
    const struct yk_target *end = targets.list + targets.count;

    for (const struct yk_target *at = targets.list; at < end; at++) {
        if (at->wall != 0 && json_object_get(screens, yk_device_id(at->screen)) == NULL) {
            json_object_set(split, YK_KEY_OF(at->wall), json_true());
        }
    }
    for (const struct yk_target *at = targets.list; at < end; at++) {
        if (at->wall != 0 && yk_flag_of(split, YK_KEY_OF(at->wall))) {
            json_object_del(screens, yk_device_id(at->screen));
        }
    }
    json_decref(split);
}
