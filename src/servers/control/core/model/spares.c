/* The unsaved table "spares" is a cache: {all: {revision, at, ids, fitting: {CLASS: ids}}}. */
#include "control/core/model/spares.h"

#include "control/core/model/desks.h"
#include "control/core/model/wall_record.h"
#include "core/wire/adopted.h"

#define REUSE_TIME (250 * YK_MS)

static bool is_missing(const struct yk_control *control, const struct yk_device *device)
{
    return device->is_unplugged || !yk_device_is_live(control, device);
}

bool yk_is_replaceable(const struct yk_control *control, const struct yk_device *device)
{
    return is_missing(control, device) && control->now >= control->heard_at;
}

/* Returns a new object whose keys are the devices that a preset or a wall names, and the sources
 * that screens show, are switching to or fall back to. */
static json_t *find_used(const struct yk_control *control)
{
    json_t *used = json_object(), *preset, *line, *wall, *id;
    const char *name;
    size_t i;

    json_object_foreach (yk_records(control, "salvos"), name, preset) {
        json_object_update(used, json_object_get(preset, "channels"));
        json_array_foreach (json_object_get(preset, "lines"), i, line) {
            json_object_set(used, yk_text_of(line, "screen"), json_true());
            json_object_set(used, yk_text_of(line, "source"), json_true());
            json_object_set(used, yk_text_of(json_object_get(line, "set"), "fallback"),
                            json_true());
        }
    }
    json_object_foreach (yk_records(control, YK_WALLS), name, wall) {
        json_array_foreach (json_object_get(wall, "screens"), i, id) {
            json_object_set(used, json_string_value(id), json_true());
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

/* The best come last: those that show nothing, and otherwise the one that was added last. */
static json_t *find_spares(const struct yk_control *control)
{
    json_t *used = find_used(control), *idle = json_array(), *others = json_array();

    for (struct yk_device *at = yk_table_oldest(&control->devices); at != NULL;
         at = yk_table_next(&control->devices, at)) {
        if (at->room == NULL && is_unused(at, used) && yk_desk_owner(control, at) == NULL &&
            !is_missing(control, at)) {
            json_array_append_new(at->position.source.size == 0 ? idle : others,
                                  json_string(yk_device_id(at)));
        }
    }
    json_array_extend(others, idle);
    json_decref(idle);
    json_decref(used);
    return others;
}

void yk_spares_update(struct yk_control *control)
{
    if (yk_integer_of(yk_record(control, "spares", "all"), "revision") !=
        (json_int_t)control->revision) {
        json_object_clear(yk_records(control, "spares"));
    }
}

static json_t *current_cache(struct yk_control *control)
{
    yk_time made_at = (yk_time)yk_integer_of(yk_record(control, "spares", "all"), "at");

    if (!control->may_reuse_spares || control->now >= made_at + REUSE_TIME) {
        yk_spares_update(control);
    }
    if (yk_record(control, "spares", "all") == NULL) {
        json_object_set_new(yk_records(control, "spares"), "all",
                            json_pack("{s:I, s:I, s:o, s:{}}", "revision",
                                      (json_int_t)control->revision, "at", (json_int_t)control->now,
                                      "ids", find_spares(control), "fitting"));
    }
    return yk_record(control, "spares", "all");
}

/* Two encrypted sources share a format even if browser screens can show only one of them. */
static bool formats_fit(const struct yk_device *dead, const struct yk_device *spare)
{
    if (dead->role == YK_ROLE_PRODUCER && (dead->formats & YK_FORMAT_SEALED) != 0) {
        return spare->formats == dead->formats;
    }
    return spare->formats == 0 || dead->formats == 0 || (spare->formats & dead->formats) != 0;
}

/* A receiver that is tuned to a source may be a working TV that was never switched. The two can be
 * told apart only where the TVs are in rooms. */
static bool fits(const struct yk_device *dead, const struct yk_device *spare)
{
    return spare != NULL && spare->role == dead->role && spare->kind == dead->kind &&
           spare->place.network == dead->place.network &&
           (spare->position.source.size == 0 || dead->room != NULL) &&
           yk_id_equal(&spare->traits.system, &dead->traits.system) && formats_fit(dead, spare);
}

static json_t *find_fitting(const struct yk_rights *rights, const struct yk_device *device,
                            const json_t *all)
{
    json_t *ids = json_array();

    for (size_t i = json_array_size(all); i > 0 && json_array_size(ids) < YK_SPARES_MAX; i--) {
        const struct yk_device *spare =
            yk_device_find(rights->control, json_string_value(json_array_get(all, i - 1)));

        if (fits(device, spare) && yk_sees_device(rights, spare)) {
            json_array_append_new(ids, json_string(yk_device_id(spare)));
        }
    }
    return ids;
}

json_t *yk_spares_for(const struct yk_rights *rights, const struct yk_device *device)
{
    if (!yk_is_replaceable(rights->control, device)) {
        return json_array();
    }

    json_t *cache = current_cache(rights->control);
    json_t *fitting = json_object_get(cache, "fitting");
    char class[YK_NAME_BYTES_MAX + YK_ID_MAX + 64] = "";

    /* All that find_fitting reads of the device and the account. */
    yk_append(class, sizeof class, "", "%d %d %d %d %lu %s %s", (int)device->role,
              (int)device->kind, device->place.network, device->room != NULL,
              (unsigned long)device->formats, device->traits.system.text,
              rights->rooms != NULL ? rights->account : "");
    if (json_object_get(fitting, class) == NULL) {
        json_object_set_new(fitting, class,
                            find_fitting(rights, device, json_object_get(cache, "ids")));
    }
    return json_incref(json_object_get(fitting, class));
}
