#include "control/core/boxes/management.h"

#include "control/core/boxes/adoption.h"
#include "control/core/boxes/box_errands.h"
#include "control/core/boxes/box_export.h"
#include "control/core/boxes/box_lock.h"
#include "control/core/boxes/box_queue.h"
#include "control/core/boxes/box_replacement.h"
#include "control/core/boxes/box_zone.h"
#include "control/core/boxes/key_rotation.h"
#include "control/core/boxes/sealed_copies.h"
#include "control/core/boxes/site_clock.h"

/* In the order in which a box gets them. A box must not have a new key while its sealed copy lacks
 * the new secret. */
static const struct yk_box_errand *const errands[] = {
    &yk_keep_errand,     &yk_lock_errand,        &yk_time_errand, &yk_export_errand,
    &yk_playlist_errand, &yk_replacement_errand, &yk_zone_errand, NULL,
};

void yk_box_management_init(struct yk_control *control)
{
    control->adoption = yk_adoption_new();
    control->site_clock = yk_site_clock_new();
}

void yk_box_management_fini(struct yk_control *control)
{
    yk_adoption_free(control->adoption);
    yk_box_queue_free(control);
    yk_box_errands_free(control);
    yk_site_clock_free(control->site_clock);
    yk_key_rotation_free(control);
}

void yk_box_management_advance(struct yk_control *control)
{
    yk_adoption_advance(control);
    yk_key_rotation_advance(control);
    yk_site_clock_advance(control);
    yk_box_errands_advance(control, errands);
    yk_box_queue_expire(control);
    yk_sealed_copies_advance(control);
}

void yk_box_management_job_ended(struct yk_control *control, const struct yk_box_results *results)
{
    if (results->number == 0) {
        yk_adoption_job_ended(control, results);
    } else if (yk_box_job_is_errand(control, results->number)) {
        yk_box_errands_job_ended(control, results);
    } else if (!yk_key_rotation_job_ended(control, results)) {
        yk_box_queue_job_ended(control, results);
    }
}

void yk_box_management_zone_changed(struct yk_control *control)
{
    yk_box_errand_want(control, &yk_zone_errand, NULL);
}
