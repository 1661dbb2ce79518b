/* mismatch.h - explains why the device at a node's address gets no commands. */
#pragma once

#include "core/wire/report.h"
#include "drivers/identity.h"
#include "drivers/jap/answer.h"

struct yk_identity yk_jap_identity_of(const struct yk_jap_device *device);

/* Writes cause and remedy, to follow the address in a sentence, and returns `out`. `role` is the
 * node's. The result must be one that allows no commands. */
const char *yk_jap_explain_mismatch(char out[YK_REPORT_DETAIL_MAX], enum yk_role role,
                                    const struct yk_jap_device *device,
                                    const struct yk_identity_result *result);
