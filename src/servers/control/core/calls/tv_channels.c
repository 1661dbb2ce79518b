#include "control/core/calls/tv_channels.h"

#include "base/members.h"
#include "control/core/access/names.h"
#include "control/core/model/device_status.h"

#define FAVOURITES_MAX 60
#define FAVOURITE_NAME_MAX 32 /* characters */

/* Returns the channel in its usual spelling as a new string, or refuses the call and returns NULL. */
static json_t *keep_channel(struct yk_call *call, const char *member, const json_t *value)
{
    struct yk_settings values = {0};

    if (!yk_setting_from_value(&values, YK_SETTING_TV_CHANNEL, value) || values.has_value == 0) {
        yk_call_refuse_field(call, YK_ERROR_SYNTAX, member, "invalid channel %s; expected %s%s",
                             YK_SHOWN(value != NULL ? value : json_null()), YK_TV_CHANNEL_FORMS,
                             json_is_number(value) ? ", as a string" : "");
        return NULL;
    }
    return yk_setting_value(&values, YK_SETTING_TV_CHANNEL);
}

static bool check_last_is_new(struct yk_call *call, const json_t *kept)
{
    size_t last = json_array_size(kept) - 1;
    const char *channel = yk_text_of(json_array_get(kept, last), "channel");

    for (size_t i = 0; i < last; i++) {
        if (yk_text_is(yk_text_of(json_array_get(kept, i), "channel"), channel)) {
            return yk_call_refuse_field(call, YK_ERROR_SYNTAX, "favourites",
                                        "channel %s is listed twice; remove one", channel);
        }
    }
    return true;
}

static bool add_favourite(struct yk_call *call, json_t *kept, size_t index, json_t *item)
{
    const char *name = yk_text_is(yk_text_of(item, "name"), "") ? NULL : yk_text_of(item, "name");

    return yk_call_check_item(call, "favourites", index, item, "channel:s name:sn") &&
           yk_call_check_text(call, "favourites", name, FAVOURITE_NAME_MAX) &&
           json_array_append_new(
               kept, json_pack("{s:o, s:s?}", "channel",
                               keep_channel(call, "favourites", json_object_get(item, "channel")),
                               "name", name)) == 0;
}

json_t *yk_keep_favourites(struct yk_call *call, const json_t *given)
{
    json_t *kept = json_array();
    bool good = json_array_size(given) <= FAVOURITES_MAX ||
                yk_call_refuse_field(call, YK_ERROR_SYNTAX, "favourites",
                                     "%zu are too many; keep at most %d", json_array_size(given),
                                     FAVOURITES_MAX);

    for (size_t i = 0; good && i < json_array_size(given); i++) {
        good =
            add_favourite(call, kept, i, json_array_get(given, i)) && check_last_is_new(call, kept);
    }
    if (!good) {
        json_decref(kept);
    }
    return good ? kept : NULL;
}

bool yk_preset_set_channels(struct yk_call *call, json_t *preset, json_t *given)
{
    const char *word = NULL;
    json_t *value = NULL;

    json_object_del(preset, "channels");
    json_object_foreach (given, word, value) {
        const struct yk_device *source =
            yk_call_check_word(call, word) ? yk_call_device(call, word, YK_ROLE_PRODUCER) : NULL;

        if (source == NULL ||
            json_object_set_new(yk_object_in(preset, "channels"), yk_device_id(source),
                                keep_channel(call, "channels", value)) != 0) {
            return false;
        }
    }
    return true;
}

void yk_preset_record_channels(const struct yk_control *control, json_t *preset)
{
    const json_t *line = NULL;
    size_t i = 0;

    json_array_foreach (json_object_get(preset, "lines"), i, line) {
        const struct yk_device *source = yk_device_find(control, yk_text_of(line, "source"));
        struct yk_settings values = {0};

        if (source != NULL && yk_device_read_channel(control, source, &values)) {
            json_object_set_new(yk_object_in(preset, "channels"), yk_device_id(source),
                                yk_setting_value(&values, YK_SETTING_TV_CHANNEL));
        }
    }
}

void yk_preset_note_unrecorded(const struct yk_control *control, const json_t *preset,
                               json_t *notes)
{
    json_t *handled = json_object();
    const json_t *line = NULL;
    size_t i = 0;

    json_object_update(handled, json_object_get(preset, "channels"));
    json_array_foreach (json_object_get(preset, "lines"), i, line) {
        const struct yk_device *source = yk_device_find(control, yk_text_of(line, "source"));

        if (source != NULL && yk_setting_in(source->traits.can, YK_SETTING_TV_CHANNEL) &&
            json_object_get(handled, yk_device_id(source)) == NULL) {
            const char *state = !yk_device_is_live(control, source) ? "is offline"
                                : source->traits.tuned.is_standby   ? "is in standby"
                                                                    : "does not report its channel";
            json_t *text = json_sprintf(
                "no channel was saved for %s, which %s; add one to the preset's TV channels",
                yk_device_name(source), state);

            json_array_append_new(
                notes, json_pack("{s:s, s:o}", "what", "channel-not-recorded", "text", text));
            json_object_set(handled, yk_device_id(source), json_true());
        }
    }
    json_decref(handled);
}

void yk_tuner_view(const struct yk_control *control, const struct yk_device *source, json_t *view)
{
    if (!yk_setting_in(source->traits.can, YK_SETTING_TV_CHANNEL)) {
        return;
    }

    const struct yk_tuned *tuned = &source->traits.tuned;
    json_t *favourites = json_object_get(source->settings, "favourites");

    json_object_set_new(view, "favourites",
                        favourites != NULL ? json_incref(favourites) : json_array());
    json_object_set_new(
        view, "tuned",
        yk_device_is_live(control, source)
            ? json_pack("{s:o, s:o, s:o, s:b, s:b}", "channel", yk_text_value(tuned->channel.text),
                        "name", yk_text_value(tuned->name), "title", yk_text_value(tuned->title),
                        "standby", tuned->is_standby, "assumed", tuned->is_assumed)
            : json_null());
}
