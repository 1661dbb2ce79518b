#include "box/link/arguments.h"

#include <inttypes.h>
#include <string.h>

#include "box/link/members.h"

static bool check_range(const struct yk_box_argument *argument, int64_t size, const char *unit,
                        struct yk_box_reply *reply)
{
    return (size >= argument->min && size <= argument->max) ||
           yk_box_fail(reply, YK_BOX_INVALID, argument->name,
                       "%s: %" PRId64 "%s is out of range; use %" PRId64 " to %" PRId64,
                       argument->name, size, unit, argument->min, argument->max);
}

static bool read_value(struct yk_box_value *value, const struct yk_box_argument *argument,
                       const json_t *json, struct yk_box_reply *reply)
{
    static const char *const expected[] = {[YK_BOX_TEXT] = "text without control characters",
                                           [YK_BOX_INTEGER] = "a whole number",
                                           [YK_BOX_NUMBER] = "a number",
                                           [YK_BOX_BOOLEAN] = "true or false",
                                           [YK_BOX_ARRAY] = "an array"};
    const char *name = argument->name, *text = json_string_value(json);

    *value = (struct yk_box_value){.is_given = json != NULL, .text = text};
    if (json == NULL || json_is_null(json)) {
        return argument->presence == YK_BOX_OPTIONAL ||
               yk_box_fail(reply, YK_BOX_INVALID, name, "%s: is required", name);
    }
    if (argument->type == YK_BOX_TEXT && text != NULL &&
        (text[0] == '\0' || yk_box_is_one_line(text))) {
        return check_range(argument, (int64_t)strlen(text), " bytes", reply);
    }
    if (argument->type == YK_BOX_INTEGER && json_is_integer(json)) {
        value->number = json_integer_value(json);
        return check_range(argument, value->number, "", reply);
    }
    if (argument->type == YK_BOX_NUMBER && json_is_number(json)) {
        value->real = json_number_value(json);
        return true;
    }
    if (argument->type == YK_BOX_ARRAY && json_is_array(json)) {
        value->array = json;
        return check_range(argument, (int64_t)json_array_size(json), " items", reply);
    }
    value->number = json_is_true(json);
    return (argument->type == YK_BOX_BOOLEAN && json_is_boolean(json)) ||
           yk_box_fail(reply, YK_BOX_INVALID, name, "%s: must be %s", name,
                       expected[argument->type]);
}

bool yk_box_arguments_read(void *values, const struct yk_box_argument *table, const json_t *object,
                           struct yk_box_reply *reply)
{
    const char *name = NULL;
    const json_t *json = NULL;

    if (object != NULL && !json_is_object(object)) {
        return yk_box_fail(reply, YK_BOX_INVALID, NULL, "arguments: must be a JSON object");
    }
    json_object_foreach ((json_t *)object, name, json) {
        const struct yk_box_argument *known = table;

        while (known->name != NULL && strcmp(known->name, name) != 0) {
            known++;
        }
        if (known->name == NULL) {
            return yk_box_fail(reply, YK_BOX_INVALID, name,
                               "%s: not an argument of this request; remove it", name);
        }
    }
    for (; table->name != NULL; table++) {
        if (!read_value((void *)((char *)values + table->offset), table,
                        json_object_get(object, table->name), reply)) {
            return false;
        }
    }
    return true;
}
