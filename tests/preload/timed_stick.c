/* timed_stick.so - makes /dev/video0 a USB capture stick with the timing of uvcvideo, for yoke,
 * FFmpeg or GStreamer under LD_PRELOAD. It has one YUYV mode. Frame N starts on the cable at N / RATE
 * seconds of the monotonic clock, has N in its stamp, and is complete 0.9 frames later.
 *
 * TIMED_STICK="WIDTH HEIGHT LISTED-RATE RATE PICTURES". The file has room for the buffers, and then
 * the pictures, which are played forward and backward. */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <linux/videodev2.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#include "stamp.h"

#define BUFFERS 8
#define SLOT_SIZE ((size_t)4 << 20) /* of a buffer or picture in the file */
#define TRANSFER_FRAMES 0.9
#define BLACK 16
#define WHITE 235
#define NO_COLOUR 128

static struct v4l2_pix_format format = {
    .pixelformat = V4L2_PIX_FMT_YUYV, .field = V4L2_FIELD_NONE, .colorspace = V4L2_COLORSPACE_SRGB};
static struct v4l2_fract listed_interval = {.numerator = 1};
static double rate;
static unsigned picture_count;
static uint8_t *slots;

/* The empty buffers. A frame that starts while there is none is lost. */
static struct {
    unsigned index;
    int64_t first_frame;
} queue[BUFFERS];
static atomic_uint queued, taken;
static int64_t next_frame;

static double now_s(void)
{
    struct timespec now;

    clock_gettime(CLOCK_MONOTONIC, &now);
    return (double)now.tv_sec + (double)now.tv_nsec / 1e9;
}

static int describe(struct v4l2_capability *info)
{
    const char *text = getenv("TIMED_STICK");

    if (text == NULL || sscanf(text, "%u %u %u %lf %u", &format.width, &format.height,
                               &listed_interval.denominator, &rate, &picture_count) != 5) {
        return ENODEV;
    }
    format.bytesperline = 2 * format.width;
    format.sizeimage = format.bytesperline * format.height;
    *info = (struct v4l2_capability){.driver = "uvcvideo",
                                     .capabilities = V4L2_CAP_VIDEO_CAPTURE | V4L2_CAP_STREAMING};
    return 0;
}

/* ---- buffers */

static int allocate(int fd, struct v4l2_requestbuffers *request)
{
    if (slots == NULL) {
        slots = mmap(NULL, (BUFFERS + picture_count) * SLOT_SIZE, PROT_READ | PROT_WRITE,
                     MAP_SHARED, fd, 0);
    }
    queued = taken = 0;
    request->count = MIN(request->count, BUFFERS);
    return slots == MAP_FAILED ? ENOMEM : request->memory == V4L2_MEMORY_MMAP ? 0 : EINVAL;
}

static void paint(uint8_t *buffer, int64_t frame)
{
    const size_t cycle = MAX(2 * picture_count - 2, 1), phase = (size_t)frame % cycle;
    const uint64_t stamp = stamp_of((uint64_t)frame);
    uint8_t *row = buffer + (size_t)(format.height - STAMP_HEIGHT) * format.bytesperline;

    memcpy(buffer, slots + (BUFFERS + MIN(phase, cycle - phase)) * SLOT_SIZE, format.sizeimage);
    for (size_t x = 0; x < format.width; x++) {
        row[2 * x] =
            stamp >> (STAMP_CELLS - 1 - x * STAMP_CELLS / format.width) & 1 ? WHITE : BLACK;
        row[2 * x + 1] = NO_COLOUR;
    }
    for (size_t y = 1; y < STAMP_HEIGHT; y++) {
        memcpy(row + y * format.bytesperline, row, format.bytesperline);
    }
}

static int enqueue(struct v4l2_buffer *buffer)
{
    queue[queued % BUFFERS].index = buffer->index;
    queue[queued % BUFFERS].first_frame = (int64_t)(now_s() * rate) + 1;
    queued++;
    buffer->flags |= V4L2_BUF_FLAG_QUEUED;
    return 0;
}

/* poll() does not wait for a file, so a non-blocking reader is refused once, and then waits here. */
static int dequeue(int fd, struct v4l2_buffer *buffer)
{
    static bool was_refused;
    const int64_t frame = MAX(next_frame, queue[taken % BUFFERS].first_frame);
    const int64_t start_us = (int64_t)((double)frame / rate * 1e6);
    const double complete_at = ((double)frame + TRANSFER_FRAMES) / rate;
    double rest;

    was_refused = complete_at > now_s() && !was_refused && (fcntl(fd, F_GETFL) & O_NONBLOCK);
    if (was_refused || taken == queued) {
        return EAGAIN;
    }
    buffer->index = queue[taken++ % BUFFERS].index;
    paint(slots + buffer->index * SLOT_SIZE, frame);
    while ((rest = complete_at - now_s()) > 0) {
        usleep((useconds_t)(rest * 1e6) + 1);
    }
    buffer->bytesused = buffer->length = format.sizeimage;
    buffer->field = V4L2_FIELD_NONE;
    buffer->sequence = (unsigned)frame;
    buffer->flags = V4L2_BUF_FLAG_TIMESTAMP_MONOTONIC | V4L2_BUF_FLAG_TSTAMP_SRC_SOE;
    buffer->timestamp =
        (struct timeval){(time_t)(start_us / 1000000), (suseconds_t)(start_us % 1000000)};
    next_frame = frame + 1;
    return 0;
}

/* ---- requests */

/* The argument of each begins with the index of an entry, and each list has one. */
static int list(unsigned request, void *argument)
{
    struct v4l2_frmsizeenum *size = argument;
    struct v4l2_frmivalenum *interval = argument;

    if (*(unsigned *)argument != 0) {
        return EINVAL;
    }
    if (request == VIDIOC_ENUM_FMT) {
        ((struct v4l2_fmtdesc *)argument)->pixelformat = format.pixelformat;
    } else if (request == VIDIOC_ENUM_FRAMESIZES) {
        size->type = V4L2_FRMSIZE_TYPE_DISCRETE;
        size->discrete = (struct v4l2_frmsize_discrete){format.width, format.height};
        return size->pixel_format == format.pixelformat ? 0 : EINVAL;
    } else if (request == VIDIOC_ENUM_FRAMEINTERVALS) {
        interval->type = V4L2_FRMIVAL_TYPE_DISCRETE;
        interval->discrete = listed_interval;
        return interval->pixel_format == format.pixelformat ? 0 : EINVAL;
    }
    return 0;
}

/* Returns 0 or an errno. */
static int handle(int fd, unsigned request, void *argument)
{
    struct v4l2_buffer *buffer = argument;

    switch (request) {
    case VIDIOC_QUERYCAP:
        return describe(argument);
    case VIDIOC_ENUMINPUT:
    case VIDIOC_ENUM_FMT:
    case VIDIOC_ENUM_FRAMESIZES:
    case VIDIOC_ENUM_FRAMEINTERVALS:
        return list(request, argument);
    case VIDIOC_G_INPUT:
        *(int *)argument = 0;
        return 0;
    case VIDIOC_G_FMT:
    case VIDIOC_S_FMT:
    case VIDIOC_TRY_FMT:
        ((struct v4l2_format *)argument)->fmt.pix = format;
        return 0;
    case VIDIOC_G_PARM:
    case VIDIOC_S_PARM:
        ((struct v4l2_streamparm *)argument)->parm.capture = (struct v4l2_captureparm){
            .capability = V4L2_CAP_TIMEPERFRAME, .timeperframe = listed_interval};
        return 0;
    case VIDIOC_REQBUFS:
        return allocate(fd, argument);
    case VIDIOC_QUERYBUF:
        buffer->length = format.sizeimage;
        buffer->m.offset = (unsigned)(buffer->index * SLOT_SIZE);
        return 0;
    case VIDIOC_QBUF:
        return enqueue(buffer);
    case VIDIOC_DQBUF:
        return dequeue(fd, buffer);
    case VIDIOC_S_INPUT:
    case VIDIOC_STREAMON:
    case VIDIOC_STREAMOFF:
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
    errno = handle(fd, (unsigned)request, argument);
    return errno == 0 ? 0 : -1;
}

/* GStreamer opens only a character device. */
int stat64(const char *path, struct stat64 *info)
{
    int result = fstatat64(AT_FDCWD, path, info, 0);

    if (result == 0 && strcmp(path, "/dev/video0") == 0) {
        info->st_mode = (info->st_mode & ALLPERMS) | S_IFCHR;
    }
    return result;
}
