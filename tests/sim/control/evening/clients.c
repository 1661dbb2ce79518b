#include "clients.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

static json_t *calls; /* their lines, by ticket - 1 */
static void (*show_schedule)(const json_t *view);

/* A device that was removed is in no room, and old log entries may have it as their sender. */
static bool is_former_sender(const char *text, const char *id)
{
    static const char member[] = "\"sender\":\"";

    if ((size_t)(id - text) < strlen(member) ||
        strncmp(id - strlen(member), member, strlen(member)) != 0) {
        return false;
    }

    const struct place *place = &venue.places[venue_place_of(id)];

    return place->installed_at == YK_TIME_NEVER || strncmp(id, place->id, strlen(place->id)) != 0;
}

/* `reader` starts with the name of an account. */
static void check_names(const char *reader, const json_t *value)
{
    for (const struct account *who = accounts; who < accounts + ACCOUNTS; who++) {
        if (who->hidden != NULL && strncmp(reader, who->name, strlen(who->name)) == 0) {
            char *text = json_dumps(value, JSON_COMPACT);

            for (const char *at = text; at != NULL && (at = strcasestr(at, who->hidden)) != NULL;
                 at++) {
                if (!is_former_sender(text, at)) {
                    history_fail("hidden-names-stay-hidden", "%s got %s", reader, text);
                }
            }
            history_count(EVENT_NAMES_CHECKED, true);
            free(text);
        }
    }
}

static void on_answer(uint64_t ticket, const json_t *answer)
{
    if (!clients_is_accepted(answer)) {
        history_trace("  refused: %s", yk_text_of(answer, "text"));
    }
    check_names(json_string_value(json_array_get(calls, ticket - 1)), answer);
}

void clients_begin(void (*on_schedule)(const json_t *view))
{
    json_decref(calls);
    calls = json_array();
    show_schedule = on_schedule;
    bar.on_answer = on_answer;
}

void clients_connect(void)
{
    bar.watches = true;

    const json_t *views = json_object_get(MUST("root GET /state"), "schedules");

    MUST("lena GET /state");
    MUST("dirk GET /state");
    bar.watches = false;
    for (size_t i = 0; i < json_array_size(views); i++) {
        show_schedule(json_array_get(views, i));
    }
}

void clients_receive(void)
{
    for (size_t i = 0; i < json_array_size(bar.events); i++) {
        const char *reader = json_string_value(json_array_get(json_array_get(bar.events, i), 0));
        const json_t *event = json_array_get(json_array_get(bar.events, i), 1);

        check_names(reader, event);
        if (yk_text_is(reader, "root") && yk_text_is(yk_text_of(event, "what"), "schedule")) {
            show_schedule(json_object_get(event, "schedule"));
        }
    }
    json_array_clear(bar.events);
}

uint64_t clients_call(const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);

    json_t *line = json_vsprintf(format, arguments);

    va_end(arguments);
    json_array_append_new(calls, line);
    history_trace("%s", json_string_value(line));
    return bar_call("%s", json_string_value(line));
}

bool clients_is_accepted(const json_t *answer)
{
    return yk_integer_of(answer, "status") == 200;
}

const json_t *clients_require(const json_t *answer)
{
    if (!clients_is_accepted(answer)) {
        history_fail("set-up", "%s", json_dumps(answer, JSON_ENCODE_ANY));
    }
    return answer;
}
