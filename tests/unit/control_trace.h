/* control_trace.h - calls, answers and the state of control_rig.h as short texts, for tests that
 * read as traces. An answer is "SCREEN>SOURCE outcome" for each line, after "STATUS word" of an
 * error. A line of settings is "SCREEN KEY=VALUE outcome". */
#pragma once

#include "base/refusal.h"
#include "control_rig.h"
#include "lib/suite.h"

#define CALL(call, wanted) ANSWER(bar_call("%s", call), wanted)
#define ANSWER(ticket, wanted) ck_assert_str_eq(trace_answer(bar_wait(ticket)), wanted)
#define SWITCH(who, screens, source) \
    who " POST /switch {'partial':true,'screens':['" screens "'],'source':'" source "'}"
/* The intents since the last look; what a screen has saved; one member of each item of a list. */
#define SENT(wanted) ck_assert_str_eq(trace_sent(), wanted)
#define SHOWS(screen, wanted) ck_assert_str_eq(bar_node(screen)->disk.pairing.producer.text, wanted)
#define STATE(who, list, member, wanted) \
    ck_assert_str_eq(trace_members(trace_get(who " GET /state", list), member), wanted)
#define NEWEST_ROW(who) json_array_get(trace_get(who " GET /log", "rows"), 0)

static char trace[2048];

static inline void trace_settings(json_t *settings)
{
    const char *key;
    json_t *value;

    json_object_foreach (settings, key, value) {
        char *text = json_dumps(value, JSON_ENCODE_ANY);

        yk_append(trace, sizeof trace, " ", "%s=%s", key,
                  json_is_string(value) ? json_string_value(value) : text);
        free(text);
    }
}

static inline const char *trace_answer(const json_t *answer)
{
    const json_t *lines = json_object_get(
                     answer, json_object_get(answer, "what") != NULL ? "lines" : "results"),
                 *line;
    size_t i;

    trace[0] = 0;
    if (yk_text_of(answer, "error") != NULL) {
        ck_assert_ptr_nonnull(yk_text_of(answer, "text"));
        yk_append(trace, sizeof trace, "", "%d %s", (int)yk_integer_of(answer, "status"),
                  yk_text_of(answer, "error"));
    }
    json_array_foreach (lines, i, line) {
        const char *source = yk_text_of(line, "source"), *outcome = yk_text_of(line, "outcome");

        yk_append(trace, sizeof trace, ", ", "%s", yk_text_of(line, "screen"));
        if (json_object_get(line, "set") == NULL) {
            yk_append(trace, sizeof trace, "", ">%s", source != NULL ? source : "");
        }
        trace_settings(json_object_get(line, "set"));
        yk_append(trace, sizeof trace, " ", "%s",
                  yk_text_is(outcome, "refused") ? yk_text_of(line, "reason") : outcome);
    }
    return trace[0] != 0 ? trace : json_object_size(answer) > 0 ? "ok" : "no answer";
}

static inline const char *trace_members(const json_t *list, const char *member)
{
    trace[0] = 0;
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *value = member != NULL ? json_object_get(json_array_get(list, i), member)
                                             : json_array_get(list, i);
        char *text = json_dumps(value, JSON_ENCODE_ANY | JSON_COMPACT);

        yk_append(trace, sizeof trace, " ", "%s",
                  json_is_string(value)                 ? json_string_value(value)
                  : json_is_null(value) || text == NULL ? "-"
                                                        : text);
        free(text);
    }
    return trace;
}

static inline const char *trace_sent(void)
{
    trace_members(bar.intents, NULL);
    json_array_clear(bar.intents);
    return trace;
}

static inline json_t *trace_get(const char *call, const char *member)
{
    return json_object_get(bar_wait(bar_call("%s", call)), member);
}

/* The room Bar has the three TVs. Anna is its operator, Marc that of all rooms. */
static inline void trace_open(void)
{
    bar_open(1);
    CALL("root PUT /rooms/Bar {'screens':['tv-*']}", "ok");
    CALL("root PUT /accounts/anna {'role':'operator','rooms':['Bar']}", "ok");
    CALL("root PUT /accounts/marc {'role':'operator'}", "ok");
}

static inline void trace_switch_off(const char *id)
{
    bar_power(id, false);
    bar_pass(YK_PEER_TIMEOUT + YK_SECOND);
}
