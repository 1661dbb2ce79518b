#include "screen/devices.h"

#include <fcntl.h>
#include <glob.h>
#include <linux/media.h>
#include <linux/videodev2.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <unistd.h>

#define ENTITIES_MAX 64

static bool is_memory_to_memory(int device)
{
    struct v4l2_capability capability = {0};

    return ioctl(device, VIDIOC_QUERYCAP, &capability) == 0 &&
           (capability.device_caps & (V4L2_CAP_VIDEO_M2M | V4L2_CAP_VIDEO_M2M_MPLANE)) != 0;
}

static bool controls_decoder(int device)
{
    struct media_v2_entity entities[ENTITIES_MAX] = {0};
    struct media_v2_topology topology = {.num_entities = ENTITIES_MAX,
                                         .ptr_entities = (uintptr_t)entities};

    if (ioctl(device, MEDIA_IOC_G_TOPOLOGY, &topology) != 0) {
        return false;
    }
    for (size_t i = 0; i < ENTITIES_MAX; i++) {
        if (entities[i].function == MEDIA_ENT_F_PROC_VIDEO_DECODER) {
            return true;
        }
    }
    return false;
}

static void add_devices(struct yk_decoders *decoders, const char *pattern,
                        bool (*is_wanted)(int device))
{
    glob_t found = {0};

    (void)glob(pattern, 0, NULL, &found);
    for (size_t i = 0; i < found.gl_pathc && decoders->count < YK_DECODERS_MAX; i++) {
        int device = open(found.gl_pathv[i], O_RDWR | O_NONBLOCK | O_CLOEXEC);
        char *path = decoders->storage[decoders->count];

        if (device < 0) {
            continue;
        }
        if (is_wanted(device)) {
            snprintf(path, sizeof *decoders->storage, "%s", found.gl_pathv[i]);
            decoders->paths[decoders->count++] = path;
        }
        close(device);
    }
    globfree(&found);
}

void yk_devices_find_decoders(struct yk_decoders *decoders)
{
    *decoders = (struct yk_decoders){0};
    add_devices(decoders, "/dev/video[0-9]*", is_memory_to_memory);
    add_devices(decoders, "/dev/media[0-9]*", controls_decoder);
}
