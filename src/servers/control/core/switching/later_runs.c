#include "control/core/switching/later_runs.h"

#include "control/core/switching/tuning.h"

#define SOURCE "source"
#define PREVIOUS "previous"
#define CHANNEL "channel"

enum { VALUE, POSITION, OTHER_POSITION };

static json_int_t position_in(const json_t *change, size_t index)
{
    return json_integer_value(json_array_get(change, index));
}

/* The index of the position that concerns values other than `value`. */
static size_t other_than(const json_t *change, const json_t *value)
{
    return json_equal(json_array_get(change, VALUE), value) ? OTHER_POSITION : POSITION;
}

/* It owns `value`. */
static bool differs(const json_t *wanted, const char *member, json_t *value, json_int_t after)
{
    const json_t *change = json_object_get(wanted, member);
    bool is_different = position_in(change, other_than(change, value)) > after;

    json_decref(value);
    return is_different;
}

/* It owns `value`. */
static void add(json_t *wanted, const char *member, json_t *value, json_int_t position)
{
    json_t *change = json_object_get(wanted, member);
    size_t other = other_than(change, value);

    if (position > position_in(change, POSITION)) {
        json_object_set_new(wanted, member,
                            json_pack("[O, I, I]", value, position, position_in(change, other)));
    } else if (other == POSITION && position > position_in(change, OTHER_POSITION)) {
        json_array_set_new(change, OTHER_POSITION, json_integer(position));
    }
    json_decref(value);
}

static json_t *picture_of(const struct yk_switch_line *line)
{
    return json_pack("[s, o*]", line->wanted.source.text, yk_tile_value(line->wanted.tile));
}

/* Notes a channel for the screens to which its run gives the source. */
static void add_channel(json_t *later, const struct yk_switch_line *tuning, json_int_t position,
                        bool has_run)
{
    const struct yk_switch *run = tuning->of;
    const char *channel = tuning->set->values.tv_channel.text;

    if (has_run &&
        !yk_tuner_has(run->control, yk_device_find(run->control, tuning->screen.text), channel)) {
        return;
    }
    for (const struct yk_switch_line *line = run->lines; line != NULL; line = line->next) {
        if (line->set == NULL && line->result == YK_RESULT_OPEN &&
            yk_id_equal(&line->wanted.source, &tuning->screen) &&
            !yk_flag_of(run->left_out, line->screen.text)) {
            add(yk_object_in(later, line->screen.text), CHANNEL, json_string(channel), position);
        }
    }
}

void yk_later_add(json_t *later, const struct yk_switch *run, json_int_t position, bool has_run,
                  const json_t *pending)
{
    for (const struct yk_switch_line *line = run->lines; line != NULL; line = line->next) {
        if (yk_flag_of(run->left_out, line->screen.text)) {
            continue;
        }

        json_t *wanted = yk_object_in(later, line->screen.text);

        /* It may be refused now only because the earlier run has not switched yet. */
        if (line->goes_back) {
            add(wanted, has_run && !yk_flag_of(pending, line->screen.text) ? SOURCE : PREVIOUS,
                json_true(), position);
        } else if (line->result == YK_RESULT_OPEN && line->set == NULL) {
            add(wanted, SOURCE, picture_of(line), position);
        } else if (line->result == YK_RESULT_OPEN) {
            YK_EACH_SETTING (key, line->set->keys) {
                add(wanted, yk_setting_name(key), yk_setting_value(&line->set->values, key),
                    position);
            }
            if (yk_is_tuning(line)) {
                add_channel(later, line, position, has_run);
            }
        }
    }
}

void yk_later_defer(struct yk_switch *run, const json_t *deferred)
{
    for (struct yk_switch_line *line = run->lines; line != NULL; line = line->next) {
        json_t *text = json_object_get(deferred, line->screen.text);

        if (text != NULL && !yk_stays_forbidden(line)) {
            yk_switch_decide(line, YK_RESULT_SKIPPED, YK_DEFERRED, json_incref(text));
        }
    }
}

static void skip(struct yk_switch_line *line)
{
    yk_switch_decide(line, YK_RESULT_SKIPPED, YK_LATER_RUN,
                     json_string("a later scheduled run changes it again"));
}

static void skip_settings(struct yk_switch_line *line, const json_t *wanted, json_int_t position)
{
    yk_setting_set keys = 0;

    YK_EACH_SETTING (key, line->set->keys) {
        if (differs(wanted, yk_setting_name(key), yk_setting_value(&line->set->values, key),
                    position)) {
            keys |= YK_SETTING_BIT(key);
        }
    }
    if (keys != 0) {
        skip(yk_switch_split(line, keys));
    }
}

void yk_later_skip(struct yk_switch *run, const json_t *later, json_int_t position)
{
    for (struct yk_switch_line *line = run->lines; line != NULL; line = line->next) {
        const json_t *wanted = json_object_get(later, line->screen.text);

        if (wanted == NULL || line->result != YK_RESULT_OPEN) {
            continue;
        }
        /* Where a later run goes back to the previous source, every step counts. */
        if (line->set != NULL) {
            skip_settings(line, wanted, position);
        } else if (position_in(json_object_get(wanted, PREVIOUS), POSITION) <= position &&
                   differs(wanted, SOURCE, picture_of(line), position)) {
            skip(line);
        }
    }
}

bool yk_later_takes_over(const json_t *later, const struct yk_switch_line *line, json_t *channel,
                         json_int_t position)
{
    return differs(json_object_get(later, line->screen.text), CHANNEL, json_incref(channel),
                   position);
}
