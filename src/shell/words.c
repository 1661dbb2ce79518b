#include "shell/words.h"

#include <stdio.h>
#include <string.h>

#include "media/screen_settings.h"

/* For so long the last picture stands before its player says that it does. */
#define STILL_TIME (2 * YK_SECOND)

void yk_words_init(struct yk_words *words, const json_t *driver)
{
    struct yk_screen_settings settings = yk_screen_settings_read(driver);

    *words = (struct yk_words){.has_player = json_object_get(driver, "player") != NULL,
                               .is_quiet = !settings.has_words,
                               .has_logo = settings.logo != NULL};
}

/* For how long there has been no picture of the present pairing. */
static yk_time missing_for(struct yk_words *words, const struct yk_node_view *view, yk_time now)
{
    const struct yk_version *version = &view->pairing->version;

    if (view->is_attached) {
        words->missing_since = 0;
    } else if (yk_version_compare(version, &words->version) != 0) {
        words->missing_since = now;
    } else if (words->missing_since == 0) {
        words->missing_since = now - STILL_TIME;
    }
    words->version = *version;
    return words->missing_since == 0 ? 0 : now - words->missing_since;
}

static bool is_keyboard_notice_due(struct yk_words *words, yk_time now)
{
    if (!words->has_keyboard_notice || words->is_watching) {
        words->notice_since = 0;
        return words->has_keyboard_notice;
    }
    if (words->notice_since == 0) {
        words->notice_since = now;
    }
    return now >= words->notice_since + YK_WORDS_DELAY;
}

enum yk_topic yk_words_choose(struct yk_words *words, const struct yk_node_view *view, yk_time now)
{
    yk_time missing = missing_for(words, view, now);
    bool has_notice = is_keyboard_notice_due(words, now);

    if (now < words->identify_until) {
        return YK_TOPIC_NAME;
    }
    if (words->is_quiet || !words->has_player || view->traits->showing.size > 0) {
        return YK_TOPIC_NOTHING;
    }
    if (view->pairing->producer.size == 0) {
        return words->has_logo && !words->is_desk ? YK_TOPIC_NOTHING : YK_TOPIC_NO_SOURCE;
    }
    if (missing >= YK_WORDS_DELAY && !words->has_fallback) {
        return YK_TOPIC_TROUBLE;
    }
    if (!has_notice && words->awaits_computer && missing >= YK_WORDS_DARK_DELAY) {
        return YK_TOPIC_SWITCHING;
    }
    return has_notice ? YK_TOPIC_KEYBOARD : YK_TOPIC_NOTHING;
}

bool yk_words_add_web_ui(struct yk_words *words, enum yk_topic topic, const char *line, yk_time now)
{
    if (strcmp(line, words->web_ui) != 0) {
        snprintf(words->web_ui, sizeof words->web_ui, "%s", line);
        words->web_ui_until = now + YK_WORDS_CHANGE_TIME;
        words->topic = 0; /* the driver needs a new text */
    }
    return line[0] != '\0' && !words->is_quiet &&
           (topic == YK_TOPIC_NO_SOURCE ||
            (now < words->web_ui_until &&
             (topic == YK_TOPIC_NOTHING || topic == YK_TOPIC_TROUBLE)));
}
