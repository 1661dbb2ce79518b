/* desktop_grab.h - reads the screen of an X server, at its current size and with the pointer.
 * Functions that return int return 0 or a libav error. */
#pragma once

#include <libavutil/frame.h>
#include <stdbool.h>
#include <xcb/xcb.h>
#include <xcb/xfixes.h>

struct yk_grabber {
    xcb_connection_t *connection;
    const xcb_screen_t *screen;
    enum AVPixelFormat format;
    bool draws_pointer;
    xcb_xfixes_get_cursor_image_reply_t *cursor; /* for the current frame; NULL: none */
    uint8_t *shared;    /* memory that the server writes the screen to; NULL: it sends it */
    uint32_t segment;   /* the server's name for that memory */
    AVBufferPool *pool; /* of converted frames */
    size_t pool_size;   /* of each */
};

/* Connects to $DISPLAY, so call it outside the sandbox. ECONNREFUSED if that fails, and ENOTSUP for
 * an unsupported color depth. Call yk_grabber_close in any case. */
int yk_grabber_open(struct yk_grabber *grabber);
void yk_grabber_close(struct yk_grabber *grabber);
/* Fills an empty frame, except for its pts, as RGB or with the BT.601 matrix. ECONNRESET if the server is gone, EACCES if it does not
 * provide its screen, and EFBIG above the size limit. */
int yk_grabber_read(struct yk_grabber *grabber, AVFrame *frame);
