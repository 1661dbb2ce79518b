#include "encoder/desktop/desktop_grab.h"

#include <errno.h>
#include <libavutil/imgutils.h>
#include <libavutil/pixdesc.h>
#include <libyuv/convert.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <unistd.h>
#include <xcb/shm.h>

#include "encoder/decoder.h"

#define ATTEMPTS 5 /* a read fails if the screen shrinks after its size was queried */
/* The sandbox forbids attaching more later. Only the pages that are used take memory. */
#define SHARED_SIZE ((size_t)YK_VIDEO_MEGAPIXELS_MAX * 1000000 * 4)
#define ALIGNMENT 64

static const struct {
    uint8_t depth, bits_per_pixel;
    enum AVPixelFormat lsb_first, msb_first;
} formats[] = {
    {32, 32, AV_PIX_FMT_BGR0, AV_PIX_FMT_0RGB},
    {30, 32, AV_PIX_FMT_X2RGB10LE, AV_PIX_FMT_NONE},
    {24, 32, AV_PIX_FMT_BGR0, AV_PIX_FMT_0RGB},
    {24, 24, AV_PIX_FMT_BGR24, AV_PIX_FMT_RGB24},
    {16, 16, AV_PIX_FMT_RGB565LE, AV_PIX_FMT_RGB565BE},
    {15, 16, AV_PIX_FMT_RGB555LE, AV_PIX_FMT_RGB555BE},
};

static enum AVPixelFormat format_of(const xcb_setup_t *setup, uint8_t depth)
{
    for (xcb_format_iterator_t listed = xcb_setup_pixmap_formats_iterator(setup); listed.rem > 0;
         xcb_format_next(&listed)) {
        for (size_t i = 0; i < FF_ARRAY_ELEMS(formats) && listed.data->depth == depth; i++) {
            if (formats[i].depth == depth &&
                formats[i].bits_per_pixel == listed.data->bits_per_pixel) {
                return setup->image_byte_order == XCB_IMAGE_ORDER_LSB_FIRST ? formats[i].lsb_first
                                                                            : formats[i].msb_first;
            }
        }
    }
    return AV_PIX_FMT_NONE;
}

static bool enable_xfixes(xcb_connection_t *connection)
{
    const xcb_query_extension_reply_t *extension =
        xcb_get_extension_data(connection, &xcb_xfixes_id);

    if (extension == NULL || !extension->present) {
        return false;
    }
    free(xcb_xfixes_query_version_reply(connection, xcb_xfixes_query_version(connection, 1, 0),
                                        NULL));
    return true;
}

/* MIT-SHM 1.2 takes a descriptor, which only a local connection can pass. */
static bool can_share(xcb_connection_t *connection)
{
    const xcb_query_extension_reply_t *extension = xcb_get_extension_data(connection, &xcb_shm_id);
    xcb_shm_query_version_reply_t *version;
    int family = 0;
    bool is_supported;

    getsockopt(xcb_get_file_descriptor(connection), SOL_SOCKET, SO_DOMAIN, &family,
               &(socklen_t){sizeof family});
    if (family != AF_UNIX || extension == NULL || !extension->present) {
        return false;
    }
    version = xcb_shm_query_version_reply(connection, xcb_shm_query_version(connection), NULL);
    is_supported = version != NULL && (version->major_version > 1 || version->minor_version >= 2);
    free(version);
    return is_supported;
}

/* Xwayland refuses to send its empty root window, but would copy it to shared memory. */
static bool is_readable(const struct yk_grabber *grabber)
{
    xcb_get_image_reply_t *pixel =
        xcb_get_image_reply(grabber->connection,
                            xcb_get_image(grabber->connection, XCB_IMAGE_FORMAT_Z_PIXMAP,
                                          grabber->screen->root, 0, 0, 1, 1, UINT32_MAX),
                            NULL);
    bool has_pixel = pixel != NULL;

    free(pixel);
    return has_pixel;
}

/* After a failure, the server sends each frame through the socket. */
static void share_memory(struct yk_grabber *grabber)
{
    xcb_connection_t *connection = grabber->connection;
    int file =
        can_share(connection) && is_readable(grabber) ? memfd_create("desktop", MFD_CLOEXEC) : -1;
    void *memory = file < 0 || ftruncate(file, SHARED_SIZE) != 0
                       ? MAP_FAILED
                       : mmap(NULL, SHARED_SIZE, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    xcb_generic_error_t *error;

    if (memory == MAP_FAILED) {
        if (file >= 0) {
            close(file);
        }
        return;
    }
    grabber->segment = xcb_generate_id(connection);
    error = xcb_request_check(/* XCB closes the file */
                              connection,
                              xcb_shm_attach_fd_checked(connection, grabber->segment, file, 0));
    if (error == NULL) {
        grabber->shared = memory;
    } else {
        munmap(memory, SHARED_SIZE);
    }
    free(error);
}

int yk_grabber_open(struct yk_grabber *grabber)
{
    xcb_screen_iterator_t screens;
    const xcb_setup_t *setup;
    int number = 0;

    *grabber = (struct yk_grabber){.connection = xcb_connect(NULL, &number)};
    if (xcb_connection_has_error(grabber->connection)) { /* also if that screen does not exist */
        return AVERROR(ECONNREFUSED);
    }
    setup = xcb_get_setup(grabber->connection);
    for (screens = xcb_setup_roots_iterator(setup); number > 0; number--) {
        xcb_screen_next(&screens);
    }
    grabber->screen = screens.data;
    grabber->format = format_of(setup, screens.data->root_depth);
    if (grabber->format == AV_PIX_FMT_NONE) {
        return AVERROR(ENOTSUP);
    }
    grabber->draws_pointer = av_pix_fmt_desc_get(grabber->format)->comp[0].depth == 8 &&
                             enable_xfixes(grabber->connection);
    share_memory(grabber);
    return 0;
}

void yk_grabber_close(struct yk_grabber *grabber)
{
    xcb_disconnect(grabber->connection);
    if (grabber->shared != NULL) {
        munmap(grabber->shared, SHARED_SIZE);
    }
    free(grabber->cursor);
    av_buffer_pool_uninit(&grabber->pool);
    *grabber = (struct yk_grabber){.connection = NULL};
}

/* ---- the pointer */

/* The cursor's pixels are premultiplied ARGB. */
static void blend(AVFrame *frame, const xcb_xfixes_get_cursor_image_reply_t *cursor)
{
    const AVComponentDescriptor *rgb = av_pix_fmt_desc_get(frame->format)->comp;
    const uint32_t *pixels = xcb_xfixes_get_cursor_image_cursor_image(cursor);
    int left = cursor->x - cursor->xhot, top = cursor->y - cursor->yhot;

    for (ptrdiff_t y = FFMAX(top, 0); y < FFMIN(top + cursor->height, frame->height); y++) {
        for (ptrdiff_t x = FFMAX(left, 0); x < FFMIN(left + cursor->width, frame->width); x++) {
            uint32_t pixel = pixels[(y - top) * cursor->width + x - left];
            int transparency = 255 - (int)(pixel >> 24);

            for (int i = 0; i < 3; i++) {
                uint8_t *level =
                    frame->data[0] + y * frame->linesize[0] + x * rgb[i].step + rgb[i].offset;

                *level =
                    av_clip_uint8((uint8_t)(pixel >> (16 - 8 * i)) + *level * transparency / 255);
            }
        }
    }
}

/* Returns NULL when no pointer is to be drawn. The caller frees it. */
static xcb_xfixes_get_cursor_image_reply_t *read_pointer(const struct yk_grabber *grabber)
{
    xcb_connection_t *connection = grabber->connection;
    xcb_query_pointer_cookie_t query = xcb_query_pointer(connection, grabber->screen->root);
    xcb_xfixes_get_cursor_image_reply_t *cursor = xcb_xfixes_get_cursor_image_reply(
        connection, xcb_xfixes_get_cursor_image(connection), NULL);
    xcb_query_pointer_reply_t *pointer = xcb_query_pointer_reply(connection, query, NULL);

    if (pointer == NULL || !pointer->same_screen ||
        (cursor != NULL && cursor->length < (uint32_t)cursor->width * cursor->height)) {
        free(cursor);
        cursor = NULL;
    }
    free(pointer);
    return cursor;
}

/* ---- the screen */

/* Also reads the pointer, in the same round trip, so that no wait follows the pixels. */
static int read_size(struct yk_grabber *grabber, AVFrame *frame)
{
    xcb_connection_t *connection = grabber->connection;
    xcb_get_geometry_cookie_t request = xcb_get_geometry(connection, grabber->screen->root);
    xcb_get_geometry_reply_t *size;

    free(grabber->cursor);
    grabber->cursor = grabber->draws_pointer ? read_pointer(grabber) : NULL;
    size = xcb_get_geometry_reply(connection, request, NULL);
    if (size == NULL) {
        return AVERROR(EACCES);
    }
    frame->width = size->width;
    frame->height = size->height;
    free(size);
    return (int64_t)frame->width * frame->height > YK_VIDEO_MEGAPIXELS_MAX * INT64_C(1000000)
               ? AVERROR(EFBIG)
               : 0;
}

/* libyuv is eight times as fast as FFmpeg's scaler, but has only the BT.601 matrix. */
static int convert(struct yk_grabber *grabber, const AVFrame *screen, AVFrame *frame)
{
    int size = av_image_get_buffer_size(AV_PIX_FMT_YUV420P, frame->width, frame->height, ALIGNMENT);

    if (size < 0) {
        return size;
    }
    if (grabber->pool_size != (size_t)size) {
        av_buffer_pool_uninit(&grabber->pool);
        grabber->pool_size = (size_t)size;
        grabber->pool = av_buffer_pool_init(grabber->pool_size + ALIGNMENT, NULL);
    }
    if (grabber->pool == NULL || (frame->buf[0] = av_buffer_pool_get(grabber->pool)) == NULL) {
        return AVERROR(ENOMEM);
    }
    frame->format = AV_PIX_FMT_YUV420P;
    frame->colorspace = AVCOL_SPC_BT470BG;
    frame->color_range = AVCOL_RANGE_MPEG;
    av_image_fill_arrays(frame->data, frame->linesize, frame->buf[0]->data, frame->format,
                         frame->width, frame->height, ALIGNMENT);
    ARGBToI420(screen->data[0], screen->linesize[0], frame->data[0], frame->linesize[0],
               frame->data[1], frame->linesize[1], frame->data[2], frame->linesize[2], frame->width,
               frame->height);
    return 0;
}

static int copy(const AVFrame *screen, AVFrame *frame)
{
    int error;

    frame->format = screen->format;
    frame->colorspace = AVCOL_SPC_RGB;
    frame->color_range = AVCOL_RANGE_JPEG;
    error = av_frame_get_buffer(frame, 0);
    return error < 0 ? error : av_frame_copy(frame, screen);
}

/* Draws the pointer into `pixels`, and fills the frame, whose size is set. */
static int use_pixels(struct yk_grabber *grabber, uint8_t *pixels, int64_t size, AVFrame *frame)
{
    AVFrame screen = {.data = {pixels},
                      .linesize = {frame->height > 0 ? (int)(size / frame->height) : 0},
                      .format = grabber->format,
                      .width = frame->width,
                      .height = frame->height};

    if (screen.linesize[0] < av_image_get_linesize(grabber->format, frame->width, 0)) {
        return AVERROR(EACCES);
    }
    if (grabber->cursor != NULL) {
        blend(&screen, grabber->cursor);
    }
    return grabber->format == AV_PIX_FMT_BGR0 ? convert(grabber, &screen, frame)
                                              : copy(&screen, frame);
}

static int read_pixels(struct yk_grabber *grabber, AVFrame *frame)
{
    xcb_connection_t *connection = grabber->connection;
    uint16_t width = (uint16_t)frame->width, height = (uint16_t)frame->height;
    xcb_window_t root = grabber->screen->root;
    int error = AVERROR(EACCES);

    if (grabber->shared != NULL) {
        xcb_shm_get_image_reply_t *image = xcb_shm_get_image_reply(
            connection,
            xcb_shm_get_image(connection, root, 0, 0, width, height, UINT32_MAX,
                              XCB_IMAGE_FORMAT_Z_PIXMAP, grabber->segment, 0),
            NULL);

        if (image != NULL && image->size <= SHARED_SIZE) {
            error = use_pixels(grabber, grabber->shared, image->size, frame);
        }
        free(image);
    } else {
        xcb_get_image_reply_t *image =
            xcb_get_image_reply(connection,
                                xcb_get_image(connection, XCB_IMAGE_FORMAT_Z_PIXMAP, root, 0, 0,
                                              width, height, UINT32_MAX),
                                NULL);

        if (image != NULL) {
            error = use_pixels(grabber, xcb_get_image_data(image), xcb_get_image_data_length(image),
                               frame);
        }
        free(image);
    }
    return error;
}

int yk_grabber_read(struct yk_grabber *grabber, AVFrame *frame)
{
    xcb_generic_event_t *event;
    int error = AVERROR(EACCES);

    frame->sample_aspect_ratio = av_make_q(1, 1);
    for (int i = 0; i < ATTEMPTS && error == AVERROR(EACCES); i++) {
        error = read_size(grabber, frame);
        error = error < 0 ? error : read_pixels(grabber, frame);
    }
    /* Every client receives some events, such as keyboard changes. */
    while ((event = xcb_poll_for_queued_event(grabber->connection)) != NULL) {
        free(event);
    }
    return xcb_connection_has_error(grabber->connection) ? AVERROR(ECONNRESET) : error;
}
