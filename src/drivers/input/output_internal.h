/* output_internal.h - what output.c shares with its two backends, uinput.c and gadget.c. */
#pragma once

#include <stdio.h>

#include "drivers/input/clock.h"
#include "drivers/input/gadget_config.h"
#include "drivers/input/output.h"

struct yk_uinput {
    struct yk_input_state last;
    uint64_t burst_began; /* uv_now */
    unsigned burst;       /* changes of keys and buttons since then */
};

struct yk_gadget_endpoint {
    struct yk_gadget_report last; /* without motion */
    bool is_polled;               /* the computer has fetched the probes, and so gets input */
    bool is_pending;              /* the kernel holds a report that the computer has not fetched */
    uint64_t written_at;          /* uv_now */
    unsigned pending_ticks;
    unsigned probes_left;
    unsigned until_flushed; /* reports to write until the controller cannot hold a press */
};

struct yk_gadget {
    struct yk_gadget_config config;
    enum yk_gadget_bus bus;
    struct yk_gadget_endpoint endpoints[YK_OUTPUT_DEVICES];
};

struct yk_input_output {
    const struct yk_input_output_backend *backend;
    struct yk_input_output_settings settings;
    char node_id[YK_ID_MAX + 1];
    struct yk_input_output_status status, published;
    void (*changed)(void *owner), (*closed)(void *owner);
    void *owner;
    bool has_devices;
    int fds[YK_OUTPUT_DEVICES]; /* -1: not open */
    uv_poll_t polls[YK_OUTPUT_DEVICES];
    uv_poll_cb on_ready;
    uv_timer_t timer;
    uv_timer_cb on_timer;
    unsigned handles; /* not closed yet */
    union {
        struct yk_uinput uinput;
        struct yk_gadget gadget;
    };
    struct yk_input_queue queue;
};

struct yk_input_output_backend {
    enum yk_fault fault; /* when there are no devices */
    bool (*survey)(const struct yk_input_output_settings *settings, struct yk_refusal *why);
    /* Opens `fds`. output.c closes them and calls `destroy`, also after a failure. */
    bool (*create)(struct yk_input_output *output, struct yk_refusal *why);
    void (*destroy)(struct yk_input_output *output); /* may be NULL */
    /* True when the state is done with. Otherwise it is offered again after `ready` or `tick`, with
     * the motion that was left in it. */
    bool (*present)(struct yk_input_output *output, struct yk_input_state *state);
    void (*ready)(struct yk_input_output *output, enum yk_output_device device, int events);
    /* False: the devices have to be created again. May be NULL. */
    bool (*tick)(struct yk_input_output *output);
};

extern const struct yk_input_output_backend yk_input_output_uinput, yk_input_output_gadget;

/* Sets the libuv events for `ready`. At first, that is UV_READABLE. */
static inline void yk_input_output_watch(struct yk_input_output *output,
                                         enum yk_output_device device, int events)
{
    uv_poll_start(&output->polls[device], events, output->on_ready);
}

static inline void yk_input_output_tick_in(struct yk_input_output *output, unsigned ms)
{
    uv_timer_start(&output->timer, output->on_timer, ms, 0);
}

static inline void yk_input_output_note_loss(struct yk_input_output *output, const char *text)
{
    output->status.loss = (struct yk_input_loss){yk_input_now(), text};
}

static inline void yk_input_output_set_fault(struct yk_input_output_status *status,
                                             enum yk_fault fault, const char *detail)
{
    status->fault = fault;
    snprintf(status->detail, sizeof status->detail, "%.*s", (int)sizeof status->detail - 1, detail);
}
