/* The calls that read the state and the log. */
#include <stdlib.h>

#include "base/timestamp.h"
#include "control/core/access/names.h"
#include "control/core/access/sessions.h"
#include "control/core/calls/events.h"
#include "control/core/calls/handlers.h"
#include "control/core/calls/log_search.h"
#include "control/core/calls/site_settings.h"
#include "control/core/calls/views.h"
#include "control/core/model/boxes.h"
#include "control/core/model/wall_record.h"
#include "control/core/schedules/upcoming.h"
#include "control/core/switching/switch.h"

#define ROWS_DEFAULT 100
#define NUMBER_MAX 9e15 /* a double has every integer up to this */

static json_t *list_of(const struct yk_rights *rights, const char *table, const char *type)
{
    json_t *keys = yk_view_keys(rights->control, table), *list = json_array(), *key;
    size_t i;

    json_array_foreach (keys, i, key) {
        if (yk_text_is(yk_view_type(rights, table, json_string_value(key)), type)) {
            json_array_append_new(list, yk_view(rights, table, json_string_value(key)));
        }
    }
    json_decref(keys);
    return list;
}

static json_t *list_walls(const struct yk_rights *rights)
{
    json_t *walls = list_of(rights, YK_WALLS, "wall");
    json_t *unnamed = list_of(rights, YK_UNNAMED_WALLS, "wall");

    json_array_extend(walls, unnamed);
    json_decref(unnamed);
    return walls;
}

static json_t *view_boxes(const struct yk_rights *rights)
{
    return yk_view_type(rights, YK_BOX_DISCOVERY, YK_BOX_DISCOVERY_RECORD) != NULL
               ? yk_view(rights, YK_BOX_DISCOVERY, YK_BOX_DISCOVERY_RECORD)
               : NULL;
}

static json_t *make_state(struct yk_call *call)
{
    const struct yk_rights *rights = &call->rights;
    json_t *site = yk_site_settings(call->control), *me = yk_session_view(call);

    json_object_set(me, "may_undo",
                    json_boolean(yk_switch_next_undo(call->control, call->panel) != NULL));
    json_object_set_new(site, "time", json_real((double)yk_control_wall_ms(call->control) / 1000));
    yk_clock_annotate(call->control, site);
    return json_pack(
        "{s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o*}", "me", me, "site",
        site, "rooms", list_of(rights, "rooms", "room"), "screens",
        list_of(rights, "devices", "screen"), "sources", list_of(rights, "devices", "source"),
        "salvos", list_of(rights, "salvos", "salvo"), "schedules",
        list_of(rights, "schedules", "schedule"), "upcoming",
        yk_view(rights, YK_UPCOMING, YK_UPCOMING_RECORD), "locks", list_of(rights, "locks", "lock"),
        "surfaces", list_of(rights, "surfaces", "surface"), "notes", yk_view_notes(rights), "walls",
        list_walls(rights), "boxes", view_boxes(rights));
}

static bool check_all_rooms(struct yk_call *call)
{
    return call->rights.rooms == NULL ||
           yk_call_refuse(call, YK_ERROR_FORBIDDEN, "this request requires access to all rooms");
}

void yk_get_state(struct yk_call *call)
{
    if (json_object_get(call->body, "all") == NULL || check_all_rooms(call)) {
        json_t *state = make_state(call);
        json_t *account = call->watches ? yk_events_watch(call, state) : NULL;
        struct yk_control_effect **answer = call->control->effects_end;

        yk_call_answer(call, "state", state);
        (*answer)->account = account;
    }
}

void yk_get_metrics(struct yk_call *call)
{
    if (check_all_rooms(call)) {
        yk_call_answer(call, "metrics", NULL);
    }
}

json_t *yk_control_notes(struct yk_control *control, const char *account)
{
    struct yk_rights rights = yk_rights_of(control, account);

    return yk_view_notes(&rights);
}

void yk_get_accounts(struct yk_call *call)
{
    yk_call_answer(call, "accounts",
                   json_pack("{s:o}", "accounts", list_of(&call->rights, "accounts", "account")));
}

/* ---- the log */

static void answer_log(struct yk_call *call, json_t *result)
{
    json_t *rows = json_array(), *row;
    const json_t *sources = json_object_get(call->query, "sources");
    size_t i;

    json_array_foreach (json_object_get(result, "rows"), i, row) {
        json_array_append_new(rows, yk_view_row(&call->rights, row));
    }
    yk_call_answer(
        call, "log",
        json_pack("{s:o, s:O?, s:O*, s:O?, s:o}", "rows", rows, "screens",
                  json_object_get(call->query, "screens"), "source",
                  yk_text_of(call->body, "source") != NULL ? json_array_get(sources, 0) : NULL,
                  "before", json_object_get(result, "before"), "notes",
                  yk_view_notes(&call->rights)));
}

static bool read_number(struct yk_call *call, const char *member, double least, double most)
{
    const char *text = yk_text_of(call->body, member);
    double number;
    char *end;

    if (text == NULL) {
        return true;
    }
    number = strtod(text, &end);
    json_object_set_new(call->query, member, json_real(number));
    return (end != text && *end == 0 && number >= least && number <= most) ||
           yk_call_refuse_field(call, YK_ERROR_SYNTAX, member,
                                "invalid value \"%s\"; expected a number from %.0f to %.0f", text,
                                least, most);
}

static bool is_number(const char *text)
{
    char *end;

    (void)strtod(text, &end);
    return end != text && *end == 0;
}

static bool read_since(struct yk_call *call)
{
    const char *text = yk_text_of(call->body, "since");
    int64_t unix_ms;

    if (text == NULL || is_number(text)) {
        return read_number(call, "since", 0, NUMBER_MAX);
    }
    if (!yk_timestamp_parse(text, &unix_ms)) {
        return yk_call_refuse_field(call, YK_ERROR_SYNTAX, "since",
                                    "invalid value \"%s\"; expected Unix seconds, or an RFC 3339 "
                                    "time with Z or an offset, such as 2026-12-24T18:00:00Z",
                                    text);
    }
    json_object_set_new(call->query, "since", json_real((double)unix_ms / 1000));
    return true;
}

static size_t count_characters(const char *text)
{
    size_t count = 0;

    for (; *text != 0; text++) {
        count += ((unsigned char)*text & 0xc0) != 0x80;
    }
    return count;
}

static bool check_flag(struct yk_call *call, const char *member)
{
    const char *text = yk_text_of(call->body, member);

    return text == NULL || yk_text_is(text, "true") || yk_text_is(text, "false") ||
           yk_call_refuse_field(call, YK_ERROR_SYNTAX, member,
                                "invalid value \"%s\"; expected true or false", text);
}

static bool read_problems(struct yk_call *call)
{
    const char *text = yk_text_of(call->body, "problems");

    if (text != NULL) {
        json_object_set(call->query, "problems", json_boolean(yk_text_is(text, "true")));
    }
    return check_flag(call, "problems");
}

static bool read_search(struct yk_call *call)
{
    const char *text = yk_text_of(call->body, "q"), *failed = yk_text_of(call->body, "failed");
    json_t *filter;

    if (!check_flag(call, "failed")) {
        return false;
    }
    text = text != NULL ? text : "";
    if (text[0] == 0 && !yk_text_is(failed, "true")) {
        return true;
    }
    filter = count_characters(text) <= YK_SEARCH_CHARACTERS_MAX
                 ? yk_log_filter_new(&call->rights, text, yk_text_is(failed, "true"))
                 : NULL;
    return json_object_set_new(call->query, "filter", filter) == 0 ||
           yk_call_refuse(call, YK_ERROR_SYNTAX,
                          "the search is too long; use at most %d words and %d characters",
                          YK_SEARCH_TERMS_MAX, YK_SEARCH_CHARACTERS_MAX);
}

static json_t *visible_sources(const struct yk_rights *rights)
{
    json_t *ids = json_array();

    for (struct yk_device **at = yk_devices_in_order(rights->control); *at != NULL; at++) {
        if ((*at)->role == YK_ROLE_PRODUCER && yk_sees_device(rights, *at)) {
            json_array_append_new(ids, json_string(yk_device_id(*at)));
        }
    }
    return ids;
}

/* Only problems and channel changes are indexed by source. */
static bool choose_source(struct yk_call *call, const char *word)
{
    const struct yk_device *source;

    if (yk_text_of(call->body, "screen") != NULL) {
        return yk_call_refuse(call, YK_ERROR_SYNTAX, "screen and source: give only one of them");
    }
    if (!yk_call_check_word(call, word) ||
        (source = yk_call_device(call, word, YK_ROLE_PRODUCER)) == NULL) {
        return false;
    }
    json_object_set_new(call->query, "sources", json_pack("[s]", yk_device_id(source)));
    json_object_set(call->query, "problems", json_true()); /* unless the call says otherwise */
    return true;
}

/* An account with rooms gets the rows of its devices only. */
static bool choose_screens(struct yk_call *call)
{
    const char *word = yk_text_of(call->body, "screen");
    json_t *problem = NULL, *ids;

    if (yk_text_of(call->body, "source") != NULL) {
        return choose_source(call, yk_text_of(call->body, "source"));
    }
    if (word == NULL && call->rights.rooms == NULL) {
        return true;
    }
    if (word == NULL) {
        json_object_set_new(call->query, "sources", visible_sources(&call->rights));
    }
    if (word != NULL && !yk_call_check_word(call, word)) {
        return false;
    }
    if (word != NULL && yk_names_one(&call->rights, word) &&
        yk_name_wall(&call->rights, word) == NULL &&
        yk_call_device(call, word, YK_ROLE_CONSUMER) == NULL) {
        return false;
    }
    ids = yk_name_screens(&call->rights, word != NULL ? word : "*", YK_KIND_NONE, &problem);
    json_object_set_new(call->query, "screens", ids != NULL ? ids : json_array());
    json_decref(problem);
    return true;
}

void yk_get_log(struct yk_call *call)
{
    const char *account = yk_text_of(call->body, "account");

    call->query = json_pack("{s:i, s:s*}", "limit", ROWS_DEFAULT, "account",
                            account != NULL ? yk_name_account(call->control, account) : NULL);
    if (read_number(call, "limit", 1, YK_LIST_MAX) && read_since(call) &&
        read_number(call, "before", 0, NUMBER_MAX) && read_number(call, "after", 0, NUMBER_MAX) &&
        choose_screens(call) && read_problems(call) && read_search(call)) {
        call->then = answer_log;
    }
}
