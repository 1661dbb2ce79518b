/* evdev.h - reads one keyboard or mouse. */
#pragma once

#include <linux/input.h>
#include <uv.h>

#include "drivers/input/state.h"

enum yk_evdev_kind {
    YK_EVDEV_INVALID, /* not an event device */
    YK_EVDEV_OURS,    /* the output of a computer's port */
    YK_EVDEV_OTHER,
    YK_EVDEV_KEYS, /* only a few, such as media keys or a power button */
    YK_EVDEV_MOUSE,
    YK_EVDEV_KEYBOARD /* possibly with a mouse */
};

struct yk_evdev_info {
    enum yk_evdev_kind kind;
    bool has_absolute_pointer; /* a touchpad, touchscreen or pen */
    char name[64];             /* printable ASCII */
    /* Linux makes several event devices of one keyboard, which have this in common. "": unknown. */
    char parent[80];
};

/* Receives the input of several devices as if they were one. */
struct yk_evdev_sink {
    void *owner;
    void (*key)(void *owner, unsigned code, bool is_down);
    void (*move)(void *owner, const int16_t motion[YK_INPUT_AXES]);
    void (*discarded)(void *owner); /* keystrokes were read too late */
    uint8_t holders[KEY_CNT];       /* the number of devices on which each key is down */
};

struct yk_evdev {
    struct yk_evdev_sink *sink;
    struct yk_evdev_info info;
    int fd;
    uv_poll_t poll;
    bool is_gone;    /* unplugged; its keys were released */
    bool needs_sync; /* the kernel has dropped events */
    bool is_down[KEY_CNT];
};

struct yk_evdev_info yk_evdev_examine(int fd);
/* Takes the device from all other readers, including the console, and then owns `fd`. NULL and errno
 * on an error. */
struct yk_evdev *yk_evdev_open(uv_loop_t *loop, int fd, const struct yk_evdev_info *info,
                               struct yk_evdev_sink *sink);
void yk_evdev_set_leds(const struct yk_evdev *device, uint8_t leds);
/* Releases its keys, and frees it. */
void yk_evdev_close(struct yk_evdev *device);
