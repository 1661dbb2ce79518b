/* desktop_grab.h - reads the screen of an X server, at its current size and with the pointer.
 * Functions that return int return 0 or a libav error. */
#pragma once

#include <libavutil/frame.h>
#include <stdbool.h>
#include <xcb/xcb.h>

struct yk_grabber {
    xcb_connection_t *connection;
    const xcb_screen_t *screen;
    enum AVPixelFormat format;
    bool draws_pointer;
};

/* Connects to $DISPLAY, so call it outside the sandbox. ECONNREFUSED if that fails, and ENOTSUP for
 * an unsupported color depth. Call yk_grabber_close in any case. */
int yk_grabber_open(struct yk_grabber *grabber);
void yk_grabber_close(struct yk_grabber *grabber);
/* Fills an empty frame, except for its pts. ECONNRESET if the server is gone, EACCES if it does not
 * provide its screen, and EFBIG above the size limit. */
int yk_grabber_read(const struct yk_grabber *grabber, AVFrame *frame);
