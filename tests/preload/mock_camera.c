/* mock_camera - preloaded into yoke-encoder: makes a file act as a V4L2 device, for the formats that
 * the kernel's vivid driver lacks. The file holds one buffer per MiB. All buffers become ready
 * together, ten times a second. Like an HDMI stick, the device lists a 4:3 size besides its own.
 *
 * MOCK_CAMERA="FOURCC WIDTH HEIGHT BYTES-PER-LINE FIELD QUANTIZATION BUFFERS", all decimal. The last
 * four bytes of each MiB hold the size of its buffer. An empty file stalls the device.
 *
 * These are optional:
 *
 * MOCK_CAMERA_MODES="YUYV:1920x1080@59.94 MJPG:1280x720@60 ..." is what the device lists and accepts.
 *     The rates of one size are adjacent. All modes deliver the same buffers.
 * MOCK_CAMERA_RANGES=1 makes each of those the upper end of a range of sizes and rates.
 * MOCK_CAMERA_RATE=N delivers N buffers a second, one at a time, whichever rate is listed. They are
 *     played forward and backward. A reader that is late misses some.
 * MOCK_CAMERA_RAW_ERROR=ERRNO fails the start of any format but MJPG. With EAGAIN, it starts and stalls.
 * MOCK_CAMERA_SMALL_ERROR=ERRNO does the same for any size below that of MOCK_CAMERA. With EINVAL, the
 *     device keeps its size instead.
 * MOCK_CAMERA_SLOT_MIB=N gives each buffer N MiB of the file. */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <linux/videodev2.h>
#include <math.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/param.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define MODES_MAX 64
#define BACKLOG_MAX 8 /* buffers that wait for a late reader */
#define SECOND_US 1000000

struct mode {
    unsigned fourcc, width, height;
    double rate;
};

static struct v4l2_pix_format format = {.colorspace = V4L2_COLORSPACE_SRGB};
static unsigned buffer_count, next_index, slot_size, own_width;
static struct mode modes[MODES_MAX];
static unsigned mode_count;
static double selected_rate;
static int64_t started_at, next_frame;

static double option(const char *name)
{
    const char *text = getenv(name);

    return text == NULL ? 0 : strtod(text, NULL);
}

static int64_t now_us(void)
{
    struct timespec now;

    clock_gettime(CLOCK_MONOTONIC, &now);
    return (int64_t)now.tv_sec * SECOND_US + now.tv_nsec / 1000;
}

/* ---- modes */

static void read_modes(const char *text)
{
    struct mode mode;
    int length;

    mode_count = 0;
    while (text != NULL && mode_count < MODES_MAX &&
           sscanf(text, " %4c:%ux%u@%lf%n", (char *)&mode.fourcc, &mode.width, &mode.height,
                  &mode.rate, &length) == 4) {
        modes[mode_count++] = mode;
        text += length;
    }
}

static bool has_ranges(void)
{
    return option("MOCK_CAMERA_RANGES") != 0;
}

static bool offers(const struct mode *mode, unsigned fourcc, unsigned width, unsigned height)
{
    return mode->fourcc == fourcc &&
           (has_ranges() ? width <= mode->width && height <= mode->height
                         : width == mode->width && height == mode->height);
}

static struct v4l2_fract interval_of(double rate)
{
    return (struct v4l2_fract){1000, (unsigned)(1000 * rate + 0.5)};
}

static int describe(struct v4l2_capability *info)
{
    const char *text = getenv("MOCK_CAMERA");

    info->capabilities = V4L2_CAP_VIDEO_CAPTURE | V4L2_CAP_STREAMING;
    next_index = 0;
    slot_size = MAX(1, (unsigned)option("MOCK_CAMERA_SLOT_MIB")) << 20;
    read_modes(getenv("MOCK_CAMERA_MODES"));
    if (text == NULL ||
        sscanf(text, "%u %u %u %u %u %u %u", &format.pixelformat, &format.width, &format.height,
               &format.bytesperline, &format.field, &format.quantization, &buffer_count) != 7) {
        return ENODEV;
    }
    own_width = format.width;
    return 0;
}

static int small_error(unsigned width)
{
    return width < own_width ? (int)option("MOCK_CAMERA_SMALL_ERROR") : 0;
}

static int list_default_size(struct v4l2_frmsizeenum *size)
{
    size->type = V4L2_FRMSIZE_TYPE_DISCRETE;
    size->discrete.width = size->index == 0 ? 160 : format.width;
    size->discrete.height = size->index == 0 ? 120 : format.height;
    return size->index < 2 ? 0 : EINVAL;
}

static int list_size(struct v4l2_frmsizeenum *size)
{
    unsigned index = 0;

    for (const struct mode *mode = modes; mode < modes + mode_count; mode++) {
        bool is_new = mode == modes || !offers(mode - 1, mode->fourcc, mode->width, mode->height);

        if (mode->fourcc != size->pixel_format || !is_new || index++ != size->index) {
            continue;
        }
        if (has_ranges()) {
            size->type = V4L2_FRMSIZE_TYPE_STEPWISE;
            size->stepwise =
                (struct v4l2_frmsize_stepwise){32, mode->width, 2, 32, mode->height, 2};
        } else {
            size->type = V4L2_FRMSIZE_TYPE_DISCRETE;
            size->discrete = (struct v4l2_frmsize_discrete){mode->width, mode->height};
        }
        return 0;
    }
    return EINVAL;
}

static int list_interval(struct v4l2_frmivalenum *entry)
{
    unsigned index = 0;

    for (const struct mode *mode = modes; mode < modes + mode_count; mode++) {
        if (offers(mode, entry->pixel_format, entry->width, entry->height) &&
            index++ == entry->index) {
            entry->type = has_ranges() ? V4L2_FRMIVAL_TYPE_CONTINUOUS : V4L2_FRMIVAL_TYPE_DISCRETE;
            /* A discrete interval is in the place of a range's shortest one. */
            entry->stepwise =
                (struct v4l2_frmival_stepwise){interval_of(mode->rate), {1, 1}, {1, 1}};
            return 0;
        }
    }
    return EINVAL;
}

static int get_rate(struct v4l2_streamparm *parameters)
{
    parameters->parm.capture.capability = V4L2_CAP_TIMEPERFRAME;
    parameters->parm.capture.timeperframe = interval_of(selected_rate);
    return mode_count > 0 ? 0 : ENOTTY;
}

/* Takes the nearest one. */
static int set_rate(struct v4l2_streamparm *parameters)
{
    struct v4l2_fract interval = parameters->parm.capture.timeperframe;
    double wanted = (double)interval.denominator / interval.numerator;

    for (const struct mode *mode = modes; mode < modes + mode_count; mode++) {
        double rate = has_ranges() ? MIN(mode->rate, wanted) : mode->rate;

        if (offers(mode, format.pixelformat, format.width, format.height) &&
            fabs(rate - wanted) < fabs(selected_rate - wanted)) {
            selected_rate = rate;
        }
    }
    return get_rate(parameters);
}

/* A format that is not listed leaves the current one. */
static int set_format(struct v4l2_format *request)
{
    const struct v4l2_pix_format *pix = &request->fmt.pix;

    for (const struct mode *mode = modes; mode < modes + mode_count; mode++) {
        if (offers(mode, pix->pixelformat, pix->width, pix->height) &&
            small_error(pix->width) != EINVAL) {
            format.pixelformat = pix->pixelformat;
            format.width = pix->width;
            format.height = pix->height;
            selected_rate = mode->rate;
        }
    }
    if (request->fmt.pix.pixelformat == format.pixelformat) {
        fprintf(stderr, "mock_camera: %ux%u\n", request->fmt.pix.width, request->fmt.pix.height);
    }
    request->fmt.pix = format;
    return 0;
}

/* ---- buffers */

static int start_error(void)
{
    if (small_error(format.width) != 0) {
        return small_error(format.width);
    }
    return format.pixelformat == V4L2_PIX_FMT_MJPEG ? 0 : (int)option("MOCK_CAMERA_RAW_ERROR");
}

static int start(void)
{
    fprintf(stderr, "mock_camera: start %.4s:%ux%u@%g\n", (const char *)&format.pixelformat,
            format.width, format.height, selected_rate);
    started_at = now_us();
    next_frame = 1;
    return start_error() == EAGAIN ? 0 : start_error();
}

/* Sets next_index and the buffer's time. poll() does not wait for a file, so a non-blocking reader is
 * refused once, and then waits here. */
static bool wait_for_frame(int fd, struct v4l2_buffer *buffer, double rate)
{
    static bool was_refused;
    int64_t now = now_us(), newest = (int64_t)((double)(now - started_at) * rate / SECOND_US),
            due_at;
    unsigned cycle = MAX(2 * buffer_count - 2, 1), phase;

    next_frame = MAX(next_frame, newest + 1 - MIN(buffer_count, BACKLOG_MAX));
    due_at = started_at + (int64_t)((double)next_frame * SECOND_US / rate);
    was_refused = due_at > now && !was_refused && (fcntl(fd, F_GETFL) & O_NONBLOCK);
    if (was_refused) {
        return false;
    }
    if (due_at > now) {
        usleep((useconds_t)(due_at - now));
    }
    buffer->flags = V4L2_BUF_FLAG_TIMESTAMP_MONOTONIC;
    buffer->timestamp.tv_sec = (time_t)(due_at / SECOND_US);
    buffer->timestamp.tv_usec = (suseconds_t)(due_at % SECOND_US);
    buffer->sequence = (unsigned)next_frame++;
    phase = buffer->sequence % cycle;
    next_index = MIN(phase, cycle - phase);
    return true;
}

static int dequeue(int fd, struct v4l2_buffer *buffer)
{
    double rate = option("MOCK_CAMERA_RATE");

    if (rate > 0 && !wait_for_frame(fd, buffer, rate)) {
        return EAGAIN;
    }
    if (rate == 0 && next_index == 0) {
        usleep(100000);
    }
    if (start_error() != 0 ||
        pread(fd, &buffer->bytesused, 4, (off_t)(next_index + 1) * slot_size - 4) != 4) {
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
        return mode_count > 0 ? list_size(argument) : list_default_size(argument);
    case VIDIOC_ENUM_FRAMEINTERVALS:
        return list_interval(argument);
    case VIDIOC_S_PARM:
        return set_rate(argument);
    case VIDIOC_G_PARM:
        return get_rate(argument);
    case VIDIOC_S_FMT:
        return set_format(argument);
    case VIDIOC_G_FMT:
        ((struct v4l2_format *)argument)->fmt.pix = format;
        return 0;
    case VIDIOC_REQBUFS:
        ((struct v4l2_requestbuffers *)argument)->count = buffer_count;
        return 0;
    case VIDIOC_QUERYBUF:
        buffer->length = slot_size;
        buffer->m.offset = buffer->index * slot_size;
        return 0;
    case VIDIOC_DQBUF:
        return dequeue(fd, buffer);
    case VIDIOC_STREAMON:
        return start();
    case VIDIOC_G_INPUT:
        *(int *)argument = 0;
        return 0;
    case VIDIOC_ENUMINPUT:
        return ((struct v4l2_input *)argument)->index == 0 ? 0 : EINVAL;
    case VIDIOC_QBUF:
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
