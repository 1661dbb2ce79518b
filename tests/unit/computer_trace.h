/* computer_trace.h - lets the control core of control_rig.h compute answers in the server's real
 * child process. */
#pragma once

#include "base/clock.h"
#include "control/computer.h"
#include "control_trace.h"

static unsigned trace_children; /* so far */

static inline void trace_keep_computed(void *result, json_t *computed)
{
    *(json_t **)result = json_incref(computed);
}

/* Returns when the child has ended. */
static inline json_t *trace_compute_within(yk_time limit)
{
    json_t *result = nullptr;
    struct yk_computer computer = {.owner = &result, .done = trace_keep_computed};
    uv_loop_t loop;

    ck_assert_int_eq(uv_loop_init(&loop), 0);
    yk_computer_begin(&computer, &loop, bar.control, yk_now() + limit);
    uv_run(&loop, UV_RUN_DEFAULT);
    ck_assert_int_eq(uv_loop_close(&loop), 0);
    trace_children++;
    return result;
}

static inline json_t *trace_compute(void)
{
    json_t *result = trace_compute_within(YK_HOUR);

    ck_assert_ptr_nonnull(result);
    return result;
}

/* From the next start of control, a site with any room, preset or schedule counts as large. */
static inline void trace_use_child(void)
{
    bar.large_site = 1;
    bar.compute = trace_compute;
}
