#include "control/core/calls/rehearsal.h"

void yk_rehearsal_add(struct yk_rehearsal *rehearsal, const char *type, const char *name,
                      struct yk_loss loss)
{
    if (name == NULL) {
        rehearsal->hidden++;
        return;
    }
    json_array_append_new(rehearsal->dependents,
                          json_pack("{s:s, s:s, s:i, s:i, s:i}", "type", type, "name", name, "lost",
                                    (int)loss.lost, "total", (int)loss.total, "partly",
                                    (int)loss.partly));
}
