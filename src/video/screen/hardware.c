#include "screen/hardware.h"

#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <limits.h>
#include <linux/videodev2.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#define FORMATS_MAX 64
#define UEVENT_MAX 1024
#define NVIDIA "dev/nvidiactl"

struct survey {
    bool has_usable;
    bool has_denied;
};

/* Opens the devices that match. `is_usable` may be NULL: all that open are usable. */
static struct survey survey_devices(const char *root, const char *pattern,
                                    bool (*is_usable)(int fd))
{
    struct survey survey = {0};
    char path[PATH_MAX];
    glob_t found = {0};

    snprintf(path, sizeof path, "%s/%s", root, pattern);
    if (glob(path, GLOB_ERR, NULL, &found) == GLOB_ABORTED) {
        survey.has_denied = errno == EACCES;
    }
    for (size_t i = 0; i < found.gl_pathc && !survey.has_usable; i++) {
        int fd = open(found.gl_pathv[i], O_RDWR | O_NONBLOCK | O_CLOEXEC);

        if (fd >= 0) {
            survey.has_usable = is_usable == NULL || is_usable(fd);
            close(fd);
        } else if (errno == EACCES || errno == EPERM) {
            survey.has_denied = true;
        }
    }
    globfree(&found);
    return survey;
}

static enum yk_playback_state failure_cause(struct survey survey)
{
    if (survey.has_usable) {
        return YK_PLAYBACK_FAILED;
    }
    return survey.has_denied ? YK_PLAYBACK_DENIED : YK_PLAYBACK_NO_DEVICE;
}

static bool queue_has_h264(int fd, enum v4l2_buf_type queue)
{
    for (uint32_t i = 0; i < FORMATS_MAX; i++) {
        struct v4l2_fmtdesc format = {.index = i, .type = queue};

        if (ioctl(fd, VIDIOC_ENUM_FMT, &format) != 0) {
            break;
        }
        if (format.pixelformat == V4L2_PIX_FMT_H264) {
            return true;
        }
    }
    return false;
}

/* V4L2 calls a decoder's input its output queue. Cameras and encoders have H.264 on the other. */
static bool decodes_h264(int fd)
{
    return queue_has_h264(fd, V4L2_BUF_TYPE_VIDEO_OUTPUT_MPLANE) ||
           queue_has_h264(fd, V4L2_BUF_TYPE_VIDEO_OUTPUT);
}

static bool has_text(int file, const char *wanted)
{
    char text[UEVENT_MAX] = "";

    return read(file, text, sizeof text - 1) > 0 && strstr(text, wanted) != NULL;
}

/* The number of GPUs whose description in sysfs contains a text. */
static size_t count_gpus(const char *root, const char *wanted)
{
    char pattern[PATH_MAX];
    glob_t found = {0};
    size_t count = 0;

    snprintf(pattern, sizeof pattern, "%s/sys/class/drm/renderD*/device/uevent", root);
    (void)glob(pattern, 0, NULL, &found);
    for (size_t i = 0; i < found.gl_pathc; i++) {
        int file = open(found.gl_pathv[i], O_RDONLY | O_CLOEXEC);

        if (file >= 0) {
            count += has_text(file, wanted);
            close(file);
        }
    }
    globfree(&found);
    return count;
}

/* On ARM boards the GPU only draws, so no video driver for it can help. The decoder is another
 * device, and that of a Raspberry Pi 5 lacks H.264. */
static enum yk_playback_state gpu_cause(const char *root)
{
    static const char *const drawing[] = {"DRIVER=v3d\n", "DRIVER=vc4-drm\n", "DRIVER=lima\n",
                                          "DRIVER=panfrost\n", "DRIVER=panthor\n"};
    size_t count = 0;

    for (size_t i = 0; i < sizeof drawing / sizeof *drawing; i++) {
        count += count_gpus(root, drawing[i]);
    }
    if (count == 0 || count < count_gpus(root, "DRIVER=")) {
        return YK_PLAYBACK_FAILED;
    }
    return count_gpus(root, "brcm,2712-v3d") > 0 ? YK_PLAYBACK_OFF : YK_PLAYBACK_NO_DEVICE;
}

struct yk_decoder_support yk_hardware_decoders(const char *root)
{
    struct survey gpus;

    /* A video device that is denied may be a camera, so it is not reported as the cause. */
    if (survey_devices(root, "dev/video[0-9]*", decodes_h264).has_usable) {
        return (struct yk_decoder_support){
            .has_v4l2 = true, .has_device = true, .software_cause = YK_PLAYBACK_FAILED};
    }
    gpus = survey_devices(root, "dev/dri/renderD*", NULL);
    return (struct yk_decoder_support){
        .has_device = gpus.has_usable || survey_devices(root, NVIDIA, NULL).has_usable,
        .software_cause = gpus.has_usable ? gpu_cause(root) : failure_cause(gpus)};
}

/* The driver creates a socket when it starts, which the system call filter would refuse. The library
 * stays loaded, so mpv's own call finds it ready. */
void yk_hardware_start_cuda(void)
{
    void *library = access("/" NVIDIA, F_OK) == 0 ? dlopen("libcuda.so.1", RTLD_LAZY) : NULL;
    void *symbol = library != NULL ? dlsym(library, "cuInit") : NULL;
    int (*initialize)(unsigned flags);

    if (symbol != NULL) {
        memcpy(&initialize, &symbol, sizeof initialize);
        (void)initialize(0); /* after a failure, mpv decodes in software */
    }
}

/* ALSA reports a card that it may not open as missing, so its message alone is not enough. */
enum yk_playback_state yk_hardware_sound_failure(const char *root, const char *error)
{
    if (strstr(error, strerror(EBUSY)) != NULL) {
        return YK_PLAYBACK_BUSY;
    }
    return failure_cause(survey_devices(root, "dev/snd/controlC*", NULL));
}
