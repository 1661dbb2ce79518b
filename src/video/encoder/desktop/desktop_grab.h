/* desktop_grab.h - reads what changes on the screen of an X server, including size and pointer.
 * Functions that return int return 0 or a libav error. */
#pragma once

#include <xcb/damage.h>

#include "encoder/desktop/desktop_picture.h"

enum yk_grab {
    YK_GRAB_IDLE,
    YK_GRAB_REDRAWN, /* pixels had to be read, but are the same */
    YK_GRAB_CHANGED,
};

struct yk_grabber {
    xcb_connection_t *connection;
    const xcb_screen_t *screen;
    enum AVPixelFormat format;
    bool draws_pointer;
    bool crops_to_even; /* set by the owner; H.264 needs even sides, and scaling would blur */
    xcb_xfixes_get_cursor_image_reply_t *cursor; /* for the current frame; NULL: none */
    uint8_t *shared;            /* memory that the server writes the screen to; NULL: it sends it */
    uint32_t segment;           /* the server's name for that memory */
    xcb_damage_damage_t damage; /* XCB_NONE: the server reports no changes */
    xcb_xfixes_region_t region; /* receives the damage */
    int64_t next_scan_at;       /* for changes that the server did not report */
    int64_t polls_until;        /* there was one, so the whole screen is read each time */
    struct yk_desktop_picture picture;
};

/* Takes a connected socket, or with -1 connects to $DISPLAY. Call it outside the sandbox.
 * ECONNREFUSED if that fails, and ENOTSUP for an unsupported color depth. Call yk_grabber_close in
 * any case. */
int yk_grabber_open(struct yk_grabber *grabber, int socket);
void yk_grabber_close(struct yk_grabber *grabber);
/* Returns when something was drawn, or at `until` on the clock of av_gettime_relative. The pointer
 * does not end the wait. */
void yk_grabber_wait(struct yk_grabber *grabber, int64_t until);
/* Updates `picture`. ECONNRESET if the server is gone, EACCES if it does not provide its screen, and
 * EFBIG above the size limit. */
int yk_grabber_read(struct yk_grabber *grabber, enum yk_grab *grab);
