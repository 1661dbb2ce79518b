/* configured_facts.h - all that owners have configured in the site of control_rig.h, and what an
 * edit has lost of it.
 *
 * A fact is a list of words: table, key, the members down to one value, and that value. Facts come
 * from every table that only edits change, so a new table or member counts without a change here. */
#pragma once

#include "control/core/model/record_types.h"
#include "control_trace.h"

#define FACT_SIZE 512

/* The request. Its body is written with ' for ". */
struct facts_edit {
    const char *path, *body;
    const char *gone, *successor; /* devices */
};

static inline const char *fact_word(const json_t *fact, size_t index)
{
    return json_string_value(json_array_get(fact, index));
}

static inline const char *fact_value(const json_t *fact)
{
    return fact_word(fact, json_array_size(fact) - 1);
}

static inline const char *fact_text(char out[FACT_SIZE], const json_t *fact)
{
    out[0] = 0;
    for (size_t i = 0; i < json_array_size(fact); i++) {
        yk_append(out, FACT_SIZE, "|", "%s", fact_word(fact, i));
    }
    return out;
}

/* ---- reading */

static inline bool facts_ignore(const char *table, const char *member)
{
    /* The server's own notes, and the flags behind a source's `everywhere`. */
    static const char *const internal[] = {"name_stamp", "from_ms", "lost_screens", "was_in_room",
                                           "for_computer"};

    for (size_t i = 0; i < sizeof internal / sizeof *internal; i++) {
        if (yk_text_is(member, internal[i])) {
            return true;
        }
    }
    return (yk_text_is(table, "settings") && yk_text_is(member, "everywhere")) ||
           /* Dry runs show what presets and walls lose. */
           (yk_text_is(table, "salvos") && yk_text_is(member, "lines")) ||
           (yk_text_is(table, "walls") && yk_text_is(member, "screens"));
}

/* Takes over `words`. The lists of rooms and accounts have no order. */
static inline void facts_add(json_t *facts, json_t *words, json_t *value)
{
    const char *table = fact_word(words, 0), *member = NULL;
    bool has_order = !yk_text_is(table, "rooms") && !yk_text_is(table, "accounts");
    json_t *inner = NULL;
    size_t i = 0;

    /* The server holds a channel for as long as a skipped or delayed screen shows it. */
    bool is_derived =
        yk_text_is(table, "schedule_deferrals") && json_is_null(json_object_get(value, "own"));

    json_object_foreach (value, member, inner) {
        bool is_derived_name = json_equal(inner, json_object_get(value, "derived_name"));

        if (!is_derived && !is_derived_name && !facts_ignore(table, member)) {
            json_t *longer = json_copy(words);

            json_array_append_new(longer, json_string(member));
            facts_add(facts, longer, inner);
        }
    }
    json_array_foreach (value, i, inner) {
        json_t *longer = json_copy(words);

        if (has_order) {
            json_array_append_new(longer, json_sprintf("%zu", i));
        }
        facts_add(facts, longer, inner);
    }
    if (json_is_string(value) || json_is_number(value) || json_is_true(value)) {
        char *number = json_dumps(value, JSON_ENCODE_ANY), text[FACT_SIZE];

        json_array_append_new(
            words, json_string(json_is_string(value) ? json_string_value(value) : number));
        json_object_set(facts, fact_text(text, words), words);
        free(number);
    }
    json_decref(words);
}

/* A desk's list is in its export, unless its box has yet to be told a newer one. */
static inline void facts_add_record(json_t *facts, const char *table, const char *key,
                                    json_t *record)
{
    json_t *unsent = json_object_get(record, "computers");

    facts_add(facts, json_pack("[s, s]", table, key),
              !yk_text_is(table, "box_nodes") ? record
              : unsent != NULL ? unsent
                               : json_object_get(json_object_get(record, "export"), "computers"));
}

/* Nodes hold their own settings. A default value is no fact. */
static inline void facts_add_device(json_t *facts, const json_t *view)
{
    const char *id = yk_text_of(view, "id");
    json_t *values = json_object();
    struct yk_settings settings = {0};

    YK_EACH_SETTING (key, yk_settings_from_value(&settings, json_object_get(view, "settings"))) {
        if (yk_setting_type(key) == YK_TEXT_SETTING ||
            yk_setting_number(&settings, key) != yk_setting_number(&(struct yk_settings){0}, key)) {
            json_object_set_new(values, yk_setting_name(key), yk_setting_value(&settings, key));
        }
    }
    json_object_set(values, "everywhere", json_object_get(view, "everywhere"));
    facts_add(facts, json_pack("[s, s]", "devices", id), values);
    json_decref(values);
}

/* Returns the new object {facts: {TEXT: fact}, names: {ID or serial: name}}. `state` is root's. */
static inline json_t *facts_read(const json_t *state)
{
    json_t *facts = json_object(), *names = json_object(), *records = NULL, *record = NULL;
    const char *table = NULL, *key = NULL;
    char serial[24];
    size_t i = 0;

    json_object_foreach (json_object_get(bar.disk, "records"), table, records) {
        json_object_foreach (yk_record_type_of(table)->is_routine ? NULL : records, key, record) {
            facts_add_record(facts, table, key, record);
            if (yk_text_is(table, "schedules")) {
                snprintf(serial, sizeof serial, "%016lld", yk_integer_of(record, "serial"));
                json_object_set_new(names, serial, json_string(key));
            }
        }
    }
    for (int role = 0; role < 2; role++) {
        json_array_foreach (json_object_get(state, role == 0 ? "screens" : "sources"), i, record) {
            facts_add_device(facts, record);
            json_object_set(names, yk_text_of(record, "id"), json_object_get(record, "name"));
        }
    }
    return json_pack("{s:o, s:o}", "facts", facts, "names", names);
}

/* ---- comparing */

static inline const char *facts_target(const struct facts_edit *edit)
{
    return strrchr(edit->path, '/') + 1;
}

static inline bool facts_edits_table(const struct facts_edit *edit, const char *table)
{
    return strncmp(edit->path + 1, table, strlen(table)) == 0;
}

static inline bool facts_body_has(const struct facts_edit *edit, const char *word)
{
    char quoted[FACT_SIZE];

    snprintf(quoted, sizeof quoted, "'%s'", word);
    return strstr(edit->body, quoted) != NULL;
}

/* True if the fact holds after the edit, perhaps for a replacement or under a new name. */
static inline bool fact_is_kept(json_t *fact, const json_t *after, const struct facts_edit *edit)
{
    const char *renaming = strstr(edit->body, "'name':'"),
               *old = edit->gone != NULL ? edit->gone : facts_target(edit);
    char name[FACT_SIZE] = "", text[FACT_SIZE];

    if (edit->successor != NULL) {
        snprintf(name, sizeof name, "%s", edit->successor);
    } else if (renaming != NULL) {
        sscanf(renaming, "'name':'%64[^']", name);
    }

    /* A fallback that still names the old source is lost. */
    bool names_gone =
        yk_text_is(fact_word(fact, 0), "devices") && yk_text_is(fact_value(fact), edit->gone);

    /* A preset, its schedule and the members that name them can have the same word. */
    for (size_t i = names_gone ? json_array_size(fact) - 1 : 0; i < json_array_size(fact); i++) {
        json_t *changed = json_copy(fact);

        if (yk_text_is(fact_word(fact, i), old)) {
            json_array_set_new(changed, i, json_string(name));
        }
        fact_text(text, changed);
        json_decref(changed);
        if (json_object_get(json_object_get(after, "facts"), text) != NULL) {
            return true;
        }
    }
    return false;
}

/* True if the request itself asks for this loss: it is about what the request names. */
static inline bool fact_is_own(const json_t *fact, const json_t *before,
                               const struct facts_edit *edit)
{
    const char *table = fact_word(fact, 0), *key = fact_word(fact, 1), *member = fact_word(fact, 2);
    const char *target = facts_target(edit), *removed = edit->successor == NULL ? edit->gone : NULL;
    const struct yk_record_type *type = yk_record_type_of(table);
    char text[FACT_SIZE];

    if (yk_text_is(member, "exception_dates")) {
        return yk_text_is(fact_word(fact, 3), target);
    }
    if (yk_text_is(table, "schedule_deferrals")) { /* a replacement gives up its own place */
        return yk_text_is(fact_word(fact, 3), edit->successor);
    }
    if (yk_text_is(table, "schedules") &&
        facts_edits_table(edit, "exceptions")) { /* its extra runs */
        snprintf(text, sizeof text, "schedules|%s|date|%s", key, target);
        return json_object_get(json_object_get(before, "facts"), text) != NULL;
    }
    if (yk_text_is(table, "rooms") &&
        (yk_text_is(fact_value(fact), target) || facts_body_has(edit, fact_value(fact)))) {
        return true; /* a device that the request moves */
    }
    if (yk_text_is(member, "everywhere") && facts_edits_table(edit, "rooms")) {
        return facts_body_has(edit, key);
    }
    if (yk_text_is(member, "channels") && yk_text_is(fact_word(fact, 3), edit->successor)) {
        return true;
    }
    if (type->is_device || type->is_part_of_device) {
        return yk_text_is(key, target) || yk_text_is(key, removed) ||
               (yk_text_is(table, "hosts") && yk_text_is(key, edit->gone));
    }
    return yk_text_is(key, target) && facts_edits_table(edit, table);
}

/* Writes "TYPE NAME" as POST /impact would name the fact's loss; a setting is its own type. A fact
 * that it has no type for stays as it is. */
static inline const char *fact_loss(char out[FACT_SIZE], const json_t *fact, const json_t *names)
{
    const char *table = fact_word(fact, 0), *key = fact_word(fact, 1), *member = fact_word(fact, 2);

    if (yk_text_is(member, "exception_dates")) {
        snprintf(out, FACT_SIZE, "date %s", fact_word(fact, 3));
    } else if (yk_text_is(table, "schedule_deferrals")) {
        snprintf(out, FACT_SIZE, "deferral %s", yk_text_of(names, key));
    } else if (yk_text_is(table, "accounts") && yk_text_is(member, "rooms")) {
        snprintf(out, FACT_SIZE, "account %s", key);
    } else if (yk_text_is(table, "box_nodes")) {
        snprintf(out, FACT_SIZE, "%.*s", (int)(strlen(key) - strlen("-input")), key);

        const char *desk = yk_text_of(names, out);

        snprintf(out, FACT_SIZE, "desk %s", desk != NULL ? desk : yk_text_of(names, key));
    } else if (yk_text_is(table, "devices") || yk_text_is(table, "settings")) {
        bool is_link = yk_text_is(member, "follows") || yk_text_is(member, "belongs");

        snprintf(out, FACT_SIZE, "%s %s", is_link ? "link" : member, yk_text_of(names, key));
    } else {
        fact_text(out, fact);
    }
    return out;
}

/* Returns the new object {LOSS: true}, for the facts that the edit has removed or reset besides its own. */
static inline json_t *facts_lost(const json_t *before, const json_t *after,
                                 const struct facts_edit *edit)
{
    json_t *lost = json_object(), *fact = NULL;
    const char *key = NULL;
    char text[FACT_SIZE];

    json_object_foreach (json_object_get(before, "facts"), key, fact) {
        /* A skip is part of its schedule, whose own loss is a fact too. */
        bool is_of_deleted =
            yk_text_is(fact_word(fact, 0), "schedule_deferrals") &&
            yk_text_of(json_object_get(after, "names"), fact_word(fact, 1)) == NULL;

        if (!is_of_deleted && !fact_is_kept(fact, after, edit) &&
            !fact_is_own(fact, before, edit)) {
            json_object_set(lost, fact_loss(text, fact, json_object_get(before, "names")),
                            json_true());
        }
    }
    return lost;
}
