#include "control/core/boxes/box_zone.h"

#include "base/zone_json.h"

static bool prepare(struct yk_control *control, struct yk_box_job *job)
{
    job->request.verb = YK_BOX_ZONE;
    job->request.arguments = json_object();
    yk_zone_write(job->request.arguments, control->zone);
    return control->zone->count > 0;
}

const struct yk_box_errand yk_zone_errand = {.prepare = prepare};
