#include "control/core/model/edit_summary.h"

#include <string.h>

#include "base/box_id.h"
#include "base/refusal.h"
#include "control/core/model/record_types.h"
#include "control/core/model/values.h"

/* Record types and API members that the pages call something else. */
static const char *term_for(const char *word)
{
    static const struct {
        const char *word, *term;
    } terms[] = {
        {"salvo", "preset"},
        {"lines", "screens and sources"},
        {"record", "current routing recorded"},
        {"channels", "TV channels"},
        {"record_channels", "TV channels"},
        {"ask", "confirmation"},
        {"by_room", "rooms can run their part"},
        {"place", "order"},
        {"time_zone", "time zone"},
        {"wait_for_screen", "alerts for unused sources"},
        {"token", "sign-in link"},
        {"follows", "followed screen"},
        {"belongs", "link"},
        {"everywhere", "rooms"},
        {"replaces", "replaces another device"},
    };

    for (size_t i = 0; i < sizeof terms / sizeof *terms; i++) {
        if (yk_text_is(word, terms[i].word)) {
            return terms[i].term;
        }
    }
    return word;
}

const char *yk_record_noun(const char *table)
{
    const char *name = yk_record_type_of(table)->name;

    return name != NULL ? term_for(name) : "device";
}

/* Splits a stored "TYPE NAME: MEMBER, MEMBER" in place. Only the name can contain a colon. */
static bool split(char *text, char **name, char **members)
{
    char *space = strchr(text, ' '), *colon = NULL;

    for (char *at = space; at != NULL && (at = strstr(at, ": ")) != NULL; at++) {
        colon = at;
    }
    if (colon == NULL) {
        return false;
    }
    *space = *colon = 0;
    *name = space + 1;
    *members = colon + 2;
    return true;
}

/* Only the rows of a rename and of a new time zone have the member's values. */
static void add_values(char out[YK_REFUSAL_MAX], const char *member, const json_t *row)
{
    const json_t *values = yk_text_is(member, "name")        ? json_object_get(row, "renamed")
                           : yk_text_is(member, "time_zone") ? json_object_get(row, "time_zone")
                                                             : NULL;
    const char *from = yk_text_of(values, "from"), *to = yk_text_of(values, "to");

    if (from != NULL && !yk_text_is(from, to)) {
        yk_append(out, YK_REFUSAL_MAX, " ", "(from %s to %s)", from,
                  to != NULL ? to : "the default");
    }
}

static void list_terms(char out[YK_REFUSAL_MAX], char *members, const json_t *row)
{
    while (*members != 0) {
        char *end = members + strcspn(members, ","), *next = end + strspn(end, ", ");

        *end = 0;
        yk_append(out, YK_REFUSAL_MAX, ", ", "%s", term_for(members));
        add_values(out, members, row);
        members = next;
    }
}

json_t *yk_edit_summary(const struct yk_control *control, const json_t *row)
{
    const char *text = yk_text_of(row, "text"), *action = yk_text_of(row, "action");
    char type[2 * YK_REFUSAL_MAX] = "", changes[YK_REFUSAL_MAX] = "", *name, *members;
    const struct yk_device *device;

    if (text == NULL || !yk_text_is(yk_text_of(row, "what"), "edit") ||
        yk_text_of(row, "summary") != NULL) {
        return NULL;
    }
    yk_append(type, sizeof type, "", "%s", text);
    if (!split(type, &name, &members)) {
        return json_string(text);
    }
    if (action == NULL) { /* release 0.1.0 did not store it */
        action = yk_text_is(members, "removed") ? "deleted" : "saved";
    }
    if (!yk_text_is(action, "created") && !yk_text_is(action, "deleted")) {
        list_terms(changes, members, row);
    }
    device = control != NULL && yk_text_is(type, "device") ? yk_device_find(control, name) : NULL;

    const char *logged = yk_text_of(json_object_get(row, "device"), "name");

    if (logged == NULL) {
        logged = control != NULL && yk_text_is(type, "device") && yk_is_generated_id(name)
                     ? "(removed)"
                     : name;
    }
    return json_sprintf(
        "%s %s %s%s%s", action, device != NULL ? yk_role_word(device->role) : term_for(type),
        device != NULL ? yk_device_name(device) : logged, changes[0] != 0 ? ": " : "", changes);
}
