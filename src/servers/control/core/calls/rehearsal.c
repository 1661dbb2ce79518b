#include "control/core/calls/rehearsal.h"

bool yk_rehearsal_names(const struct yk_rehearsal *rehearsal, const char *table, const char *name)
{
    return yk_text_of(json_object_get(rehearsal->edited, table), name) != NULL;
}

const char *yk_rehearsal_key(const struct yk_rehearsal *rehearsal, const char *table,
                             const char *name)
{
    const char *key = yk_text_of(json_object_get(rehearsal->edited, table), name);

    return key != NULL ? key : name;
}

json_t *yk_rehearsal_add(struct yk_rehearsal *rehearsal, const char *type, const char *name,
                         struct yk_loss loss)
{
    if (name == NULL) {
        rehearsal->hidden++;
        return NULL;
    }

    json_t *item = json_pack("{s:s, s:s, s:i, s:i, s:i, s:s*}", "type", type, "name", name, "lost",
                             (int)loss.lost, "total", (int)loss.total, "partly", (int)loss.partly,
                             "pattern", loss.pattern);

    json_array_append_new(rehearsal->dependents, item);
    return item;
}

json_t *yk_rehearsal_add_one(struct yk_rehearsal *rehearsal, const char *type, const char *name)
{
    return yk_rehearsal_add(rehearsal, type, name, (struct yk_loss){.lost = 1, .total = 1});
}
