/* v4l2.h - a V4L2 capture device and its buffer queue. Hides the difference between the single-planar
 * and the multi-planar API. Functions that return int return 0 or a libav error. */
#pragma once

#include <linux/videodev2.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct yk_v4l2_buffer {
    unsigned index;
    uint8_t *data;
    size_t size; /* 0: damaged */
    enum v4l2_field field;
    int64_t time_us; /* of the capture, on the monotonic clock */
};

struct yk_v4l2_batch {
    struct yk_v4l2_buffer buffers[VIDEO_MAX_FRAME]; /* oldest first */
    unsigned count;
    bool has_source_change;
};

struct yk_v4l2 {
    int fd;
    enum v4l2_buf_type type;
    unsigned input; /* the selected connector */
    struct {
        uint8_t *start;
        size_t size;
    } maps[VIDEO_MAX_FRAME];
    unsigned map_count;
};

/* AVERROR(ENOTTY) if the file is not a video capture device. Call yk_v4l2_close in any case. */
int yk_v4l2_open(struct yk_v4l2 *device, const char *path);
void yk_v4l2_close(struct yk_v4l2 *device);
int yk_v4l2_ioctl(const struct yk_v4l2 *device, unsigned long request, void *argument);

int yk_v4l2_get_format(const struct yk_v4l2 *device, struct v4l2_pix_format *format);
/* The driver may substitute another format or size. */
int yk_v4l2_set_format(const struct yk_v4l2 *device, uint32_t fourcc, struct v4l2_area size);

int yk_v4l2_start(struct yk_v4l2 *device);
/* Waits for a buffer or an event, and takes all filled buffers. The batch is empty after a timeout. */
int yk_v4l2_dequeue(const struct yk_v4l2 *device, int timeout_ms, struct yk_v4l2_batch *batch);
/* Returns the buffers to the driver, which overwrites their data. */
int yk_v4l2_requeue(const struct yk_v4l2 *device, const struct yk_v4l2_batch *batch);
