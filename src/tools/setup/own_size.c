#include "setup/own_size.h"

#include <string.h>

#include "command/print.h"
#include "media/encoder_config.h"
#include "setup/input_file.h"
#include "setup/node_file.h"
#include "setup/option_list.h"

bool yk_source_is_recorded(const struct yk_source_kind *kind)
{
    return kind != NULL && (kind->type == YK_SOURCE_CAPTURE || kind->type == YK_SOURCE_DESKTOP);
}

static bool has_auto_size(const json_t *driver)
{
    const char *size = json_string_value(json_object_get(driver, "size"));

    return size != NULL && strcmp(size, YK_ENCODER_AUTO) == 0;
}

/* With "max_pixels", a slow host never lowers the size. Keeps a user's own limit. True if it has
 * changed the member. */
static bool set_own_size(json_t *driver, bool is_wanted)
{
    const json_t *limit = json_object_get(driver, "max_pixels");

    if (is_wanted) {
        return limit == NULL &&
               json_object_set_new(driver, "max_pixels", json_integer(YK_PIXELS_MAX)) == 0;
    }
    return json_integer_value(limit) == (json_int_t)YK_PIXELS_MAX &&
           json_object_del(driver, "max_pixels") == 0;
}

void yk_source_use_own_size(const struct yk_draft *draft)
{
    if (yk_source_is_recorded(draft->source) &&
        (json_object_get(draft->driver, "size") == NULL || has_auto_size(draft->driver))) {
        set_own_size(draft->driver, true);
    }
}

void yk_source_plan_computer(struct yk_plan *plan, const char *id, bool is_computer,
                             bool no_service)
{
    char path[YK_PATH_MAX], unit[YK_UNIT_MAX];
    struct yk_encoder_settings input;
    struct yk_setup_node_file file = {0};
    struct yk_refusal ignored;
    json_t *driver;

    snprintf(path, sizeof path, YK_SITE_FOLDER "/%s.json", id);
    driver =
        yk_node_file_open(&file, path, &ignored) ? json_object_get(file.document, "driver") : NULL;
    if (yk_encoder_config_read(&input, driver, &ignored) && input.is_auto &&
        yk_source_is_recorded(input.kind) && set_own_size(driver, is_computer)) {
        if (!no_service && yk_service_find_unit(unit, path)) {
            yk_service_begin_change(plan, unit);
            yk_node_file_save(&file, plan);
            yk_service_end_change(plan, unit, "restart");
        } else {
            yk_node_file_save(&file, plan);
            yk_print_error("warning: %s changes too; restart its agent afterwards", path);
        }
    }
    yk_node_file_free(&file);
}

void yk_source_suggest_auto(const struct yk_draft *draft)
{
    if (yk_source_is_recorded(draft->source) && json_object_get(draft->driver, "size") == NULL) {
        yk_print(stdout,
                 "optional, for full HD instead of 1280x720, with more bandwidth: yoke change %s "
                 "--size auto",
                 draft->id);
    }
}

bool yk_source_is_computer(const struct yk_draft *draft)
{
    struct yk_id input;

    return yk_input_file_find(&input, draft->id, &(struct yk_refusal){0}) && input.size > 0;
}

void yk_source_update_own_size(const struct yk_draft *draft, const struct yk_options *options)
{
    if ((yk_option_is_reset(options, "--size") || has_auto_size(draft->driver)) &&
        yk_source_is_computer(draft)) {
        yk_source_use_own_size(draft);
    } else if (options->size != NULL && has_auto_size(draft->driver) &&
               yk_source_is_recorded(draft->source)) {
        set_own_size(draft->driver, false); /* it may have been a computer */
    }
}
