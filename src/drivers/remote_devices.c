#include "drivers/remote_devices.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/document.h"
#include "base/file.h"

#define NAME "remote-devices"
#define UNSAFE_BITS 022
#define FILE_MAX ((size_t)YK_REMOTE_DEVICES_MAX * (YK_ID_MAX + 32))

const char *yk_remote_devices_path(char out[PATH_MAX], const char *state_file)
{
    snprintf(out, PATH_MAX, "%.*s" NAME, (int)(yk_file_base(state_file) - state_file), state_file);
    return out;
}

json_t *yk_remote_devices_load(const char *state_file)
{
    char path[PATH_MAX], ignored[YK_CAUSE_MAX], *text = malloc(FILE_MAX);
    json_t *root = NULL, *nodes;
    json_error_t error;
    struct stat facts;
    size_t size;

    yk_remote_devices_path(path, state_file);
    if (text != NULL &&
        yk_file_read(path, false, (uint8_t *)text, FILE_MAX, &size, &facts, ignored) &&
        yk_file_is_safe(path, &facts, UNSAFE_BITS, ignored)) {
        root = yk_document_parse(text, size, &error);
    }
    nodes = json_object_get(root, "nodes");
    nodes = json_integer_value(json_object_get(root, "v")) == 1 && json_is_object(nodes)
                ? json_incref(nodes)
                : json_object();
    json_decref(root);
    free(text);
    return nodes;
}

char *yk_remote_devices_encode(json_t *nodes)
{
    json_t *root = json_pack("{s:O, s:i}", "nodes", nodes, "v", 1);
    char *text = json_dumps(root, JSON_INDENT(1) | JSON_SORT_KEYS);

    json_decref(root);
    return text;
}

bool yk_remote_devices_find(json_t *nodes, struct yk_mac mac, struct yk_id *owner)
{
    const char *id;
    json_t *value;

    json_object_foreach (nodes, id, value) {
        if (json_is_string(value) &&
            yk_mac_matches(yk_mac_parse(yk_slice_of(json_string_value(value))), mac) &&
            yk_id_parse(owner, yk_slice_of(id))) {
            return true;
        }
    }
    return false;
}

bool yk_remote_devices_find_saved(const char *state_file, struct yk_mac mac, struct yk_id *owner)
{
    json_t *nodes = yk_remote_devices_load(state_file);
    bool is_found = yk_remote_devices_find(nodes, mac, owner);

    json_decref(nodes);
    return is_found;
}
