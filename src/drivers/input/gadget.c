/* gadget.c - a USB keyboard and mouse for the computer that this host is plugged into.
 *
 * f_hid keeps a written report until the computer fetches it, however late, and only a disconnect
 * withdraws it. So an endpoint gets input only after the computer has fetched some empty reports,
 * the probes. Those also release any key that was down when the computer stopped polling. */
#include <assert.h>
#include <poll.h>
#include <string.h>
#include <unistd.h>

#include "drivers/input/output_internal.h"

#define TICK_MS 250
#define STALL_TICKS 8
#define MOUSE_WAIT_MS 150 /* of keys, for the computer to fetch a mouse report */
#define KERNEL_REPORTS 2  /* f_hid holds one, and a controller's FIFO may hold another */

static const struct yk_gadget_report empty;
static const char *const unread[YK_OUTPUT_DEVICES] = {
    "keys were discarded: the computer did not read its USB keyboard; type them again",
    "mouse input was discarded: the computer did not read its USB mouse; use the keyboard"};

static void set_polled(struct yk_input_output *output, enum yk_output_device device, bool is_polled)
{
    output->gadget.endpoints[device].is_polled = is_polled;
    output->gadget.endpoints[device].probes_left = is_polled ? 0 : KERNEL_REPORTS;
    if (device == YK_OUTPUT_MOUSE) {
        return; /* firmware and text consoles ignore the mouse */
    }
    if (is_polled) {
        yk_input_output_set_fault(&output->status, YK_FAULT_NONE, "");
    } else {
        yk_input_output_set_fault(
            &output->status, YK_FAULT_COMPUTER_ASLEEP,
            "the computer does not read its USB keyboard; wake it or switch it on, "
            "and check the USB cable");
    }
}

static void stop_input(struct yk_input_output *output)
{
    set_polled(output, YK_OUTPUT_KEYBOARD, false);
    set_polled(output, YK_OUTPUT_MOUSE, false);
}

static void write_report(struct yk_input_output *output, enum yk_output_device device,
                         const struct yk_gadget_report *report)
{
    const struct yk_gadget_function *function = &yk_gadget_functions[device];
    struct yk_gadget_endpoint *endpoint = &output->gadget.endpoints[device];

    assert(!endpoint->is_pending);
    /* EAGAIN is a failure too: a suspended dwc2 returns it although the device is writable. */
    if (write(output->fds[device], report->bytes, function->report_size) < 0) {
        set_polled(output, device, false);
        return;
    }
    memcpy(endpoint->last.bytes, report->bytes, function->held_size);
    if (memcmp(&endpoint->last, &empty, sizeof empty) != 0) {
        endpoint->until_flushed = KERNEL_REPORTS;
    } else if (endpoint->until_flushed > 0) {
        endpoint->until_flushed--;
    }
    endpoint->is_pending = true;
    endpoint->written_at = uv_now(output->timer.loop);
    endpoint->pending_ticks = 0;
    yk_input_output_watch(output, device, UV_READABLE | UV_WRITABLE);
}

static void probe(struct yk_input_output *output, enum yk_output_device device)
{
    struct yk_gadget_endpoint *endpoint = &output->gadget.endpoints[device];

    if (endpoint->is_polled || endpoint->is_pending) {
        return;
    }
    if (endpoint->probes_left == 0) {
        set_polled(output, device, true);
    } else {
        endpoint->probes_left--;
        write_report(output, device, &empty);
    }
}

/* Linux stops polling a mouse when the last program closes it. */
static void limit_wait_for_mouse(struct yk_input_output *output, struct yk_input_state *state)
{
    const struct yk_gadget_endpoint *endpoints = output->gadget.endpoints;
    const struct yk_gadget_endpoint *mouse = &endpoints[YK_OUTPUT_MOUSE];
    const struct yk_gadget_report keys = yk_gadget_report_next(YK_OUTPUT_KEYBOARD, state);
    const uint64_t waited = uv_now(output->timer.loop) - mouse->written_at;

    if (!mouse->is_polled || !mouse->is_pending ||
        (memcmp(&keys, &endpoints[YK_OUTPUT_KEYBOARD].last, sizeof keys) == 0 &&
         !yk_input_queue_changes_keys(&output->queue))) {
        return;
    }
    if (waited >= MOUSE_WAIT_MS) {
        set_polled(output, YK_OUTPUT_MOUSE, false);
    } else {
        yk_input_output_tick_in(output, MOUSE_WAIT_MS - (unsigned)waited);
    }
}

/* Waits for both endpoints, which keeps keys and clicks in order. */
static bool present(struct yk_input_output *output, struct yk_input_state *state)
{
    const struct yk_gadget_endpoint *endpoints = output->gadget.endpoints;

    limit_wait_for_mouse(output, state);
    for (enum yk_output_device device = 0; device < YK_OUTPUT_DEVICES; device++) {
        if (endpoints[device].is_polled && endpoints[device].is_pending) {
            return false;
        }
    }
    for (enum yk_output_device device = 0; device < YK_OUTPUT_DEVICES; device++) {
        struct yk_gadget_report report = yk_gadget_report_next(device, state);

        if (device == YK_OUTPUT_MOUSE && yk_input_has_motion(state)) {
            report.bytes[0] = endpoints[device].last.bytes[0]; /* click at the end of the move */
        }
        if (memcmp(&report, &endpoints[device].last, sizeof report) == 0) {
            continue;
        }
        if (!endpoints[device].is_polled && memcmp(&report, &empty, sizeof empty) != 0) {
            yk_input_output_note_loss(output, unread[device]);
        }
        if (endpoints[device].is_polled) {
            write_report(output, device, &report);
        } else {
            probe(output, device);
        }
    }
    if (yk_gadget_report_omits_key(state)) {
        yk_input_output_note_loss(output, "a key was discarded: the USB keyboard has no media "
                                          "keys, and holds six keys at a time");
    }
    return !endpoints[YK_OUTPUT_MOUSE].is_polled || !yk_input_has_motion(state);
}

static void ready(struct yk_input_output *output, enum yk_output_device device, int events)
{
    uint8_t leds;

    if ((events & UV_READABLE) != 0 && read(output->fds[device], &leds, 1) == 1 &&
        device == YK_OUTPUT_KEYBOARD) {
        output->status.leds = leds & ((1U << YK_INPUT_LEDS) - 1);
    }
    if ((events & UV_WRITABLE) != 0) {
        output->gadget.endpoints[device].is_pending = false;
        yk_input_output_watch(output, device, UV_READABLE);
        probe(output, device);
    }
}

/* Only for an endpoint without a pending report. Not every controller shows this in sysfs. */
static bool is_unplugged(int fd)
{
    return poll(&(struct pollfd){.fd = fd, .events = POLLOUT}, 1, 0) == 0;
}

static bool tick(struct yk_input_output *output)
{
    struct yk_gadget *gadget = &output->gadget;
    enum yk_gadget_bus bus = yk_gadget_bus(&gadget->config);
    bool must_reconnect = bus == YK_GADGET_UNBOUND;

    for (enum yk_output_device device = 0; device < YK_OUTPUT_DEVICES; device++) {
        struct yk_gadget_endpoint *endpoint = &gadget->endpoints[device];

        if (endpoint->is_pending && ++endpoint->pending_ticks == STALL_TICKS) {
            set_polled(output, device, false);
            if (endpoint->until_flushed > 0) {
                yk_input_output_note_loss(output, unread[device]);
                /* A late click is less harmful than unplugging a keyboard that works. */
                must_reconnect |= !gadget->endpoints[YK_OUTPUT_KEYBOARD].is_polled;
            }
        } else if (!endpoint->is_pending && is_unplugged(output->fds[device])) {
            set_polled(output, device, false);
        } else if (bus == YK_GADGET_AWAKE) {
            probe(output, device);
        }
    }
    if (must_reconnect || (bus == YK_GADGET_SUSPENDED && gadget->bus == YK_GADGET_AWAKE)) {
        stop_input(output);
    }
    gadget->bus = bus;
    yk_input_output_tick_in(output, TICK_MS);
    return !must_reconnect;
}

static bool create(struct yk_input_output *output, struct yk_refusal *why)
{
    output->gadget = (struct yk_gadget){0};
    stop_input(output);
    yk_input_output_tick_in(output, TICK_MS);
    return yk_gadget_create(&output->gadget.config, output->node_id, output->settings.controller,
                            output->fds, why);
}

static void destroy(struct yk_input_output *output)
{
    yk_gadget_remove(&output->gadget.config);
}

const struct yk_input_output_backend yk_input_output_gadget = {
    .fault = YK_FAULT_NO_USB_GADGET,
    .survey = yk_gadget_survey,
    .create = create,
    .destroy = destroy,
    .present = present,
    .ready = ready,
    .tick = tick,
};
