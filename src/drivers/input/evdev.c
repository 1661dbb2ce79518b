#include "drivers/input/evdev.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "drivers/input/clock.h"
#include "drivers/input/message.h"
#include "drivers/input/output.h"

#define EVENTS_PER_READ 256

struct bitmap {
    unsigned long words[KEY_CNT / LONG_BIT];
};

static bool has(const struct bitmap *bitmap, unsigned bit)
{
    return (bitmap->words[bit / LONG_BIT] >> bit % LONG_BIT & 1) != 0;
}

static enum yk_evdev_kind kind_of(const struct bitmap *keys, const struct bitmap *relative)
{
    if ((has(keys, KEY_A) && has(keys, KEY_Z)) || (has(keys, KEY_KP1) && has(keys, KEY_KPENTER))) {
        return YK_EVDEV_KEYBOARD;
    }
    if (has(relative, REL_X) && has(keys, BTN_LEFT)) {
        return YK_EVDEV_MOUSE;
    }
    for (unsigned code = KEY_ESC; code < KEY_CNT; code++) {
        if (has(keys, code) && (code < BTN_MISC || code >= KEY_OK)) {
            return YK_EVDEV_KEYS;
        }
    }
    return YK_EVDEV_OTHER;
}

struct yk_evdev_info yk_evdev_examine(int fd)
{
    struct yk_evdev_info info = {.kind = YK_EVDEV_INVALID};
    struct bitmap keys = {0}, relative = {0}, absolute = {0};
    struct input_id id = {0};
    char phys[64] = "";

    if (ioctl(fd, EVIOCGID, &id) < 0 || ioctl(fd, EVIOCGBIT(EV_KEY, sizeof keys), &keys) < 0 ||
        ioctl(fd, EVIOCGBIT(EV_REL, sizeof relative), &relative) < 0 ||
        ioctl(fd, EVIOCGBIT(EV_ABS, sizeof absolute), &absolute) < 0) {
        return info;
    }
    (void)ioctl(fd, EVIOCGPHYS(sizeof phys - 1), phys); /* both fail if the device has none */
    (void)ioctl(fd, EVIOCGNAME(sizeof info.name - 1), info.name);
    for (char *at = info.name; *at != '\0'; at++) {
        *at = (char)(*at >= ' ' && *at <= '~' ? *at : '?');
    }
    if (phys[0] != '\0') { /* "usb-0000:00:14.0-2/input1", or a Bluetooth adapter's address */
        snprintf(info.parent, sizeof info.parent, "%04x:%04x %.*s", id.vendor, id.product,
                 (int)strcspn(phys, "/"), phys);
    }
    info.kind = strncmp(phys, YK_INPUT_OUTPUT_PHYS, strlen(YK_INPUT_OUTPUT_PHYS)) == 0
                    ? YK_EVDEV_OURS
                : id.bustype == BUS_CEC ? YK_EVDEV_OTHER
                                        : kind_of(&keys, &relative);
    info.has_absolute_pointer = has(&absolute, ABS_X) && !has(&relative, REL_X) &&
                                (has(&keys, BTN_TOUCH) || has(&keys, BTN_LEFT));
    return info;
}

static void set_key(struct yk_evdev *device, unsigned code, bool is_down)
{
    struct yk_evdev_sink *sink = device->sink;

    if (device->is_down[code] != is_down) {
        device->is_down[code] = is_down;
        if (is_down ? sink->holders[code]++ == 0 : --sink->holders[code] == 0) {
            sink->key(sink->owner, code, is_down);
        }
    }
}

/* Releases come first, then modifiers and possible hotkeys, so that no false combination arises. */
static void set_keys(struct yk_evdev *device, const struct bitmap *down)
{
    static const uint8_t modifiers[] = {KEY_LEFTSHIFT, KEY_RIGHTSHIFT, KEY_LEFTALT,  KEY_RIGHTALT,
                                        KEY_LEFTMETA,  KEY_RIGHTMETA,  KEY_LEFTCTRL, KEY_RIGHTCTRL,
                                        KEY_CAPSLOCK,  KEY_SCROLLLOCK, KEY_COMPOSE};

    for (unsigned code = 0; code < KEY_CNT; code++) {
        set_key(device, code, device->is_down[code] && has(down, code));
    }
    for (size_t i = 0; i < sizeof modifiers; i++) {
        set_key(device, modifiers[i], has(down, modifiers[i]));
    }
    for (unsigned code = 0; code < KEY_CNT; code++) {
        set_key(device, code, has(down, code));
    }
}

static void flush_motion(const struct yk_evdev *device, struct yk_input_state *moved)
{
    if (yk_input_has_motion(moved)) {
        device->sink->move(device->sink->owner, moved->motion);
        *moved = (struct yk_input_state){0};
    }
}

static void handle_event(struct yk_evdev *device, const struct input_event *event,
                         struct yk_input_state *moved, yk_time now)
{
    static const unsigned axes[YK_INPUT_AXES] = {REL_X, REL_Y, REL_WHEEL, REL_HWHEEL};
    yk_time at =
        (yk_time)event->input_event_sec * YK_SECOND + (yk_time)event->input_event_usec * 1000;
    bool is_late = now > at + YK_INPUT_AGE_MAX; /* the screen may have been switched since */
    bool is_key = event->type == EV_KEY && event->code < KEY_CNT && event->value != 2; /* repeat */
    /* The dropped events may have included a change of a modifier or the hotkey. */
    bool is_ambiguous = device->needs_sync && event->code < YK_INPUT_KEYS;

    if (is_key && event->value != 0 && (is_late || is_ambiguous)) {
        device->sink->discarded(device->sink->owner);
    } else if (is_key) {
        flush_motion(device, moved);
        set_key(device, event->code, event->value != 0);
    } else if (event->type == EV_REL && !is_late) {
        for (enum yk_input_axis axis = 0; axis < YK_INPUT_AXES; axis++) {
            if (event->code == axes[axis]) {
                yk_input_move(moved, axis, event->value);
            }
        }
    } else if (event->type == EV_SYN && event->code == SYN_DROPPED) {
        device->needs_sync = true;
        if (device->info.kind == YK_EVDEV_KEYBOARD) {
            device->sink->discarded(device->sink->owner);
        }
    }
}

static void on_readable(uv_poll_t *poll, int status, int ready)
{
    struct yk_evdev *device = poll->data;
    struct input_event events[EVENTS_PER_READ];
    struct yk_input_state moved = {0};
    struct bitmap down = {0};
    yk_time now = yk_input_now();
    ssize_t size = status < 0 ? 0 : read(device->fd, events, sizeof events);

    (void)ready;
    if (size == 0 || (size < 0 && errno != EAGAIN && errno != EINTR)) {
        device->is_gone = true;
        uv_poll_stop(poll);
        set_keys(device, &down);
    }
    for (ssize_t i = 0; i < size / (ssize_t)sizeof *events; i++) {
        handle_event(device, &events[i], &moved, now);
    }
    flush_motion(device, &moved);
    /* This must follow the events already read: it removes their releases from the kernel's queue. */
    if (device->needs_sync) {
        device->needs_sync = false;
        (void)ioctl(device->fd, EVIOCGKEY(sizeof down), &down); /* a failure releases all keys */
        set_keys(device, &down);
    }
}

struct yk_evdev *yk_evdev_open(uv_loop_t *loop, int fd, const struct yk_evdev_info *info,
                               struct yk_evdev_sink *sink)
{
    struct yk_evdev *device;
    int error;

    if (ioctl(fd, EVIOCSCLOCKID, &(int){YK_INPUT_CLOCK}) < 0 || ioctl(fd, EVIOCGRAB, 1UL) < 0) {
        return NULL;
    }
    device = malloc(sizeof *device);
    if (device == NULL) {
        return NULL;
    }
    *device = (struct yk_evdev){.sink = sink, .info = *info, .fd = fd};
    error = uv_poll_init(loop, &device->poll, fd);
    if (error != 0) {
        free(device);
        errno = -error;
        return NULL;
    }
    device->poll.data = device;
    (void)uv_poll_start(&device->poll, UV_READABLE, on_readable);
    return device;
}

void yk_evdev_set_leds(const struct yk_evdev *device, uint8_t leds)
{
    struct input_event events[YK_INPUT_LEDS + 1] = {0}; /* the last is SYN_REPORT */

    for (uint16_t led = 0; led < YK_INPUT_LEDS; led++) {
        events[led] = (struct input_event){.type = EV_LED, .code = led, .value = leds >> led & 1};
    }
    (void)!write(device->fd, events, sizeof events); /* the next read reports an unplugged device */
}

static void on_closed(uv_handle_t *handle)
{
    free(handle->data);
}

void yk_evdev_close(struct yk_evdev *device)
{
    set_keys(device, &(struct bitmap){0});
    uv_close((uv_handle_t *)&device->poll, on_closed);
    close(device->fd);
}
