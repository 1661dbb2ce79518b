#include "encoder/desktop/desktop_grab.h"

#include <errno.h>
#include <libavutil/imgutils.h>
#include <libavutil/pixdesc.h>
#include <libavutil/time.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <unistd.h>
#include <xcb/shm.h>

#include "encoder/decoder.h"

#define ATTEMPTS 5 /* a read fails if the screen shrinks after its size was queried */
/* The sandbox forbids attaching more later. Only the pages that are used take memory. */
#define SHARED_SIZE ((size_t)YK_VIDEO_MEGAPIXELS_MAX * 1000000 * 4)
#define SCAN_PERIOD_US 1000000
#define XFIXES_REGIONS 2 /* the version that has them */

struct rows {
    int top, bottom; /* none unless top < bottom */
};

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

static bool has_extension(xcb_connection_t *connection, xcb_extension_t *id)
{
    const xcb_query_extension_reply_t *extension = xcb_get_extension_data(connection, id);

    return extension != NULL && extension->present;
}

/* An extension works only after its version was queried. The server sends one event for any number
 * of changes between two reads. */
static void enable_extensions(struct yk_grabber *grabber)
{
    xcb_connection_t *connection = grabber->connection;

    if (!has_extension(connection, &xcb_xfixes_id)) {
        return;
    }
    xcb_discard_reply(connection, xcb_xfixes_query_version(connection, XFIXES_REGIONS, 0).sequence);
    grabber->draws_pointer = av_pix_fmt_desc_get(grabber->format)->comp[0].depth == 8;
    if (has_extension(connection, &xcb_damage_id)) {
        xcb_discard_reply(connection, xcb_damage_query_version(connection, 1, 0).sequence);
        grabber->region = xcb_generate_id(connection);
        grabber->damage = xcb_generate_id(connection);
        xcb_xfixes_create_region(connection, grabber->region, 0, NULL);
        xcb_damage_create(connection, grabber->damage, grabber->screen->root,
                          XCB_DAMAGE_REPORT_LEVEL_NON_EMPTY);
    }
}

/* MIT-SHM 1.2 takes a descriptor, which only a local connection can pass. */
static bool can_share(xcb_connection_t *connection)
{
    xcb_shm_query_version_reply_t *version;
    int family = 0;
    bool is_supported;

    getsockopt(xcb_get_file_descriptor(connection), SOL_SOCKET, SO_DOMAIN, &family,
               &(socklen_t){sizeof family});
    if (family != AF_UNIX || !has_extension(connection, &xcb_shm_id)) {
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

int yk_grabber_open(struct yk_grabber *grabber, int socket)
{
    xcb_screen_iterator_t screens;
    const xcb_setup_t *setup;
    int number = 0;

    *grabber = (struct yk_grabber){.connection = socket >= 0 ? xcb_connect_to_fd(socket, NULL)
                                                             : xcb_connect(NULL, &number)};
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
    enable_extensions(grabber);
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
    yk_desktop_picture_free(&grabber->picture);
    *grabber = (struct yk_grabber){.connection = NULL};
}

/* ---- the pointer */

/* The cursor's pixels are premultiplied ARGB. `frame` begins at `first_row` of the screen. */
static void blend(AVFrame *frame, int first_row, const xcb_xfixes_get_cursor_image_reply_t *cursor)
{
    const AVComponentDescriptor *rgb = av_pix_fmt_desc_get(frame->format)->comp;
    const uint32_t *pixels = xcb_xfixes_get_cursor_image_cursor_image(cursor);
    int left = cursor->x - cursor->xhot, top = cursor->y - cursor->yhot - first_row;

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

/* ---- changes */

static void add_rows(struct rows *rows, int top, int count)
{
    if (count > 0) {
        *rows = (struct rows){FFMIN(rows->top, top), FFMAX(rows->bottom, top + count)};
    }
}

static void follow_pointer(struct yk_grabber *grabber, struct rows *rows)
{
    xcb_xfixes_get_cursor_image_reply_t *old = grabber->cursor, *new = read_pointer(grabber);
    bool is_same = old != NULL && new != NULL && old->x == new->x && old->y == new->y &&
                   old->cursor_serial == new->cursor_serial;

    if (!is_same && old != NULL) {
        add_rows(rows, old->y - old->yhot, old->height);
    }
    if (!is_same && new != NULL) {
        add_rows(rows, new->y - new->yhot, new->height);
    }
    free(old);
    grabber->cursor = new;
}

/* Reads size, damage and pointer in one round trip, so that no wait follows the pixels. */
static int read_changes(struct yk_grabber *grabber, struct rows *rows)
{
    xcb_connection_t *connection = grabber->connection;
    xcb_get_geometry_cookie_t request = xcb_get_geometry(connection, grabber->screen->root);
    xcb_xfixes_fetch_region_cookie_t fetch = {0};
    xcb_xfixes_fetch_region_reply_t *damage = NULL;
    xcb_get_geometry_reply_t *size;
    int error = AVERROR(EACCES);

    if (grabber->damage != XCB_NONE) {
        xcb_damage_subtract(connection, grabber->damage, XCB_NONE, grabber->region);
        fetch = xcb_xfixes_fetch_region(connection, grabber->region);
    }
    if (grabber->draws_pointer) {
        follow_pointer(grabber, rows);
    }
    if (grabber->damage != XCB_NONE) {
        damage = xcb_xfixes_fetch_region_reply(connection, fetch, NULL);
    }
    size = xcb_get_geometry_reply(connection, request, NULL);
    if (size != NULL) {
        const int mask = grabber->crops_to_even ? ~1 : ~0;

        error = (int64_t)size->width * size->height > YK_VIDEO_MEGAPIXELS_MAX * INT64_C(1000000)
                    ? AVERROR(EFBIG)
                    : yk_desktop_picture_resize(&grabber->picture, grabber->format,
                                                size->width & mask, size->height & mask);
    }
    if (damage == NULL || grabber->picture.is_empty) {
        add_rows(rows, 0, UINT16_MAX);
    } else {
        add_rows(rows, damage->extents.y, damage->extents.height);
    }
    free(damage);
    free(size);
    return error;
}

void yk_grabber_wait(struct yk_grabber *grabber, int64_t until)
{
    struct pollfd server = {.fd = xcb_get_file_descriptor(grabber->connection), .events = POLLIN};
    xcb_generic_event_t *event = xcb_poll_for_queued_event(grabber->connection);

    if (event == NULL) {
        poll(&server, 1, (int)((FFMAX(until - av_gettime_relative(), 0) + 999) / 1000));
    }
    do {
        free(event);
    } while ((event = xcb_poll_for_event(grabber->connection)) != NULL);
}

/* ---- pixels */

/* Draws the pointer into `pixels`. Returns 1 if they change the picture. */
static int use_pixels(struct yk_grabber *grabber, uint8_t *pixels, int64_t size, struct rows rows)
{
    AVFrame screen = {.data = {pixels},
                      .linesize = {(int)(size / (rows.bottom - rows.top))},
                      .format = grabber->format,
                      .width = grabber->picture.frame->width,
                      .height = rows.bottom - rows.top};

    if (screen.linesize[0] < av_image_get_linesize(grabber->format, screen.width, 0)) {
        return AVERROR(EACCES);
    }
    if (grabber->cursor != NULL) {
        blend(&screen, rows.top, grabber->cursor);
    }
    return yk_desktop_picture_update(&grabber->picture, &screen, rows.top);
}

/* Reads pairs of rows, which share their chroma. Returns 1 if they change the picture. */
static int read_pixels(struct yk_grabber *grabber, struct rows wanted)
{
    xcb_connection_t *connection = grabber->connection;
    const AVFrame *frame = grabber->picture.frame;
    struct rows rows = {FFMAX(wanted.top, 0) & ~1, FFMIN(FFALIGN(wanted.bottom, 2), frame->height)};
    uint16_t width = (uint16_t)frame->width, height = (uint16_t)(rows.bottom - rows.top);
    xcb_window_t root = grabber->screen->root;
    int result = AVERROR(EACCES);

    if (rows.top >= rows.bottom) {
        return 0;
    }
    if (grabber->shared != NULL) {
        xcb_shm_get_image_reply_t *image = xcb_shm_get_image_reply(
            connection,
            xcb_shm_get_image(connection, root, 0, (int16_t)rows.top, width, height, UINT32_MAX,
                              XCB_IMAGE_FORMAT_Z_PIXMAP, grabber->segment, 0),
            NULL);

        if (image != NULL && image->size <= SHARED_SIZE) {
            result = use_pixels(grabber, grabber->shared, image->size, rows);
        }
        free(image);
    } else {
        xcb_get_image_reply_t *image =
            xcb_get_image_reply(connection,
                                xcb_get_image(connection, XCB_IMAGE_FORMAT_Z_PIXMAP, root, 0,
                                              (int16_t)rows.top, width, height, UINT32_MAX),
                                NULL);

        if (image != NULL) {
            result = use_pixels(grabber, xcb_get_image_data(image),
                                xcb_get_image_data_length(image), rows);
        }
        free(image);
    }
    return result;
}

/* Reads all rows but the reported ones. Returns 1 if they change the picture. */
static int scan(struct yk_grabber *grabber, struct rows reported)
{
    int above = read_pixels(grabber, (struct rows){0, reported.top & ~1});

    if (above < 0 || reported.top >= reported.bottom) {
        return above;
    }

    int below = read_pixels(grabber, (struct rows){FFALIGN(reported.bottom, 2), UINT16_MAX});

    return below != 0 ? below : above;
}

int yk_grabber_read(struct yk_grabber *grabber, enum yk_grab *grab)
{
    int64_t now = av_gettime_relative();
    bool is_polling = now < grabber->polls_until;
    struct rows reported = {UINT16_MAX, 0};
    int result = AVERROR(EACCES);

    for (int i = 0; i < ATTEMPTS && result == AVERROR(EACCES); i++) {
        result = read_changes(grabber, &reported);
        result = result < 0 ? result : read_pixels(grabber, reported);
    }
    if (result >= 0 && (is_polling || now >= grabber->next_scan_at)) {
        int found = scan(grabber, reported);

        grabber->next_scan_at = now + SCAN_PERIOD_US;
        if (found > 0) {
            grabber->polls_until = now + SCAN_PERIOD_US;
        }
        /* After a failure, some rows may have changed. The next read finds the new size. */
        result |= found != 0;
    }
    *grab = result > 0                                     ? YK_GRAB_CHANGED
            : is_polling || reported.top < reported.bottom ? YK_GRAB_REDRAWN
                                                           : YK_GRAB_IDLE;
    return xcb_connection_has_error(grabber->connection) ? AVERROR(ECONNRESET) : FFMIN(result, 0);
}
