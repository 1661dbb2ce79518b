/* site.h - the site of tests/unit/control_rig.h, prepared for the fuzz targets of control. */
#pragma once

#include "unit/control_rig.h"

/* Starts a site with the room Bar (the three TVs), the preset Evening, screens and sources numbered
 * from 1, and the accounts anna (operator of Bar), sam (staff), vic (viewer) and ada (admin). */
void fuzz_site_open(void);
/* Returns a copy of the stored records, without those that control saves by itself after a delay. */
json_t *fuzz_site_records(void);
