#include "setup/input_file.h"

#include "base/file.h"
#include "config/config_site.h"
#include "config/site_file.h"

static bool has_text(const json_t *root, const char *object, const char *member, const char *wanted)
{
    const char *text = json_string_value(json_object_get(json_object_get(root, object), member));

    return text != NULL && strcmp(text, wanted) == 0;
}

static bool read_is_input(bool *is_input, const char *path, struct yk_refusal *why)
{
    json_t *root = yk_config_read(path, why);
    bool is_readable = root != NULL;

    *is_input = has_text(root, "driver", "type", "input");
    json_decref(root);
    return is_readable;
}

bool yk_input_file_is_desk(const char *path)
{
    json_t *root = yk_config_read(path, &(struct yk_refusal){0});
    bool is_desk =
        has_text(root, "driver", "type", "input") && has_text(root, "node", "role", "producer");

    json_decref(root);
    return is_desk;
}

bool yk_input_file_find(struct yk_id *input, const char *video, struct yk_refusal *why)
{
    struct yk_id none = {0}, id = none;
    char path[YK_PATH_MAX];
    bool is_input = false, good;

    id = yk_id_parse(&id, yk_slice_of(video)) ? yk_input_id(&id) : none;
    snprintf(path, sizeof path, YK_SITE_FOLDER "/%s.json", id.text);
    good = id.size == 0 || !yk_file_is_there(path) || read_is_input(&is_input, path, why);
    *input = is_input ? id : none;
    return good;
}
