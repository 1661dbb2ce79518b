#include "control/core/model/laptops.h"

#include <assert.h>
#include <stdlib.h>

struct yk_laptop *yk_laptop_find(const struct yk_control *control, const struct yk_id *source)
{
    struct yk_laptop *laptop = control->laptops;

    while (laptop != NULL && !yk_id_equal(&laptop->source, source)) {
        laptop = laptop->next;
    }
    return laptop;
}

bool yk_is_laptop(const struct yk_control *control, const struct yk_device *source)
{
    const struct yk_peer *peer = yk_peers_find(&control->observer.site.peers, &source->entry.id);

    return yk_laptop_find(control, &source->entry.id) != NULL ||
           (peer != NULL && yk_faults_has(peer->faults, YK_FAULT_NO_PRESENTER));
}

void yk_laptop_add(struct yk_control *control, const struct yk_id *source)
{
    struct yk_laptop *laptop = yk_allocate(sizeof *laptop);

    assert(yk_laptop_find(control, source) == NULL);
    *laptop = (struct yk_laptop){.next = control->laptops, .source = *source};
    control->laptops = laptop;
}

void yk_laptop_remove(struct yk_control *control, struct yk_laptop *laptop)
{
    struct yk_laptop **at = &control->laptops;

    assert(laptop->running == NULL);
    yk_record_show(control, "devices", laptop->source.text);
    while (*at != laptop) {
        at = &(*at)->next;
    }
    *at = laptop->next;
    free(laptop);
}

void yk_laptops_free(struct yk_control *control)
{
    while (control->laptops != NULL) {
        struct yk_laptop *laptop = control->laptops;

        control->laptops = laptop->next;
        free(laptop);
    }
}
