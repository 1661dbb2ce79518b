/* The unsaved table "spares" caches the list of all spares: {all: {revision, ids, is_new}}. */
#include "control/core/model/spares.h"

#include "core/wire/adopted.h"
#include "diagnosis/decoding.h"

bool yk_is_replaceable(const struct yk_control *control, const struct yk_device *device)
{
    return device->is_unplugged || !yk_device_is_live(control, device);
}

/* Returns a new object whose keys are the devices that a preset names, and the sources that
 * screens show, are switching to or fall back to. */
static json_t *find_used(const struct yk_control *control)
{
    json_t *used = json_object(), *preset, *line;
    const char *name;
    size_t i;

    json_object_foreach (yk_records(control, "salvos"), name, preset) {
        json_array_foreach (json_object_get(preset, "lines"), i, line) {
            json_object_set(used, yk_text_of(line, "screen"), json_true());
            json_object_set(used, yk_text_of(line, "source"), json_true());
            json_object_set(used, yk_text_of(json_object_get(line, "set"), "fallback"),
                            json_true());
        }
    }
    for (struct yk_device *at = yk_table_oldest(&control->devices); at != NULL;
         at = yk_table_next(&control->devices, at)) {
        json_object_set(used, at->position.source.text, json_true());
        if (yk_is_asked(control, &at->asked)) {
            json_object_set(used, at->asked.position.source.text, json_true());
        }
        json_object_set(used, at->setting_state.confirmed.fallback.text, json_true());
    }
    return used;
}

/* A receiver from the shelf is tuned to some channel, so an adopted pairing is no sign of use. */
static bool is_unused(const struct yk_device *device, const json_t *used)
{
    const struct yk_pairing pairing = {device->position.source, device->version};

    return json_object_get(used, yk_device_id(device)) == NULL &&
           (pairing.producer.size == 0 || yk_pairing_is_adopted(&pairing));
}

/* Those that show nothing come first; otherwise the one that was added last. */
static json_t *find_spares(const struct yk_control *control)
{
    json_t *used = find_used(control), *idle = json_array(), *others = json_array();

    for (struct yk_device *at = yk_table_oldest(&control->devices); at != NULL;
         at = yk_table_next(&control->devices, at)) {
        if (at->room == NULL && is_unused(at, used) && !yk_is_replaceable(control, at)) {
            json_array_insert_new(at->position.source.size == 0 ? idle : others, 0,
                                  json_string(yk_device_id(at)));
        }
    }
    json_array_extend(idle, others);
    json_decref(others);
    json_decref(used);
    return idle;
}

static json_t *current_cache(const struct yk_control *control)
{
    json_t *cache = yk_object_in(yk_records(control, "spares"), "all");

    if (yk_integer_of(cache, "revision") != (json_int_t)control->revision) {
        json_t *ids = find_spares(control);

        if (!json_equal(ids, json_object_get(cache, "ids"))) {
            json_object_set(cache, "is_new", json_true());
        }
        json_object_set_new(cache, "ids", ids);
        json_object_set_new(cache, "revision", json_integer((json_int_t)control->revision));
    }
    return cache;
}

/* A receiver that is tuned to a source may be a working TV that was never switched. The two can be
 * told apart only where the TVs are in rooms. */
static bool fits(const struct yk_device *dead, const struct yk_device *spare)
{
    return spare != NULL && spare->role == dead->role && spare->kind == dead->kind &&
           spare->place.network == dead->place.network &&
           (spare->position.source.size == 0 || dead->room != NULL) &&
           yk_formats_fit(spare->formats, dead->formats);
}

json_t *yk_spares_for(const struct yk_rights *rights, const struct yk_device *device)
{
    const json_t *all = yk_is_replaceable(rights->control, device)
                            ? json_object_get(current_cache(rights->control), "ids")
                            : NULL;
    json_t *ids = json_array();

    for (size_t i = 0; i < json_array_size(all) && json_array_size(ids) < YK_SPARES_MAX; i++) {
        const struct yk_device *spare =
            yk_device_find(rights->control, json_string_value(json_array_get(all, i)));

        if (fits(device, spare) && yk_sees_device(rights, spare)) {
            json_array_append_new(ids, json_string(yk_device_id(spare)));
        }
    }
    return ids;
}

void yk_spares_review(struct yk_control *control)
{
    struct yk_device *at = yk_table_oldest(&control->devices);

    while (at != NULL && !yk_is_replaceable(control, at)) {
        at = yk_table_next(&control->devices, at);
    }
    if (at == NULL || json_object_del(current_cache(control), "is_new") != 0) {
        return;
    }
    for (; at != NULL; at = yk_table_next(&control->devices, at)) {
        if (yk_is_replaceable(control, at)) {
            yk_record_show(control, "devices", yk_device_id(at));
        }
    }
}
