/* Linked into the probe: the V4L2 nodes named in $DECODERS describe themselves as decoders.
 * Debian's kernels have a virtual camera (vivid) but no virtual decoder. */
#include <linux/media.h>
#include <linux/videodev2.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <unistd.h>

static bool is_decoder(int fd)
{
    const char *decoders = getenv("DECODERS");
    char link[32], path[64] = "";

    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    return decoders != NULL && readlink(link, path, sizeof path - 1) > 0 &&
           strstr(decoders, path) != NULL;
}

int ioctl(int fd, unsigned long request, ...)
{
    va_list arguments;
    void *argument;
    int result;

    va_start(arguments, request);
    argument = va_arg(arguments, void *);
    va_end(arguments);
    result = (int)syscall(SYS_ioctl, fd, request, argument);
    if (result != 0 || !is_decoder(fd)) {
        return result;
    }
    if (request == VIDIOC_QUERYCAP) {
        ((struct v4l2_capability *)argument)->device_caps = V4L2_CAP_VIDEO_M2M_MPLANE;
    } else if (request == MEDIA_IOC_G_TOPOLOGY) {
        const struct media_v2_topology *topology = argument;
        struct media_v2_entity *entities = (void *)(uintptr_t)topology->ptr_entities;

        entities[topology->num_entities - 1].function = MEDIA_ENT_F_PROC_VIDEO_DECODER;
    }
    return result;
}
