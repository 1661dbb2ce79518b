/* cec_bus.h - one request to the TV on a CEC bus. It blocks, and runs in a worker's thread. */
#pragma once

#include "display/worker.h"

struct yk_cec_bus {
    struct yk_display_worker *worker;
    const char *device;
    uint16_t configured_address; /* YK_CEC_NO_ADDRESS: none */
    bool is_standby_ignored;     /* Standby was sent, and each read since then said "on" */
};

/* Opens the device without blocking. Returns -1 and a fault in `result` on failure. */
int yk_cec_open(const char *device, struct yk_display_result *result);
/* Performs the worker's request and fills its result. */
void yk_cec_perform(struct yk_cec_bus *bus);
