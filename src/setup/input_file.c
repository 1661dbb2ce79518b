#include "setup/input_file.h"

#include "config/config_site.h"
#include "config/site_file.h"

bool yk_input_file_is(const char *path)
{
    json_t *root = yk_config_read(path, &(struct yk_refusal){0});
    const char *type = json_string_value(json_object_get(json_object_get(root, "driver"), "type"));
    bool is_input = type != NULL && strcmp(type, "input") == 0;

    json_decref(root);
    return is_input;
}

struct yk_id yk_input_file_find(const char *video)
{
    struct yk_id none = {0}, id = none;
    char path[YK_PATH_MAX];

    id = yk_id_parse(&id, yk_slice_of(video)) ? yk_input_id(&id) : none;
    snprintf(path, sizeof path, YK_SITE_FOLDER "/%s.json", id.text);
    return id.size > 0 && yk_input_file_is(path) ? id : none;
}
