#include "control/core/switching/later_runs.h"

#define SOURCE "source"
#define PREVIOUS "previous"

/* It owns `value`. */
static bool differs(const json_t *wanted, const char *member, json_t *value)
{
    const json_t *other = json_object_get(wanted, member);
    bool is_different = other != NULL && !json_equal(other, value);

    json_decref(value);
    return is_different;
}

/* It owns `value`. Two different values become an empty list, which differs from every value. */
static void add(json_t *wanted, const char *member, json_t *value)
{
    if (differs(wanted, member, json_incref(value))) {
        json_decref(value);
        value = json_array();
    }
    json_object_set_new(wanted, member, value);
}

static json_t *picture_of(const struct yk_switch_line *line)
{
    return json_pack("[s, o*]", line->wanted.source.text, yk_tile_value(line->wanted.tile));
}

void yk_later_add(json_t *later, const struct yk_switch *run)
{
    for (const struct yk_switch_line *line = run->lines; line != NULL; line = line->next) {
        /* It may be refused now only because the earlier run has not switched yet. */
        if (line->goes_back) {
            add(yk_object_in(later, line->screen.text), PREVIOUS, json_true());
        } else if (line->result == YK_RESULT_OPEN && line->set == NULL) {
            add(yk_object_in(later, line->screen.text), SOURCE, picture_of(line));
        } else if (line->result == YK_RESULT_OPEN) {
            YK_EACH_SETTING (key, line->set->keys) {
                add(yk_object_in(later, line->screen.text), yk_setting_name(key),
                    yk_setting_value(&line->set->values, key));
            }
        }
    }
}

static void skip(struct yk_switch_line *line)
{
    yk_switch_decide(line, YK_RESULT_SKIPPED, YK_LATER_RUN,
                     json_string("a later scheduled run changes it again"));
}

static void skip_settings(struct yk_switch_line *line, const json_t *wanted)
{
    yk_setting_set keys = 0;

    YK_EACH_SETTING (key, line->set->keys) {
        if (differs(wanted, yk_setting_name(key), yk_setting_value(&line->set->values, key))) {
            keys |= YK_SETTING_BIT(key);
        }
    }
    if (keys != 0) {
        skip(yk_switch_split(line, keys));
    }
}

void yk_later_skip(struct yk_switch *run, const json_t *later)
{
    for (struct yk_switch_line *line = run->lines; line != NULL; line = line->next) {
        const json_t *wanted = json_object_get(later, line->screen.text);

        if (wanted == NULL || line->result != YK_RESULT_OPEN) {
            continue;
        }
        /* Where a later run goes back to the previous source, every step counts. */
        if (line->set != NULL) {
            skip_settings(line, wanted);
        } else if (!yk_flag_of(wanted, PREVIOUS) && differs(wanted, SOURCE, picture_of(line))) {
            skip(line);
        }
    }
}
