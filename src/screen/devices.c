#include "screen/devices.h"

#include <fcntl.h>
#include <glob.h>
#include <grp.h>
#include <linux/media.h>
#include <linux/videodev2.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <unistd.h>

#define ENTITIES_MAX 64
#define ALSA_CONFIG "/usr/share/alsa/alsa.conf"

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

/* dmix looks up the group "audio" whenever it opens, but a Landlock rule for /etc/group stops
 * working when adduser or a package replaces that file. ALSA loads /etc/asound.conf after the files
 * in ALSA_CONFIG_PATH, so it still takes precedence. */
static void pin_audio_group(void)
{
    const struct group *audio = getgrnam("audio");
    char paths[64];
    int file;

    if (audio == NULL || getenv("ALSA_CONFIG_PATH") != NULL || getenv("ALSA_CONFIG_DIR") != NULL ||
        access(ALSA_CONFIG, R_OK) != 0) {
        return;
    }
    file = memfd_create("alsa.conf", MFD_CLOEXEC); /* stays open: ALSA may read it again */
    if (file >= 0 && dprintf(file, "defaults.pcm.!ipc_gid \"%u\"\n", (unsigned)audio->gr_gid) > 0) {
        snprintf(paths, sizeof paths, ALSA_CONFIG ":/proc/self/fd/%d", file);
        setenv("ALSA_CONFIG_PATH", paths, 1);
    }
}

void yk_devices_prepare_alsa(void)
{
    /* Without HOME, ALSA looks up the user to find ~/.asoundrc. Version 1.2.8 crashes when there
     * is no entry, and the sandbox hides /etc/passwd. */
    setenv("HOME", "/", 0);
    pin_audio_group();
}
