#include "box/nodes/hardware.h"

#include <fcntl.h>
#include <glob.h>
#include <linux/videodev2.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "base/escape.h"
#include "drivers/usbip/source/binder_sysfs.h"
#include "media/card_sound.h"
#include "screen/hdmi.h"

#define TEXT_MAX 128

/* `place` tells identical devices apart. Returns the new element. */
static json_t *add(json_t *list, const char *id, const char *name, const char *place)
{
    char text[2 * TEXT_MAX], safe[YK_ESCAPED_MAX(sizeof text)];

    snprintf(text, sizeof text, "%s (%s)", name, place);
    yk_escape(safe, sizeof safe, text, strlen(text));
    json_array_append_new(list, json_pack("{s:s, s:s}", "id", id, "name", safe));
    return json_array_get(list, json_array_size(list) - 1);
}

static bool can_capture(const char *path, struct v4l2_capability *info)
{
    int fd = open(path, O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);

    if (fd < 0) {
        return false;
    }
    (void)ioctl(fd, VIDIOC_QUERYCAP, info);
    close(fd);
    return (info->capabilities & V4L2_CAP_DEVICE_CAPS ? info->device_caps : info->capabilities) &
           (V4L2_CAP_VIDEO_CAPTURE | V4L2_CAP_VIDEO_CAPTURE_MPLANE);
}

/* A card is named by its port: numbers change at boot, and cheap cards share one serial number. */
json_t *yk_box_capture_devices(void)
{
    json_t *list = json_array(), *seen = json_object();
    glob_t found = {0};

    (void)glob("/dev/v4l/by-path/*", 0, NULL, &found);
    (void)glob("/dev/video[0-9]*", GLOB_APPEND, NULL, &found);
    for (size_t i = 0; i < found.gl_pathc; i++) {
        char *path = realpath(found.gl_pathv[i], NULL);
        struct v4l2_capability info = {.card = "Capture card"};

        if (path != NULL && json_object_get(seen, path) == NULL && can_capture(path, &info)) {
            json_t *card = add(list, found.gl_pathv[i] + strlen("/dev/"), (const char *)info.card,
                               basename(path));
            char sound[YK_CARD_SOUND_MAX];

            json_object_set_new(card, "has_sound", json_boolean(yk_card_sound_find(sound, path)));
            json_object_set_new(seen, path, json_true());
        }
        free(path);
    }
    globfree(&found);
    json_decref(seen);
    return list;
}

/* Each card's ID is a link to its folder, which has one such as pcm0c for each device. */
static json_t *add_sound_devices(json_t *list, char direction)
{
    char text[2 * TEXT_MAX], card[32], device[8], name[TEXT_MAX];
    glob_t found = {0};

    snprintf(text, sizeof text, "/proc/asound/*/pcm*%c/info", direction);
    (void)glob(text, 0, NULL, &found);
    for (size_t i = 0; i < found.gl_pathc; i++) {
        FILE *info = fopen(found.gl_pathv[i], "re");

        if (info == NULL) {
            continue;
        }
        strcpy(name, "Sound");
        while (fgets(text, sizeof text, info) != NULL) {
            (void)sscanf(text, "id: %127[^\n]", name);
        }
        fclose(info);
        if (sscanf(found.gl_pathv[i], "/proc/asound/%31[^/]/pcm%7[0-9]", card, device) == 2 &&
            strncmp(card, "card", 4) != 0 && (direction == 'c' || strstr(name, "HDMI") == NULL)) {
            snprintf(text, sizeof text, "plughw:CARD=%s,DEV=%s", card, device);
            add(list, text, name, card);
        }
    }
    globfree(&found);
    return list;
}

json_t *yk_box_sound_inputs(void)
{
    return add_sound_devices(json_array(), 'c');
}

/* Of a card's many HDMI devices, only those with a TV are offered. */
json_t *yk_box_sound_outputs(void)
{
    json_t *list = json_array();
    struct yk_hdmi hdmi;
    char place[32];

    yk_hdmi_survey(&hdmi, "");
    for (size_t i = 0; i < hdmi.tv_count; i++) {
        snprintf(place, sizeof place, "TV %zu", i + 1);
        add(list, hdmi.tvs[i].device, "HDMI", place);
    }
    return add_sound_devices(list, 'p');
}

static void add_usb_device(void *list, const char *busid, const struct yk_usbip_device *device)
{
    char name[TEXT_MAX], place[TEXT_MAX / 2];

    yk_usbip_device_name(name, sizeof name, busid, yk_usbip_paths->devices);
    if (name[0] == '\0') {
        snprintf(name, sizeof name, "%04x:%04x", device->vendor, device->product);
    }
    snprintf(place, sizeof place, "port %s", busid);
    add(list, busid, name, place);
}

json_t *yk_box_usb_devices(void)
{
    json_t *list = json_array();

    yk_usbip_devices_each(yk_usbip_paths->devices, list, add_usb_device);
    return list;
}
