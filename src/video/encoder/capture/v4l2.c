#include "encoder/capture/v4l2.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <libavutil/avutil.h>
#include <libavutil/time.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <unistd.h>

/* Buffers add no delay, because all filled ones are taken at once. With too few, the driver would
 * drop the newest frames while one is being encoded. */
#define BUFFER_COUNT 8
#define AGE_MAX_US 500000 /* an older timestamp is not trusted */

struct descriptor {
    struct v4l2_buffer buffer;
    struct v4l2_plane plane; /* filled with either API */
};

static bool is_multiplanar(const struct yk_v4l2 *device)
{
    return device->type == V4L2_BUF_TYPE_VIDEO_CAPTURE_MPLANE;
}

int yk_v4l2_ioctl(const struct yk_v4l2 *device, unsigned long request, void *argument)
{
    return TEMP_FAILURE_RETRY(ioctl(device->fd, request, argument)) < 0 ? AVERROR(errno) : 0;
}

int yk_v4l2_open(struct yk_v4l2 *device, const char *path)
{
    struct v4l2_capability info = {.version = 0};
    uint32_t capabilities;

    *device = (struct yk_v4l2){.fd = open(path, O_RDWR | O_NONBLOCK | O_NOCTTY | O_CLOEXEC)};
    if (device->fd < 0) {
        return AVERROR(errno);
    }
    if (yk_v4l2_ioctl(device, VIDIOC_QUERYCAP, &info) == AVERROR(ENODEV)) {
        return AVERROR(ENODEV);
    }
    capabilities = info.capabilities & V4L2_CAP_DEVICE_CAPS ? info.device_caps : info.capabilities;
    if (!(capabilities & (V4L2_CAP_VIDEO_CAPTURE | V4L2_CAP_VIDEO_CAPTURE_MPLANE)) ||
        !(capabilities & V4L2_CAP_STREAMING)) {
        return AVERROR(ENOTTY);
    }
    device->type = capabilities & V4L2_CAP_VIDEO_CAPTURE ? V4L2_BUF_TYPE_VIDEO_CAPTURE
                                                         : V4L2_BUF_TYPE_VIDEO_CAPTURE_MPLANE;
    (void)yk_v4l2_ioctl(device, VIDIOC_G_INPUT, &device->input);
    return 0;
}

void yk_v4l2_close(struct yk_v4l2 *device)
{
    if (device->map_count > 0) {
        (void)yk_v4l2_ioctl(device, VIDIOC_STREAMOFF, &device->type);
    }
    for (unsigned i = 0; i < device->map_count; i++) {
        munmap(device->maps[i].start, device->maps[i].size);
    }
    if (device->fd >= 0) {
        close(device->fd);
    }
    *device = (struct yk_v4l2){.fd = -1};
}

/* ---- formats */

int yk_v4l2_get_format(const struct yk_v4l2 *device, struct v4l2_pix_format *format)
{
    struct v4l2_format reply = {.type = device->type};
    const struct v4l2_pix_format_mplane *planar = &reply.fmt.pix_mp;
    int error = yk_v4l2_ioctl(device, VIDIOC_G_FMT, &reply);

    *format = reply.fmt.pix;
    if (is_multiplanar(device)) {
        *format = (struct v4l2_pix_format){.width = planar->width,
                                           .height = planar->height,
                                           .pixelformat = planar->pixelformat,
                                           .field = planar->field,
                                           .bytesperline = planar->plane_fmt[0].bytesperline,
                                           .colorspace = planar->colorspace,
                                           .ycbcr_enc = planar->ycbcr_enc,
                                           .quantization = planar->quantization,
                                           .xfer_func = planar->xfer_func};
    }
    return error;
}

int yk_v4l2_set_format(const struct yk_v4l2 *device, uint32_t fourcc, struct v4l2_area size)
{
    struct v4l2_format request = {.type = device->type, .fmt.raw_data = {0}};

    /* Both APIs begin with these members. */
    request.fmt.pix.width = size.width;
    request.fmt.pix.height = size.height;
    request.fmt.pix.pixelformat = fourcc;
    if (is_multiplanar(device)) {
        request.fmt.pix_mp.num_planes = 1;
    }
    return yk_v4l2_ioctl(device, VIDIOC_S_FMT, &request);
}

/* ---- buffers */

static int buffer_ioctl(const struct yk_v4l2 *device, unsigned long request, unsigned index,
                        struct descriptor *reply)
{
    struct v4l2_buffer *buffer = &reply->buffer;
    int error;

    *reply = (struct descriptor){
        .buffer = {.index = index, .type = device->type, .memory = V4L2_MEMORY_MMAP}};
    if (is_multiplanar(device)) {
        buffer->m.planes = &reply->plane;
        buffer->length = 1;
        return yk_v4l2_ioctl(device, request, buffer);
    }
    error = yk_v4l2_ioctl(device, request, buffer);
    reply->plane = (struct v4l2_plane){
        .bytesused = buffer->bytesused, .length = buffer->length, .m.mem_offset = buffer->m.offset};
    return error;
}

static int add_buffer(struct yk_v4l2 *device)
{
    unsigned index = device->map_count;
    struct descriptor reply;
    int error = buffer_ioctl(device, VIDIOC_QUERYBUF, index, &reply);
    void *start;

    if (error < 0) {
        return error;
    }
    /* Some drivers reject a read-only mapping. */
    start = mmap(NULL, reply.plane.length, PROT_READ | PROT_WRITE, MAP_SHARED, device->fd,
                 reply.plane.m.mem_offset);
    if (start == MAP_FAILED) {
        return AVERROR(errno);
    }
    device->maps[index].start = start;
    device->maps[index].size = reply.plane.length;
    device->map_count++;
    return buffer_ioctl(device, VIDIOC_QBUF, index, &reply);
}

int yk_v4l2_start(struct yk_v4l2 *device)
{
    struct v4l2_event_subscription events = {.type = V4L2_EVENT_SOURCE_CHANGE, .id = device->input};
    struct v4l2_requestbuffers request = {
        .count = BUFFER_COUNT, .type = device->type, .memory = V4L2_MEMORY_MMAP};
    int error = yk_v4l2_ioctl(device, VIDIOC_REQBUFS, &request);

    assert(device->map_count == 0);
    while (error == 0 && device->map_count < FFMIN(request.count, VIDEO_MAX_FRAME)) {
        error = add_buffer(device);
    }
    (void)yk_v4l2_ioctl(device, VIDIOC_SUBSCRIBE_EVENT, &events); /* USB devices have none */
    return error < 0 ? error : yk_v4l2_ioctl(device, VIDIOC_STREAMON, &device->type);
}

/* Drivers without a monotonic clock and loopback devices report arbitrary times. */
static int64_t capture_time(const struct v4l2_buffer *buffer)
{
    int64_t now = av_gettime_relative(), time;

    if ((buffer->flags & V4L2_BUF_FLAG_TIMESTAMP_MASK) != V4L2_BUF_FLAG_TIMESTAMP_MONOTONIC) {
        return now;
    }
    time = (int64_t)buffer->timestamp.tv_sec * AV_TIME_BASE + buffer->timestamp.tv_usec;
    return time <= now && time >= now - AGE_MAX_US ? time : now;
}

static int dequeue_one(const struct yk_v4l2 *device, struct yk_v4l2_batch *batch)
{
    struct yk_v4l2_buffer *buffer = &batch->buffers[batch->count];
    struct descriptor reply;
    int error = buffer_ioctl(device, VIDIOC_DQBUF, 0, &reply);
    unsigned index = reply.buffer.index;

    if (error < 0 || index >= device->map_count) {
        return error < 0 ? error : AVERROR(EIO);
    }
    *buffer = (struct yk_v4l2_buffer){
        .index = index, .field = reply.buffer.field, .time_us = capture_time(&reply.buffer)};
    if (!(reply.buffer.flags & V4L2_BUF_FLAG_ERROR) &&
        reply.plane.data_offset < reply.plane.bytesused &&
        reply.plane.bytesused <= device->maps[index].size) {
        buffer->data = device->maps[index].start + reply.plane.data_offset;
        buffer->size = reply.plane.bytesused - reply.plane.data_offset;
    }
    batch->count++;
    return 0;
}

int yk_v4l2_dequeue(const struct yk_v4l2 *device, int timeout_ms, struct yk_v4l2_batch *batch)
{
    struct pollfd ready = {.fd = device->fd, .events = POLLIN | POLLPRI};
    struct v4l2_event event;
    int error = 0;

    (void)poll(&ready, 1, timeout_ms);
    batch->count = 0;
    batch->has_source_change =
        (ready.revents & POLLPRI) && yk_v4l2_ioctl(device, VIDIOC_DQEVENT, &event) == 0;
    while (error == 0 && batch->count < device->map_count) {
        error = dequeue_one(device, batch);
    }
    if (error != AVERROR(EAGAIN)) {
        return error;
    }
    return batch->count == 0 && (ready.revents & POLLERR) ? AVERROR(EIO) : 0;
}

int yk_v4l2_requeue(const struct yk_v4l2 *device, const struct yk_v4l2_batch *batch)
{
    struct descriptor reply;
    int error = 0;

    for (unsigned i = 0; i < batch->count && error == 0; i++) {
        error = buffer_ioctl(device, VIDIOC_QBUF, batch->buffers[i].index, &reply);
    }
    return error;
}
