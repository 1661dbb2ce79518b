#include "control/core/calls/rehearsal.h"

bool yk_rehearsal_names(const struct yk_rehearsal *rehearsal, const char *table, const char *name)
{
    return yk_flag_of(json_object_get(rehearsal->edited, table), name);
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
