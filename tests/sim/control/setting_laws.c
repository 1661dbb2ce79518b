#include "setting_laws.h"

#include <stdio.h>

#include "control/core/model/setting_values.h"

#define KEY_SIZE (YK_ID_MAX + YK_SETTING_TEXT_MAX + 16)

static json_t *announced; /* {"SCREEN KEY VALUE": when control last heard that, in ms} */

static const char *key_of(char out[KEY_SIZE], const char *screen,
                          const struct yk_settings *settings, enum yk_setting key)
{
    char text[YK_SETTING_TEXT_MAX];

    snprintf(out, KEY_SIZE, "%s %s %s", screen, yk_setting_name(key),
             yk_setting_format(settings, key, text));
    return out;
}

void setting_laws_begin(void)
{
    json_decref(announced);
    announced = json_object();
}

static void note_announced(const char *id, const struct yk_settings *settings, yk_setting_set keys)
{
    char name[KEY_SIZE];

    YK_EACH_SETTING (key, keys) {
        json_object_set_new(announced, key_of(name, id, settings, key),
                            json_integer((json_int_t)(bar.now / YK_MS)));
    }
}

/* A channel that the tuner reports need not be sent. */
void setting_laws_heard(const struct yk_frame *frame)
{
    if (frame->type == YK_TYPE_ANN) {
        const struct yk_ann *ann = &frame->as.ann;
        const struct yk_settings tuned = {.tv_channel = ann->traits.tuned.channel,
                                          .has_value = YK_TV_CHANNEL};

        note_announced(frame->origin.text, &ann->settings, yk_settings_written(&ann->settings));
        note_announced(frame->origin.text, &tuned, ann->traits.can & YK_TV_CHANNEL);
    }
}

const char *setting_laws_sent(const struct yk_frame *frame, struct yk_id *screen)
{
    struct yk_settings values = {0};

    if (frame->type != YK_TYPE_EVT || frame->as.evt.event != YK_EVENT_SET) {
        return NULL;
    }
    if (!yk_set_event_read(frame->as.evt.detail, screen, &values)) {
        return "set-events-are-valid";
    }
    if (values.rotate == ROTATION_OF_OTHERS || values.volume == VOLUME_OF_VIEWER) {
        return "nobody-sets-beyond-their-role";
    }
    return values.volume == VOLUME_OF_ROOM_OPERATOR && strncmp(screen->text, "tv-1", 4) != 0
               ? "nobody-leaves-their-rooms"
               : NULL;
}

const char *setting_laws_result(const json_t *line)
{
    const char *outcome = yk_text_of(line, "outcome");
    /* No call of the simulator takes longer to be answered. */
    json_int_t since_ms = (json_int_t)(bar.now / YK_MS) - 12000;
    struct yk_settings values = {0};
    yk_setting_set keys = yk_settings_from_value(&values, json_object_get(line, "set"));
    char name[KEY_SIZE];

    YK_EACH_SETTING (key, yk_text_is(outcome, "saved") ? keys : 0) {
        const json_t *at =
            json_object_get(announced, key_of(name, yk_text_of(line, "screen"), &values, key));

        if (at == NULL || json_integer_value(at) < since_ms) {
            return "a-saved-setting-was-announced";
        }
    }
    return strstr("locked forbidden", outcome) != NULL && json_object_get(line, "was") != NULL
               ? "what-was-refused-never-happened"
               : NULL;
}

const char *setting_laws_end(const json_t *screen)
{
    const struct yk_settings *disk = &bar_node(yk_text_of(screen, "id"))->settings;
    json_t *saved = yk_settings_value(disk, disk->has_value);
    bool is_true = json_equal(saved, json_object_get(screen, "settings")) &&
                   json_object_size(json_object_get(screen, "asked_settings")) == 0;

    json_decref(saved);
    return is_true ? NULL : "the-settings-in-the-state-are-true";
}
