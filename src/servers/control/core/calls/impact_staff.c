#include "control/core/calls/impact_staff.h"

#include "control/core/access/visibility.h"
#include "control/core/calls/impact_work.h"

/* Adds what the caller may know of this account to an item's `only_for`. */
static void describe(json_t *only_for, const struct yk_rights *caller,
                     const struct yk_rights *staff)
{
    json_t *rooms = json_object_get(only_for, "rooms"), *room = NULL;
    bool shares_room = false;
    size_t i = 0;

    if (yk_is_site_admin(caller)) {
        json_array_append_new(json_object_get(only_for, "accounts"), json_string(staff->account));
    }
    json_array_foreach (staff->rooms, i, room) {
        if (yk_has_room(caller, json_string_value(room))) {
            shares_room = true;
            if (!yk_list_has(rooms, json_string_value(room))) {
                json_array_append(rooms, room);
            }
        }
    }
    if (!shares_room) {
        json_object_set(only_for, "other_rooms", json_true());
    }
}

void yk_impact_compare_staff(struct yk_rehearsal *rehearsal, const struct yk_impact_scope *scope,
                             const char *table, const char *name)
{
    struct yk_control *control = rehearsal->rights->control;
    json_t *only_for = json_pack("{s:[], s:[], s:b}", "accounts", "rooms", "other_rooms", false);
    json_t *record = NULL;
    struct yk_loss largest = {0};
    const char *account = NULL, *key = yk_rehearsal_key(rehearsal, table, name);

    json_object_foreach (yk_records(control, "accounts"), account, record) {
        struct yk_rights before = yk_rights_of(control, account);

        if (before.rooms == NULL || before.rank < YK_RANK_STAFF ||
            yk_rehearsal_names(rehearsal, "accounts", account) ||
            (scope != NULL && !yk_impact_scope_has_room(scope, before.rooms))) {
            continue;
        }

        struct yk_rights after = yk_rights_of(&rehearsal->after, account);

        if (yk_rehearsal_names(rehearsal, table, name) &&
            yk_view_type(&after, table, key) != NULL) {
            continue;
        }

        struct yk_loss loss = yk_impact_compare(rehearsal, yk_impact_work_of(before, table, name),
                                                yk_impact_work_of(after, table, key), &after);

        if (loss.is_any) {
            describe(only_for, rehearsal->rights, &before);
            if (loss.lost >= largest.lost) {
                largest = loss;
            }
        }
    }
    json_object_set_new(yk_impact_list(rehearsal, table, name, largest), "only_for", only_for);
}
