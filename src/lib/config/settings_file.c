#include "config/settings_file.h"

#include <errno.h>
#include <stdio.h>

#define UNSAFE_BITS 022

/* True when every known key of the object was read. Keys of a later release are no damage. */
static bool read_all(const struct yk_json *json, struct yk_settings *settings)
{
    yk_setting_set listed = yk_settings_read(json, 0, NULL, settings);

    for (enum yk_setting key = 0; key < YK_SETTING_END; key++) {
        if (!yk_setting_in(listed, key) && yk_json_member(json, 0, yk_setting_name(key)) != 0) {
            return false;
        }
    }
    return true;
}

static bool decode(struct yk_slice text, struct yk_settings *settings)
{
    uint8_t canonical[YK_CANONICAL_MAX];
    struct yk_json json;
    size_t size;

    if (!yk_json_index(&json, text)) {
        return false;
    }
    size = yk_json_canonicalise(&json, canonical, sizeof canonical);
    return size > 0 && yk_json_index(&json, (struct yk_slice){canonical, size}) &&
           json.tokens[0].type == YK_JSON_OBJECT && read_all(&json, settings);
}

bool yk_settings_file_load(const char *path, struct yk_settings *settings, char cause[YK_CAUSE_MAX])
{
    uint8_t text[YK_CANONICAL_MAX];
    struct stat facts;
    size_t size;

    memset(settings, 0, sizeof *settings);
    if (!yk_file_read(path, false, text, sizeof text, &size, &facts, cause)) {
        return errno == ENOENT;
    }
    if (!yk_file_is_safe(path, &facts, UNSAFE_BITS, cause)) {
        return false;
    }
    if (!decode((struct yk_slice){text, size}, settings)) {
        snprintf(cause, YK_CAUSE_MAX, "the file is damaged");
        return false;
    }
    return true;
}
