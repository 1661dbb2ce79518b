/* tcp.h - a TCP connection to a display. It blocks, and runs in a worker's thread. Each function
 * sets errno on failure. */
#pragma once

#include "display/worker.h"

#define YK_DISPLAY_ANSWER_LIMIT (5 * YK_SECOND) /* PJLink's specification allows 2 s */

/* Sets `*fd`, which the caller closes, also after a failure. */
bool yk_display_connect(const struct yk_display_worker *worker, const struct yk_endpoint *at,
                        int *fd);
/* Does nothing if `*fd` is -1, and leaves it so. */
void yk_display_disconnect(int *fd);
/* Disconnects, and gives the display time to release its only connection. False if cancelled. */
bool yk_display_pause(const struct yk_display_worker *worker, int *fd);
/* The end of the stream is ECONNRESET. */
bool yk_display_receive(const struct yk_display_worker *worker, int fd, uint8_t *byte,
                        yk_time until);
