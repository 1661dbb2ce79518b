#include "control/core/model/logins.h"

#include "control/core/model/heirs.h"

#define RECORD "nodes"

void yk_logins_keep(struct yk_control *control, const char *box, json_t *logins)
{
    const char *id = nullptr;
    json_t *login = nullptr;

    json_object_foreach (logins, id, login) {
        if (yk_text_is(yk_text_of(yk_record(control, YK_BOX_NODES, id), "box"), box) &&
            !json_equal(login, json_object_get(yk_record(control, YK_LOGINS, RECORD), id))) {
            json_t *all = yk_object_in(yk_records(control, YK_LOGINS), RECORD);

            json_object_set(all, id, login);
            yk_record_save(control, YK_LOGINS, RECORD);
        }
    }
}

json_t *yk_logins_of(const struct yk_control *control, const char *node, const json_t *export)
{
    const json_t *login = json_object_get(yk_record(control, YK_LOGINS, RECORD), node);

    return json_equal(json_object_get(login, "revision"), json_object_get(export, "revision"))
               ? json_object_get(login, "fields")
               : nullptr;
}

void yk_logins_prune(struct yk_control *control)
{
    json_t *all = yk_record(control, YK_LOGINS, RECORD), *login = nullptr;
    const char *id = nullptr;
    void *next = nullptr;

    json_object_foreach_safe (all, next, id, login) {
        const json_t *export = json_object_get(yk_record(control, YK_BOX_NODES, id), "export");
        struct yk_heir heir;

        if (yk_heir_read(&heir, control, id) && heir.state != YK_HEIR_RESTORED &&
            heir.export != nullptr) {
            export = heir.export;
        }
        if (yk_logins_of(control, id, export) == nullptr) {
            json_object_del(all, id);
            yk_record_save(control, YK_LOGINS, RECORD);
        }
    }
}
