#include "control/core/switching/colours.h"

#include <stdlib.h>

struct candidate {
    const struct yk_device *source;
    size_t name_order;
};

bool yk_lacks_colour(const struct yk_device *device)
{
    return device->role == YK_ROLE_PRODUCER && yk_integer_of(device->settings, "colour") == 0;
}

/* As the web UI sorts: video before USB, then by place, if any, then by name. */
static int by_display_order(const void *a, const void *b)
{
    const struct candidate *left = a;
    const struct candidate *right = b;
    const json_t *left_place = json_object_get(left->source->settings, "place");
    const json_t *right_place = json_object_get(right->source->settings, "place");

    if (left->source->kind != right->source->kind) {
        return left->source->kind == YK_KIND_HDMI ? -1 : 1;
    }
    if ((left_place == NULL) != (right_place == NULL)) {
        return left_place != NULL ? -1 : 1;
    }
    if (json_integer_value(left_place) != json_integer_value(right_place)) {
        return json_integer_value(left_place) < json_integer_value(right_place) ? -1 : 1;
    }
    return (left->name_order > right->name_order) - (left->name_order < right->name_order);
}

void yk_give_colours(struct yk_call *call)
{
    struct yk_device **devices = yk_devices_in_order(call->control);
    size_t total = call->control->devices.count;
    struct candidate *candidates = yk_allocate((total + 1) * sizeof *candidates);
    bool *is_used = yk_allocate((total + 1) * sizeof *is_used); /* one of 1..total is free */
    json_int_t last_arrival = 0;
    size_t count = 0;

    for (size_t i = 0; i < total; i++) {
        json_int_t colour = yk_integer_of(devices[i]->settings, "colour");
        json_int_t arrival = yk_integer_of(devices[i]->settings, "arrival");

        if (yk_lacks_colour(devices[i])) {
            candidates[count++] = (struct candidate){devices[i], i};
        } else if (colour > 0 && colour <= (json_int_t)total) {
            is_used[colour] = true;
        }
        last_arrival = arrival > last_arrival ? arrival : last_arrival;
    }
    qsort(candidates, count, sizeof *candidates, by_display_order);
    for (size_t i = 0, colour = 1; i < count; i++, colour++) {
        json_t *settings = yk_call_edit(call, "settings", yk_device_id(candidates[i].source));

        while (is_used[colour]) {
            colour++;
        }
        json_object_set_new(settings, "colour", json_integer((json_int_t)colour));
        json_object_set_new(settings, "arrival", json_integer(last_arrival + 1));
    }
    free(is_used);
    free(candidates);
}
