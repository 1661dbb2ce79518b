#include "config/config_defaults.h"

#include <stdio.h>
#include <string.h>

#include "base/file.h"

#define ENDING ".json"

bool yk_config_id_of(const char *path, struct yk_id *id)
{
    struct yk_slice name = yk_slice_of(yk_file_base(path));
    size_t ending = strlen(ENDING);

    if (name.size <= ending || memcmp(name.data + name.size - ending, ENDING, ending) != 0) {
        return false;
    }
    name.size -= ending;
    return yk_id_parse(id, name);
}

void yk_config_add_own(json_t *root, const char *path)
{
    json_t *node = json_object_get(root, "node");
    char state[sizeof YK_STATE_DIRECTORY "/" ENDING + YK_ID_MAX];
    const char *name;
    struct yk_id id;

    if (json_object_get(node, "id") == NULL && yk_config_id_of(path, &id)) {
        json_object_set_new(node, "id", json_string(id.text));
    }
    name = json_string_value(json_object_get(node, "id"));
    if (name != NULL && yk_id_parse(&id, yk_slice_of(name)) &&
        json_object_get(root, "state_file") == NULL) {
        snprintf(state, sizeof state, YK_STATE_DIRECTORY "/%s" ENDING, id.text);
        json_object_set_new(root, "state_file", json_string(state));
    }
}
