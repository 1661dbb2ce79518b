#include "control/core/schedules/run_tally.h"

#include <string.h>

#include "control/core/access/names.h"
#include "control/core/schedules/deferrals.h"
#include "control/core/switching/later_runs.h"
#include "control/core/switching/setting_lines.h"
#include "control/core/switching/switch_results.h"
#include "control/core/switching/tuning.h"

/* What became of a screen. Of its several results, the last in this order counts. */
enum fate {
    LACKING,
    DEFERRED,
    LATER,
    ENDED,
    TOO_LATE,
    DONE,
    CAUTIONED,
    CHANGED,
    OFFLINE,
    UNCONFIRMED,
    NO_SOURCE,
    FAULTY,
    LOCKED,
    UNANSWERED,
    FORBIDDEN,
    REFUSED,
    FATES
};

static const struct {
    const char *summary, *channel_cause;
} texts[FATES] = {
    [DEFERRED] = {"delayed or skipped on request", "the channel was delayed or skipped"},
    [LATER] = {"left to a later run", "a later run has another channel"},
    [ENDED] = {"too late for the message", NULL},
    [TOO_LATE] = {"too late for the channel", "a late run changes no channel"},
    [CHANGED] = {"changed since", "somebody has chosen another channel"},
    [CAUTIONED] = {"not playing", NULL},
    [OFFLINE] = {"offline", NULL},
    [NO_SOURCE] = {"with a failed source", NULL},
    [FAULTY] = {"with a fault", NULL},
    [LOCKED] = {"locked", "a screen on that source is locked"},
    [UNANSWERED] = {"no response", "the source did not respond"},
    [FORBIDDEN] = {"not allowed", "another room shows that source"},
    [REFUSED] = {"refused", NULL},
    [UNCONFIRMED] = {"not confirmed by the device", "the tuner has not confirmed it"},
};

struct tally {
    size_t total, screens[FATES];
    size_t channels;     /* of `total` */
    bool has_effect;     /* something was saved, will be, or was left alone on purpose */
    const char *refusal; /* the first one's text; borrowed */
    int refusal_size;    /* without a suggested name, which may be another room's */
    const char *caution; /* the summary that all cautions share, or a general one; borrowed */
    size_t lacking;      /* screens that skipped a setting, whatever else became of them */
    yk_setting_set lacked;
    json_t *refused, *causes; /* see struct yk_run_tally */
};

/* Why a channel was not set; NULL: it was. It names nothing, because any room may read it. */
static const char *cause_of(enum fate fate)
{
    const char *cause = texts[fate].channel_cause;

    return fate == DONE ? NULL : cause != NULL ? cause : "the tuner did not change";
}

static enum fate fate_of(const json_t *result)
{
    static const struct {
        enum yk_result result;
        enum fate fate;
    } fates[] = {{YK_RESULT_SAVED, DONE},      {YK_RESULT_SUPERSEDED, CHANGED},
                 {YK_RESULT_WAITING, OFFLINE}, {YK_RESULT_UNANSWERED, UNANSWERED},
                 {YK_RESULT_LOCKED, LOCKED},   {YK_RESULT_FORBIDDEN, FORBIDDEN}};
    const char *failed = yk_text_of(json_object_get(result, "verdict"), "node");
    enum fate fault = yk_text_is(failed, yk_text_of(result, "screen")) ? FAULTY : NO_SOURCE;

    if (yk_text_is(yk_text_of(result, "outcome"), yk_result_name(YK_RESULT_SKIPPED))) {
        const char *reason = yk_text_of(result, "reason");

        return yk_text_is(reason, YK_LATER_RUN)       ? LATER
               : yk_text_is(reason, YK_MESSAGE_ENDED) ? ENDED
               : yk_text_is(reason, YK_TUNING_LATE)   ? TOO_LATE
               : yk_text_is(reason, YK_DEFERRED)      ? DEFERRED
                                                      : LACKING;
    }
    if (failed == NULL && yk_flag_of(result, "unconfirmed")) {
        return UNCONFIRMED;
    }
    if (json_object_get(result, "caution") != NULL) {
        return CAUTIONED;
    }
    for (size_t i = 0; i < sizeof fates / sizeof *fates; i++) {
        if (yk_text_is(yk_text_of(result, "outcome"), yk_result_name(fates[i].result))) {
            return fates[i].fate == DONE && failed != NULL ? fault : fates[i].fate;
        }
    }
    return REFUSED;
}

/* Returns a new list of the screens that a result stands for. The line of a room or a pattern has
 * only one result if its source is gone; it does not include the screens that are `routed`. */
static json_t *screens_of(const struct yk_rights *rights, const json_t *result,
                          const json_t *routed)
{
    const char *word = yk_text_of(result, "screen");

    if (yk_room_in(word) == NULL && !yk_is_pattern(word)) {
        return json_pack("[s]", word);
    }

    json_t *problem = NULL, *ids = yk_name_screens(rights, word, YK_KIND_HDMI, &problem);

    for (size_t i = json_array_size(ids); i-- > 0;) {
        if (json_object_get(routed, json_string_value(json_array_get(ids, i))) != NULL) {
            json_array_remove(ids, i);
        }
    }
    json_decref(problem);
    return ids;
}

static struct tally count_fates(const struct yk_rights *rights, const json_t *results)
{
    struct tally tally = {.refused = json_object(), .causes = json_object()};
    json_t *screens = json_object(), *routed = json_object();
    const char *screen = NULL;
    json_t *item = NULL;
    size_t i = 0;

    json_array_foreach (results, i, item) {
        if (json_object_get(item, "set") == NULL) {
            json_object_set_new(routed, yk_text_of(item, "screen"), json_integer(fate_of(item)));
        }
    }
    json_array_foreach (results, i, item) {
        const char *blocker = yk_text_of(item, "blocked_by"); /* another screen of its wall */
        enum fate fate =
            blocker != NULL && yk_integer_of(routed, blocker) == LOCKED ? LOCKED : fate_of(item);
        json_t *ids = screens_of(rights, item, routed);

        tally.has_effect = tally.has_effect || (fate >= LATER && fate <= FAULTY);
        if (yk_sets_channel(json_object_get(item, "set"))) {
            tally.channels++;
            json_object_set_new(tally.causes, yk_text_of(item, "screen"),
                                json_pack("s?", cause_of(fate)));
        }
        if (fate == CAUTIONED) {
            const char *summary = yk_text_of(json_object_get(item, "caution"), "summary");

            tally.caution = tally.caution == NULL || yk_text_is(tally.caution, summary)
                                ? summary
                                : texts[fate].summary;
        }
        if (fate == LACKING) {
            tally.lacking++;
            tally.lacked |=
                yk_settings_from_value(&(struct yk_settings){0}, json_object_get(item, "set"));
        }
        if (fate == REFUSED && tally.refusal == NULL) {
            bool is_unknown =
                yk_text_is(yk_text_of(item, "reason"), yk_error_name(YK_ERROR_UNKNOWN));

            tally.refusal = yk_text_of(item, "text");
            tally.refusal_size =
                tally.refusal != NULL ? (int)strcspn(tally.refusal, is_unknown ? ";" : "") : 0;
        }
        for (size_t n = 0; (screen = json_string_value(json_array_get(ids, n))) != NULL; n++) {
            if (fate >= yk_integer_of(screens, screen)) {
                json_object_set_new(screens, screen, json_integer(fate));
            }
            if (fate >= FORBIDDEN) {
                json_object_set(tally.refused, screen, json_true());
            }
        }
        json_decref(ids);
    }
    json_object_foreach (screens, screen, item) {
        tally.screens[json_integer_value(item)]++;
        tally.total++;
    }
    json_decref(screens);
    json_decref(routed);
    return tally;
}

static enum yk_run_result summarize(struct tally tally, char text[YK_REFUSAL_MAX])
{
    size_t left = tally.screens[LACKING] + tally.screens[DEFERRED] + tally.screens[LATER] +
                  tally.screens[ENDED] + tally.screens[TOO_LATE];
    const char *separator = "; ";
    char names[YK_SETTING_NAMES_MAX];

    yk_append(text, YK_REFUSAL_MAX, "", "%zu of %zu %s%s", tally.screens[DONE], tally.total,
              tally.channels == 0             ? "screen"
              : tally.channels == tally.total ? "channel"
                                              : "screens and channel",
              tally.total == 1 ? "" : "s");
    for (enum fate fate = DEFERRED; fate < FATES; fate++) {
        if (fate != DONE && tally.screens[fate] > 0) {
            yk_append(text, YK_REFUSAL_MAX, separator, "%zu %s", tally.screens[fate],
                      fate == CAUTIONED ? tally.caution : texts[fate].summary);
            separator = ", ";
        }
    }
    if (tally.refusal != NULL) {
        yk_append(text, YK_REFUSAL_MAX, " ", "(%.*s)", tally.refusal_size, tally.refusal);
    }
    if (tally.lacking > 0) {
        yk_append(text, YK_REFUSAL_MAX, "; ", "skipped on %zu without support: %s", tally.lacking,
                  yk_setting_names(names, tally.lacked));
    }
    if (!tally.has_effect && (tally.screens[DEFERRED] == 0 || left < tally.total)) {
        return YK_RUN_FAILED;
    }
    if (left + tally.screens[CHANGED] == tally.total) {
        return YK_RUN_SKIPPED;
    }
    return left + tally.screens[DONE] == tally.total ? YK_RUN_OK : YK_RUN_PARTIAL;
}

struct yk_run_tally yk_run_tally_of(const struct yk_rights *rights, const json_t *results,
                                    char text[YK_REFUSAL_MAX])
{
    struct tally tally = count_fates(rights, results);

    return (struct yk_run_tally){.result = summarize(tally, text),
                                 .total = tally.total,
                                 .done = tally.screens[DONE],
                                 .locked = tally.screens[LOCKED],
                                 .unanswered = tally.screens[UNANSWERED],
                                 .has_channels = tally.channels > 0,
                                 .names_refusal = tally.refusal != NULL,
                                 .refused = tally.refused,
                                 .causes = tally.causes};
}
