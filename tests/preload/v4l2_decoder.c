/* v4l2_decoder.so - makes any file look like a V4L2 decoder for H.264, for a program under
 * LD_PRELOAD. It can be found, but cannot decode. */
#define _GNU_SOURCE
#include <linux/videodev2.h>
#include <stdarg.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <unistd.h>

int ioctl(int fd, unsigned long request, ...)
{
    va_list list;
    void *argument;

    va_start(list, request);
    argument = va_arg(list, void *);
    va_end(list);
    if (request == VIDIOC_QUERYCAP) {
        *(struct v4l2_capability *)argument = (struct v4l2_capability){
            .capabilities = V4L2_CAP_VIDEO_M2M_MPLANE | V4L2_CAP_DEVICE_CAPS,
            .device_caps = V4L2_CAP_VIDEO_M2M_MPLANE};
        return 0;
    }
    if (request == VIDIOC_ENUM_FMT) {
        struct v4l2_fmtdesc *format = argument;

        if (format->type == V4L2_BUF_TYPE_VIDEO_OUTPUT_MPLANE && format->index < 2) {
            format->pixelformat = format->index == 0 ? V4L2_PIX_FMT_MJPEG : V4L2_PIX_FMT_H264;
            return 0;
        }
    }
    return (int)syscall(SYS_ioctl, fd, request, argument);
}
