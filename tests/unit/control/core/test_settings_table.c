/* The table of settings: its keys are independent, and the OpenAPI document agrees with it. */
#include "control/core/model/setting_values.h"
#include "core/site/peer.h"

#include "lib/suite.h"
#include "unit/fullest_settings.h"

#define OPENAPI "src/servers/control/openapi.json"

#define SWITCH(is_on) .max = 1, .step = 1, .unset = (is_on)
#define NUMBER(first, last, by, usual) .min = (first), .max = (last), .step = (by), .unset = (usual)
#define TEXT(parser, formatter) .step = 0

static const struct row {
    unsigned min, max, step, unset;
} rows[YK_SETTING_END] = {
#define YK_SETTING(KEY, name, role, values, help, type, ...) {type(__VA_ARGS__)},
#include "core/wire/settings.def"
};

static bool is_valid(enum yk_setting key, json_t *value)
{
    struct yk_settings scratch = {0};
    bool result = yk_setting_from_value(&scratch, key, value);

    json_decref(value);
    return result;
}

START_TEST(names_are_sorted_and_short_and_defaults_are_valid)
{
    const struct yk_settings none = {0};

    YK_EACH_SETTING (key, YK_SETTINGS_ALL) {
        const char *name = yk_setting_name(key);

        ck_assert_msg(key == 0 || strcmp(yk_setting_name(key - 1), name) < 0, "%s", name);
        ck_assert_uint_le(strlen(name) + strlen(", "), YK_SETTING_NAMES_MAX / YK_SETTING_END);
        if (yk_setting_type(key) != YK_TEXT_SETTING) {
            ck_assert_uint_eq(yk_setting_number(&none, key), rows[key].unset);
        }
        if (yk_setting_type(key) == YK_NUMBER_SETTING) {
            ck_assert_msg(is_valid(key, json_integer(rows[key].unset)), "%s", name);
            ck_assert_msg(is_valid(key, json_integer(rows[key].max)), "%s", name);
            ck_assert_msg(!is_valid(key, json_integer(rows[key].max + rows[key].step)), "%s", name);
        }
    }
}
END_TEST

/* The settings as an observer stores and returns them. */
static struct yk_settings through_peer(const struct yk_settings *settings)
{
    struct yk_peer peer = {0};

    yk_peer_set_text(&peer, (struct yk_peer_text){.name = yk_slice_of(settings->name)});
    yk_peer_set_settings(&peer, settings);
    return yk_peer_settings(&peer);
}

static void check_only_change(enum yk_setting key, const char *value)
{
    const struct yk_settings before = fullest_settings();
    struct yk_settings after = before;
    char text[YK_SETTING_TEXT_MAX];

    ck_assert_msg(value != NULL, "%s needs a value in this test", yk_setting_name(key));
    ck_assert(yk_setting_parse(&after, key, yk_slice_of(value)));
    after = through_peer(&after);
    ck_assert_str_eq(yk_setting_format(&after, key, text), value);
    ck_assert_mem_eq(after.stamps, before.stamps, sizeof before.stamps);
    YK_EACH_SETTING (other, YK_SETTINGS_ALL ^ YK_SETTING_BIT(key)) {
        ck_assert_msg(yk_setting_is_same(&before, &after, other), "%s=%s changes %s",
                      yk_setting_name(key), value, yk_setting_name(other));
    }
}

START_TEST(setting_one_key_leaves_all_others_unchanged)
{
    static const char *const texts[YK_SETTING_END] = {
        [YK_SETTING_BEZEL] = "1,2",        [YK_SETTING_FALLBACK] = "news",
        [YK_SETTING_MESSAGE] = "full:1:a", [YK_SETTING_NAME] = "Bar",
        [YK_SETTING_POWER] = "on",         [YK_SETTING_TILE] = "1x2:1,1@0.00000000",
        [YK_SETTING_MODE] = "1280x720@50", [YK_SETTING_TV_CHANNEL] = "5.1",
    };
    char number[16];

    YK_EACH_SETTING (key, YK_SETTINGS_ALL) {
        check_only_change(key, "");
        if (yk_setting_type(key) == YK_TEXT_SETTING) {
            check_only_change(key, texts[key]);
        } else if (yk_setting_type(key) == YK_SWITCH_SETTING) {
            check_only_change(key, "on");
            check_only_change(key, "off");
        } else {
            snprintf(number, sizeof number, "%u", rows[key].min);
            check_only_change(key, number);
            snprintf(number, sizeof number, "%u", rows[key].max);
            check_only_change(key, number);
        }
    }
}
END_TEST

/* ---- OpenAPI */

/* Returns the values that a schema and its alternatives list. */
static json_t *listed_values(const json_t *property)
{
    json_t *list = json_array(), *alternative;
    size_t i;

    json_array_extend(list, json_object_get(property, "enum"));
    json_array_foreach (json_object_get(property, "anyOf"), i, alternative) {
        json_array_extend(list, json_object_get(alternative, "enum"));
    }
    return list;
}

/* A number is described by its limits, or by a list of all its values. */
static void check_number(enum yk_setting key, const json_t *property, const json_t *list)
{
    const struct row *row = &rows[key];
    unsigned next = row->min;

    if (json_array_size(list) == 0) {
        ck_assert_msg(row->step == 1 && yk_list_has(json_object_get(property, "type"), "integer"),
                      "%s", yk_setting_name(key));
        ck_assert_int_eq(json_integer_value(json_object_get(property, "minimum")), row->min);
        ck_assert_int_eq(json_integer_value(json_object_get(property, "maximum")), row->max);
        return;
    }
    for (size_t i = 0; json_is_integer(json_array_get(list, i)); i++, next += row->step) {
        ck_assert_int_eq(json_integer_value(json_array_get(list, i)), next);
    }
    ck_assert_uint_eq(next, row->max + row->step);
}

static void check_schema(const json_t *schema, yk_setting_set keys)
{
    const json_t *properties = json_object_get(schema, "properties");
    size_t count = 0;

    YK_EACH_SETTING (key, keys) {
        const char *name = yk_setting_name(key);
        const json_t *property = json_object_get(properties, name);
        const json_t *types = json_object_get(property, "type");
        json_t *list = listed_values(property);

        ck_assert_msg(property != NULL, OPENAPI " lacks the setting %s", name);
        ck_assert_msg(yk_list_has(types, "boolean") == (yk_setting_type(key) == YK_SWITCH_SETTING),
                      "%s has another type", name);
        if (yk_setting_type(key) == YK_NUMBER_SETTING) {
            check_number(key, property, list);
        } else {
            ck_assert_msg(!yk_list_has(types, "integer"), "%s is not a number", name);
        }
        for (size_t i = 0; i < json_array_size(list); i++) {
            ck_assert_msg(is_valid(key, json_incref(json_array_get(list, i))), "%s", name);
        }
        json_decref(list);
        count++;
    }
    ck_assert_uint_eq(json_object_size(properties), count);
}

START_TEST(openapi_has_the_keys_types_ranges_and_roles_of_the_table)
{
    json_t *document = json_load_file(OPENAPI, 0, NULL);
    const json_t *schemas = json_object_get(json_object_get(document, "components"), "schemas");
    const char *admin_text = yk_text_of(json_object_get(schemas, "Set"), "description");
    char quoted[32];

    ck_assert_msg(admin_text != NULL, "cannot read " OPENAPI "; run this in the repository's root");
    check_schema(json_object_get(schemas, "Set"), YK_LINE_SETTINGS);
    check_schema(json_object_get(schemas, "Settings"),
                 YK_LINE_SETTINGS | YK_SETTING_BIT(YK_SETTING_NAME));
    YK_EACH_SETTING (key, YK_LINE_SETTINGS) {
        snprintf(quoted, sizeof quoted, "`%s`", yk_setting_name(key));
        ck_assert_msg((strstr(admin_text, quoted) == NULL) == yk_setting_in(YK_STAFF_SETTINGS, key),
                      "the description of Set must name %s only if it needs an admin", quoted);
    }
    json_decref(document);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        names_are_sorted_and_short_and_defaults_are_valid,
        setting_one_key_leaves_all_others_unchanged,
        openapi_has_the_keys_types_ranges_and_roles_of_the_table,
        NULL,
    };

    return suite_main("settings_table", tests);
}
