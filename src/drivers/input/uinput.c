/* uinput.c - a virtual keyboard and mouse on this host. The kernel removes them and releases their
 * keys when the agent ends, even if it is killed. */
#include <errno.h>
#include <fcntl.h>
#include <linux/uinput.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "drivers/input/output_internal.h"

#define UINPUT "/dev/uinput"
/* evdev buffers about 32 changes for each reader, and drops them all on an overflow. So a backlog
 * is written in bursts. */
#define BURST_MAX 8
#define BURST_MS 10

static const uint16_t axes[YK_INPUT_AXES] = {REL_X, REL_Y, REL_WHEEL, REL_HWHEEL};

struct events {
    size_t count;
    struct input_event list[YK_INPUT_KEYS + 1];
};

static bool refuse(struct yk_refusal *why)
{
    return yk_refuse(why, YK_EXIT_NOT_YET,
                     UINPUT ": %s; run \"modprobe uinput\", and install the drop-in uinput.conf",
                     strerror(errno));
}

/* Does not check permissions, because the service has other groups than the user who asks. */
static bool survey(const struct yk_input_output_settings *settings, struct yk_refusal *why)
{
    (void)settings;
    return access(UINPUT, F_OK) == 0 || refuse(why);
}

static bool enable(int fd, unsigned long request, unsigned first, unsigned count)
{
    for (unsigned long code = first; code < first + count; code++) {
        if (ioctl(fd, request, code) != 0) {
            return false;
        }
    }
    return true;
}

static bool describe_keyboard(int fd)
{
    return enable(fd, UI_SET_KEYBIT, KEY_ESC, YK_INPUT_KEYS - KEY_ESC) &&
           enable(fd, UI_SET_EVBIT, EV_REP, 1) && enable(fd, UI_SET_EVBIT, EV_LED, 1) &&
           enable(fd, UI_SET_LEDBIT, LED_NUML, YK_INPUT_LEDS);
}

static bool describe_mouse(int fd)
{
    for (enum yk_input_axis axis = 0; axis < YK_INPUT_AXES; axis++) {
        if (!enable(fd, UI_SET_RELBIT, axes[axis], 1)) {
            return false;
        }
    }
    return enable(fd, UI_SET_EVBIT, EV_REL, 1) &&
           enable(fd, UI_SET_KEYBIT, BTN_LEFT, YK_INPUT_BUTTONS);
}

static bool create(struct yk_input_output *output, struct yk_refusal *why)
{
    char phys[sizeof YK_INPUT_OUTPUT_PHYS + YK_ID_MAX];

    output->uinput = (struct yk_uinput){0};
    snprintf(phys, sizeof phys, YK_INPUT_OUTPUT_PHYS "%s", output->node_id);
    for (enum yk_output_device device = 0; device < YK_OUTPUT_DEVICES; device++) {
        bool is_keyboard = device == YK_OUTPUT_KEYBOARD;
        struct uinput_setup setup = {.id.bustype = BUS_VIRTUAL};
        int fd = open(UINPUT, O_RDWR | O_NONBLOCK | O_CLOEXEC);

        output->fds[device] = fd;
        snprintf(setup.name, sizeof setup.name, "yoke %s", is_keyboard ? "keyboard" : "mouse");
        if (fd < 0 || !enable(fd, UI_SET_EVBIT, EV_KEY, 1) ||
            !(is_keyboard ? describe_keyboard(fd) : describe_mouse(fd)) ||
            ioctl(fd, UI_SET_PHYS, phys) != 0 || ioctl(fd, UI_DEV_SETUP, &setup) != 0 ||
            ioctl(fd, UI_DEV_CREATE) != 0) {
            return refuse(why);
        }
    }
    return true;
}

static void add(struct events *events, uint16_t type, unsigned code, int value)
{
    events->list[events->count++] =
        (struct input_event){.type = type, .code = (uint16_t)code, .value = value};
}

/* Adds the changes among eight keys. */
static void add_keys(struct events *events, unsigned first, uint8_t before, uint8_t now)
{
    for (unsigned bit = 0; (before ^ now) >> bit != 0; bit++) {
        if (((before ^ now) >> bit & 1) != 0) {
            add(events, EV_KEY, first + bit, now >> bit & 1);
        }
    }
}

/* uinput has no buffer that could be full, so only a signal can interrupt a write. */
static void flush(struct events *events, int fd)
{
    if (events->count > 0) {
        add(events, EV_SYN, SYN_REPORT, 0);
        (void)TEMP_FAILURE_RETRY(write(fd, events->list, events->count * sizeof *events->list));
        events->count = 0;
    }
}

static bool fits_burst(struct yk_input_output *output)
{
    struct yk_uinput *uinput = &output->uinput;
    uint64_t elapsed = uv_now(output->timer.loop) - uinput->burst_began;

    if (elapsed >= BURST_MS) {
        uinput->burst_began += elapsed;
        uinput->burst = 0;
    } else if (uinput->burst == BURST_MAX) {
        yk_input_output_tick_in(output, BURST_MS - (unsigned)elapsed);
        return false;
    }
    uinput->burst++;
    return true;
}

static bool present(struct yk_input_output *output, struct yk_input_state *state)
{
    struct yk_input_state *last = &output->uinput.last;
    struct events events;

    if (!yk_input_same_keys(last, state) && !fits_burst(output)) {
        return false;
    }
    events.count = 0;
    for (unsigned i = 0; i < sizeof state->keys; i++) {
        add_keys(&events, 8 * i, last->keys[i], state->keys[i]);
    }
    flush(&events, output->fds[YK_OUTPUT_KEYBOARD]);
    for (enum yk_input_axis axis = 0; axis < YK_INPUT_AXES; axis++) {
        if (state->motion[axis] != 0) {
            add(&events, EV_REL, axes[axis], state->motion[axis]);
        }
    }
    add_keys(&events, BTN_LEFT, last->buttons, state->buttons);
    flush(&events, output->fds[YK_OUTPUT_MOUSE]);
    *last = *state;
    return true;
}

static void read_leds(struct yk_input_output *output, enum yk_output_device device, int events)
{
    uint8_t *leds = &output->status.leds;
    struct input_event event;

    (void)events;
    while (read(output->fds[device], &event, sizeof event) == sizeof event) {
        if (event.type == EV_LED && event.code < YK_INPUT_LEDS) {
            unsigned bit = 1U << event.code;

            *leds = (uint8_t)(event.value != 0 ? *leds | bit : *leds & ~bit);
        }
    }
}

const struct yk_input_output_backend yk_input_output_uinput = {
    .fault = YK_FAULT_NO_UINPUT,
    .survey = survey,
    .create = create,
    .present = present,
    .ready = read_leds,
};
