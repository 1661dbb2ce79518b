#include "setup/input_file.h"

#include "base/file.h"
#include "config/config_site.h"
#include "config/site_file.h"

static bool has_text(const json_t *root, const char *object, const char *member, const char *wanted)
{
    const char *text = json_string_value(json_object_get(json_object_get(root, object), member));

    return text != NULL && strcmp(text, wanted) == 0;
}

enum yk_input_file yk_input_file_read(const char *path, struct yk_refusal *why)
{
    json_t *root = yk_config_read(path, why);
    enum yk_input_file kind = root != NULL ? YK_INPUT_FILE_OTHER : YK_INPUT_FILE_UNREADABLE;

    if (has_text(root, "driver", "type", "input")) {
        kind = has_text(root, "node", "role", "producer") ? YK_INPUT_FILE_DESK
                                                          : YK_INPUT_FILE_COMPUTER;
    }
    json_decref(root);
    return kind;
}

bool yk_input_file_find(struct yk_id *input, const char *video, struct yk_refusal *why)
{
    struct yk_id none = {0}, id = none;
    char path[YK_PATH_MAX];
    enum yk_input_file kind = YK_INPUT_FILE_OTHER;

    id = yk_id_parse(&id, yk_slice_of(video)) ? yk_input_id(&id) : none;
    snprintf(path, sizeof path, YK_SITE_FOLDER "/%s.json", id.text);
    if (id.size > 0 && yk_file_is_there(path)) {
        kind = yk_input_file_read(path, why);
    }
    *input = kind == YK_INPUT_FILE_DESK || kind == YK_INPUT_FILE_COMPUTER ? id : none;
    return kind != YK_INPUT_FILE_UNREADABLE;
}
