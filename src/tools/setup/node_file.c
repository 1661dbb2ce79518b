#include "setup/node_file.h"

#include "base/owner.h"
#include "config/config_site.h"
#include "setup/memory.h"

#define BYTE_ORDER_MARK "\xef\xbb\xbf"

/* yk_config_read makes relative paths absolute, so it serves only for its checks and messages. */
bool yk_node_file_open(struct yk_setup_node_file *file, const char *path, struct yk_refusal *why)
{
    json_t *checked = yk_config_read(path, why);
    char cause[YK_CAUSE_MAX] = "is not a JSON object";
    const char *text;
    struct stat facts;
    size_t size;

    *file = (struct yk_setup_node_file){.path = yk_checked(strdup(path))};
    if (checked == NULL) {
        return false;
    }
    json_decref(checked);
    text = file->before = yk_array_new(YK_CONFIG_FILE_MAX, 1);
    yk_owner_begin();
    if (yk_file_read(path, true, (uint8_t *)file->before, YK_CONFIG_FILE_MAX, &size, &facts,
                     cause)) {
        text += strncmp(text, BYTE_ORDER_MARK, 3) == 0 ? 3 : 0;
        file->document = json_loads(text, 0, NULL);
    }
    yk_owner_end();
    return json_is_object(file->document) ||
           yk_refuse(why, YK_EXIT_CONFIG, "%s: %s; repair or remove it", path, cause);
}

void yk_node_file_free(struct yk_setup_node_file *file)
{
    free(file->path);
    free(file->before);
    json_decref(file->document);
    *file = (struct yk_setup_node_file){0};
}

bool yk_node_file_check(const struct yk_setup_node_file *file, struct yk_refusal *why)
{
    struct yk_config *config = yk_array_new(1, sizeof *config);
    json_t *copy = json_deep_copy(file->document);
    bool is_valid;

    yk_config_resolve_paths(file->path, copy, NULL);
    is_valid = yk_config_parse(config, copy, file->path, YK_SITE_FILE, why);
    yk_config_fini(config);
    free(config);
    return is_valid;
}

void yk_node_file_save(const struct yk_setup_node_file *file, struct yk_plan *plan)
{
    size_t size = json_dumpb(file->document, NULL, 0, YK_NODE_FILE_DUMP);
    char *text = yk_array_new(size + 1, 1);

    text[json_dumpb(file->document, text, size, YK_NODE_FILE_DUMP)] = '\n';
    if (file->before == NULL) {
        yk_plan_add(plan, YK_STEP_FILE, text, "%s", file->path);
    } else {
        yk_plan_add(plan, YK_STEP_EDIT, text, "%s", file->path)->before =
            yk_checked(strdup(file->before));
    }
    free(text);
}

const char *yk_node_text(const json_t *object, const char *member)
{
    const char *text = json_string_value(json_object_get(object, member));

    return text != NULL ? text : "";
}

json_t *yk_node_media(json_t *document)
{
    if (!json_is_object(json_object_get(document, "media"))) {
        json_object_set_new(document, "media", json_object());
    }
    return json_object_get(document, "media");
}
