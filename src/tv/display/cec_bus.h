/* cec_bus.h - one request to the TV on a CEC bus. It blocks, and runs in a worker's thread. */
#pragma once

#include "display/worker.h"

/* What a TV has ignored since it was last in standby, or was last switched on. */
enum yk_cec_standby { YK_CEC_STANDBY_UNSENT, YK_CEC_STANDBY_SENT, YK_CEC_STANDBY_SENT_AS_SOURCE };

struct yk_cec_bus {
    struct yk_display_worker *worker;
    const char *device;
    uint16_t configured_address; /* YK_CEC_NO_ADDRESS: none */
    enum yk_cec_standby standby;
    bool is_displaced, is_on_tv; /* the follower's, from the start of the request */
};

/* Opens the device without blocking. Returns -1 and a fault in `result` on failure. */
int yk_cec_open(const char *device, struct yk_display_result *result);
/* Performs the worker's request and fills its result. */
void yk_cec_perform(struct yk_cec_bus *bus);
