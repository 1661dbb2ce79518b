#include "control/core/switching/preset_notes.h"

#include "control/core/model/preset_walk.h"

/* Adds the USB ports that a line switches to `sources`, unless they are there already. */
static void add_ports(json_t *sources, const struct yk_rights *rights, const json_t *line)
{
    const char *word = yk_text_of(line, "screen");
    const struct yk_device *source = yk_device_find(rights->control, yk_text_of(line, "source"));
    bool is_usb = source != NULL && source->kind == YK_KIND_USB;
    json_t *problem = NULL, *ids = NULL;

    if (is_usb || (yk_line_has_route(line) && yk_names_one(rights, word))) {
        ids = yk_name_screens(rights, word, YK_KIND_USB, &problem);
    }
    for (size_t i = 0; i < json_array_size(ids); i++) {
        const char *id = json_string_value(json_array_get(ids, i));

        if (yk_device_find(rights->control, id)->kind == YK_KIND_USB &&
            json_object_get(sources, id) == NULL) {
            json_object_set_new(sources, id, yk_text_value(is_usb ? yk_device_id(source) : NULL));
        }
    }
    json_decref(ids);
    json_decref(problem);
}

/* Returns a new object with the USB source, or null, for each port. As in a run, a named port is no
 * part of the patterns beside it. */
static json_t *sources_by_port(const struct yk_rights *rights, const json_t *lines)
{
    static const bool passes[] = {true, false};
    json_t *sources = json_object();
    const json_t *line;
    size_t i;

    for (size_t pass = 0; pass < sizeof passes / sizeof *passes; pass++) {
        json_array_foreach (lines, i, line) {
            if (yk_names_one(rights, yk_text_of(line, "screen")) == passes[pass]) {
                add_ports(sources, rights, line);
            }
        }
    }
    return sources;
}

json_t *yk_preset_notes(const struct yk_rights *rights, const json_t *lines)
{
    json_t *sources = sources_by_port(rights, lines), *ports = json_object(), *notes = json_array();
    json_t *value;
    const char *id;

    json_object_foreach (sources, id, value) {
        if (json_is_string(value)) {
            json_object_set(yk_object_in(ports, json_string_value(value)), id, json_true());
        }
    }
    json_object_foreach (ports, id, value) {
        if (json_object_size(value) > 1) {
            json_t *text = json_sprintf("this preset gives %s to %zu USB ports, but it can serve "
                                        "only one, so none of them will be switched; keep one port",
                                        id, json_object_size(value));

            json_array_append_new(notes,
                                  json_pack("{s:s, s:o}", "what",
                                            yk_error_name(YK_ERROR_SEVERAL_PORTS), "text", text));
        }
    }
    json_decref(sources);
    json_decref(ports);
    return notes;
}
