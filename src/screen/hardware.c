#include "screen/hardware.h"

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

struct survey {
    bool has_usable;
    bool has_denied;
};

/* Opens the devices that match. `is_usable` may be NULL: all that open are usable. */
static struct survey survey_devices(const char *dev, const char *pattern, bool (*is_usable)(int fd))
{
    struct survey survey = {0};
    char path[PATH_MAX];
    glob_t found = {0};

    snprintf(path, sizeof path, "%s/%s", dev, pattern);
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

struct yk_decoder_support yk_hardware_decoders(const char *dev)
{
    /* A video device that is denied may be a camera, so it is not reported as the cause. */
    if (survey_devices(dev, "video[0-9]*", decodes_h264).has_usable) {
        return (struct yk_decoder_support){.has_v4l2 = true, .software_cause = YK_PLAYBACK_FAILED};
    }
    return (struct yk_decoder_support){
        .software_cause = failure_cause(survey_devices(dev, "dri/renderD*", NULL))};
}

/* ALSA reports a card that it may not open as missing, so its message alone is not enough. */
enum yk_playback_state yk_hardware_sound_failure(const char *dev, const char *error)
{
    if (strstr(error, strerror(EBUSY)) != NULL) {
        return YK_PLAYBACK_BUSY;
    }
    return failure_cause(survey_devices(dev, "snd/controlC*", NULL));
}
