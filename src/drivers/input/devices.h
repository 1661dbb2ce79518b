/* devices.h - finds a desk's keyboards and mice, also those that are plugged in later. */
#pragma once

#include <sys/types.h>

#include "drivers/input/evdev.h"
#include "drivers/input/settings.h"

#define YK_INPUT_OPEN_MAX 48
#define YK_INPUT_IGNORED_MAX 64

/* "/dev/input"; tests replace it. */
extern const char *yk_input_folder;

struct yk_input_inventory {
    size_t count, keyboards;
    enum yk_fault fault; /* the first one found */
    char detail[YK_REPORT_DETAIL_MAX + 1];
    char pointers[YK_REPORT_DETAIL_MAX + 1]; /* a warning about unsupported ones, or "" */
};

/* Zeroed, with the first three members set, it has no device open. */
struct yk_input_devices {
    const struct yk_input_desk_settings *settings;
    const struct yk_driver_env *env;
    struct yk_evdev_sink sink;
    struct yk_input_inventory inventory; /* of the last scan */
    struct {
        struct yk_evdev *device; /* NULL: free */
        ino_t inode;
    } slots[YK_INPUT_OPEN_MAX];
    /* Other devices are opened only once, because closing one blocks for milliseconds. */
    struct yk_input_ignored {
        ino_t inode;
        struct yk_evdev_info info;
    } ignored[YK_INPUT_IGNORED_MAX];
    size_t ignored_count;
    uint8_t leds;
    bool is_reading; /* between a scan and a release */
    int watch;       /* inotify; valid while `poll` is open */
    uv_poll_t poll;
};

/* Opens the devices that are new. Call it every second. */
void yk_input_devices_scan(struct yk_input_devices *devices);
void yk_input_devices_set_leds(struct yk_input_devices *devices, uint8_t leds);
/* Returns all devices to the host, until the next scan. */
void yk_input_devices_release(struct yk_input_devices *devices);
/* `devices` must stay valid until the loop has closed its handles. */
void yk_input_devices_close(struct yk_input_devices *devices);

/* Returns what a scan would find, without taking or reading any device. */
struct yk_input_inventory yk_input_devices_survey(const struct yk_input_desk_settings *settings);
