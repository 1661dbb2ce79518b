/* mock_camera - preloaded into yoke-encoder: makes a file act as a V4L2 device, for the formats that
 * the kernel's vivid driver lacks. The file holds one buffer per MiB. All buffers become ready
 * together, ten times a second. Like an HDMI stick, the device lists a 4:3 size besides its own.
 *
 * MOCK_CAMERA="FOURCC WIDTH HEIGHT BYTES-PER-LINE FIELD QUANTIZATION BUFFERS", all decimal. The last
 * four bytes of each MiB hold the size of its buffer. An empty file stalls the device. */
#define _GNU_SOURCE
#include <errno.h>
#include <linux/videodev2.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#define SLOT_SIZE (1 << 20)

static struct v4l2_pix_format format = {.colorspace = V4L2_COLORSPACE_SRGB};
static unsigned buffer_count, next_index;

static int describe(struct v4l2_capability *info)
{
    const char *text = getenv("MOCK_CAMERA");

    info->capabilities = V4L2_CAP_VIDEO_CAPTURE | V4L2_CAP_STREAMING;
    next_index = 0;
    return text != NULL && sscanf(text, "%u %u %u %u %u %u %u", &format.pixelformat, &format.width,
                                  &format.height, &format.bytesperline, &format.field,
                                  &format.quantization, &buffer_count) == 7
               ? 0
               : ENODEV;
}

static int list_size(struct v4l2_frmsizeenum *size)
{
    size->type = V4L2_FRMSIZE_TYPE_DISCRETE;
    size->discrete.width = size->index == 0 ? 160 : format.width;
    size->discrete.height = size->index == 0 ? 120 : format.height;
    return size->index < 2 ? 0 : EINVAL;
}

static int set_format(const struct v4l2_format *request)
{
    if (request->fmt.pix.pixelformat == format.pixelformat) {
        fprintf(stderr, "mock_camera: %ux%u\n", request->fmt.pix.width, request->fmt.pix.height);
    }
    return 0;
}

static int dequeue(int fd, struct v4l2_buffer *buffer)
{
    if (next_index == 0) {
        usleep(100000);
    }
    if (pread(fd, &buffer->bytesused, 4, (off_t)(next_index + 1) * SLOT_SIZE - 4) != 4) {
        return EAGAIN;
    }
    buffer->index = next_index;
    buffer->field =
        format.field == V4L2_FIELD_ALTERNATE ? V4L2_FIELD_TOP + next_index % 2 : format.field;
    next_index = (next_index + 1) % buffer_count;
    return 0;
}

/* Returns 0 or an errno. */
static int handle(int fd, unsigned long request, void *argument)
{
    struct v4l2_buffer *buffer = argument;

    switch (request) {
    case VIDIOC_QUERYCAP:
        return describe(argument);
    case VIDIOC_ENUM_FRAMESIZES:
        return list_size(argument);
    case VIDIOC_S_FMT:
        return set_format(argument);
    case VIDIOC_G_FMT:
        ((struct v4l2_format *)argument)->fmt.pix = format;
        return 0;
    case VIDIOC_REQBUFS:
        ((struct v4l2_requestbuffers *)argument)->count = buffer_count;
        return 0;
    case VIDIOC_QUERYBUF:
        buffer->length = SLOT_SIZE;
        buffer->m.offset = buffer->index * SLOT_SIZE;
        return 0;
    case VIDIOC_DQBUF:
        return dequeue(fd, buffer);
    case VIDIOC_QBUF:
    case VIDIOC_STREAMON:
        return 0;
    default:
        return ENOTTY;
    }
}

int ioctl(int fd, unsigned long request, ...)
{
    va_list arguments;
    void *argument;

    va_start(arguments, request);
    argument = va_arg(arguments, void *);
    va_end(arguments);
    if (_IOC_TYPE(request) != 'V') {
        return (int)syscall(SYS_ioctl, fd, request, argument);
    }
    errno = handle(fd, request, argument);
    return errno == 0 ? 0 : -1;
}
