/* retry.h - pauses between attempts that do harm if they are frequent. Times are milliseconds. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#define YK_PAUSE_START_MAX_MS 8000    /* for a process that cannot start */
#define YK_PAUSE_REFUSED_MAX_MS 60000 /* for a server that refuses */
#define YK_PAUSE_ASKED_MAX_MS 600000  /* for Retry-After */

/* Zero this after a success. */
struct yk_retry {
    int64_t waited;
};

/* The next pause: a quarter of all earlier ones, within these limits. */
int64_t yk_retry_pause(struct yk_retry *retry, int64_t least, int64_t most);
/* For an HTTP or RTSP status. A stream that is not there yet must play as soon as it starts. */
bool yk_retry_after_applies(int64_t status);
/* The pause that the value of a Retry-After header asks for; 0 if it is invalid or past. */
int64_t yk_retry_after(const char *value);
