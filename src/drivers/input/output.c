#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/handle.h"
#include "drivers/input/output_internal.h"

#define RETRY_MS 2000
#define RECONNECT_MS 250 /* long enough for a USB host to notice the gap */

static const struct yk_input_output_backend *const backends[] = {
    [YK_INPUT_UINPUT] = &yk_input_output_uinput,
    [YK_INPUT_GADGET] = &yk_input_output_gadget,
};

static void publish_status(struct yk_input_output *output)
{
    const struct yk_input_output_status *now = &output->status, *published = &output->published;

    if (now->fault != published->fault || now->leds != published->leds ||
        now->loss.at != published->loss.at || strcmp(now->detail, published->detail) != 0) {
        output->published = *now;
        output->changed(output->owner);
    }
}

static void on_closed(uv_handle_t *handle)
{
    struct yk_input_output *output = handle->data;
    void (*closed)(void *owner) = output->closed;
    void *owner = output->owner;

    if (--output->handles == 0) {
        free(output);
        closed(owner);
    }
}

static void remove_devices(struct yk_input_output *output)
{
    for (enum yk_output_device device = 0; device < YK_OUTPUT_DEVICES; device++) {
        if (yk_handle_is_open(&output->polls[device])) {
            uv_close((uv_handle_t *)&output->polls[device], on_closed);
        }
        if (output->fds[device] >= 0) {
            close(output->fds[device]);
            output->fds[device] = -1;
        }
    }
    if (output->backend->destroy != NULL) {
        output->backend->destroy(output);
    }
    yk_input_queue_clear(&output->queue);
    output->has_devices = false;
    output->status.leds = 0;
}

static void fail(struct yk_input_output *output, const char *detail)
{
    remove_devices(output);
    yk_input_output_set_fault(&output->status, output->backend->fault, detail);
    yk_input_output_tick_in(output, RETRY_MS);
}

static void create_devices(struct yk_input_output *output)
{
    struct yk_refusal why;

    if (output->handles > 1) { /* the previous polls are still closing */
        yk_input_output_tick_in(output, RECONNECT_MS);
        return;
    }
    yk_input_output_set_fault(&output->status, YK_FAULT_NONE, "");
    if (!output->backend->survey(&output->settings, &why) ||
        !output->backend->create(output, &why)) {
        fail(output, why.text);
        return;
    }
    for (enum yk_output_device device = 0; device < YK_OUTPUT_DEVICES; device++) {
        if (uv_poll_init(output->timer.loop, &output->polls[device], output->fds[device]) != 0) {
            fail(output, "cannot poll the keyboard or mouse device; check the files in /dev");
            return;
        }
        output->polls[device].data = output;
        output->handles++;
        yk_input_output_watch(output, device, UV_READABLE);
    }
    output->has_devices = true;
}

static void drain(struct yk_input_output *output)
{
    while (output->queue.count > 0 &&
           output->backend->present(output, yk_input_queue_peek(&output->queue))) {
        yk_input_queue_pop(&output->queue);
    }
}

static void on_ready(uv_poll_t *poll, int error, int events)
{
    struct yk_input_output *output = poll->data;

    if (error != 0) {
        fail(output, "the keyboard or mouse device has failed; see the kernel's log");
    } else {
        output->backend->ready(output, (enum yk_output_device)(poll - output->polls), events);
        drain(output);
    }
    publish_status(output);
}

static void on_timer(uv_timer_t *timer)
{
    struct yk_input_output *output = timer->data;

    if (!output->has_devices) {
        create_devices(output);
    } else if (output->backend->tick == NULL || output->backend->tick(output)) {
        drain(output);
    } else {
        remove_devices(output);
        yk_input_output_tick_in(output, RECONNECT_MS);
    }
    publish_status(output);
}

struct yk_input_output *yk_input_output_open(uv_loop_t *loop,
                                             const struct yk_input_output_settings *settings,
                                             const char *node_id, void (*changed)(void *owner),
                                             void *owner, struct yk_refusal *why)
{
    struct yk_input_output *output = yk_new(sizeof *output, why);

    if (output == NULL) {
        return NULL;
    }
    output->backend = backends[settings->kind];
    output->settings = *settings;
    snprintf(output->node_id, sizeof output->node_id, "%s", node_id);
    output->changed = changed;
    output->owner = owner;
    output->fds[YK_OUTPUT_KEYBOARD] = output->fds[YK_OUTPUT_MOUSE] = -1;
    uv_timer_init(loop, &output->timer);
    output->timer.data = output;
    output->on_ready = on_ready;
    output->on_timer = on_timer;
    output->handles = 1;
    create_devices(output);
    output->published = output->status;
    return output;
}

const struct yk_input_output_status *yk_input_output_status(const struct yk_input_output *output)
{
    return &output->published;
}

void yk_input_output_send(struct yk_input_output *output, const struct yk_input_state *state)
{
    if (!output->has_devices) {
        return;
    }
    /* The newest state always gets a place, so no key stays down. */
    while (!yk_input_queue_push(&output->queue, state)) {
        yk_input_output_note_loss(
            output,
            "input came faster than the computer read it, and was discarded; type it again");
        yk_input_queue_clear(&output->queue);
    }
    drain(output);
}

void yk_input_output_release(struct yk_input_output *output)
{
    yk_input_output_send(output, &(struct yk_input_state){0});
}

void yk_input_output_close(struct yk_input_output *output, void (*closed)(void *owner))
{
    output->closed = closed;
    remove_devices(output);
    uv_close((uv_handle_t *)&output->timer, on_closed);
}

void yk_input_output_survey(const struct yk_input_output_settings *settings,
                            struct yk_input_output_status *status)
{
    const struct yk_input_output_backend *backend = backends[settings->kind];
    struct yk_refusal why;

    *status = (struct yk_input_output_status){0};
    if (!backend->survey(settings, &why)) {
        yk_input_output_set_fault(status, backend->fault, why.text);
    }
}
