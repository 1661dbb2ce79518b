/* laptops.h - the Laptop sources whose encoders are connected. */
#pragma once

#include "control/core/model/devices.h"

struct yk_laptop {
    struct yk_laptop *next;
    struct yk_id source;
    struct yk_presenting *running; /* NULL: none */
    struct yk_talk talk;           /* of `running`, for the switches to it */
};

/* NULL: its encoder is not connected. */
struct yk_laptop *yk_laptop_find(const struct yk_control *control, const struct yk_id *source);
/* Also true for one that only announces itself. */
bool yk_is_laptop(const struct yk_control *control, const struct yk_device *source);

void yk_laptop_add(struct yk_control *control, const struct yk_id *source);
/* Its presentation must have ended. */
void yk_laptop_remove(struct yk_control *control, struct yk_laptop *laptop);
void yk_laptops_free(struct yk_control *control);
