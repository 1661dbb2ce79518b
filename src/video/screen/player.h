/* player.h - the process that shows the picture. It gets orders and reports facts over one socket.
 * It is a module, so that the parent does not load libmpv. */
#pragma once

#include "base/refusal.h"
#include "core/wire/types.h"

#define YK_PLAYER_HEARTBEAT \
    (250 * YK_MS) /* it sends a message at least this often, "{}" when nothing changed */

struct yk_player_options {
    const char *logo;    /* path of an image for a screen without a source; NULL: a plain one */
    yk_time blank_after; /* without a picture, until the output is switched off; 0: never */
    const char *audio_output; /* as in media/audio_output.h; NULL: the default device */
    const char *const *mpv;   /* its options, "NAME=VALUE" */
    size_t mpv_count;
};

/* The table of the module "player". */
struct yk_player {
    /* Runs until the connection `control` ends, and returns the exit status. */
    int (*run)(int control, const struct yk_player_options *options);
    /* Prints which output, decoder and sound device are used. Returns the exit status, and `why`
     * when there is no output. */
    int (*check)(const struct yk_player_options *options, struct yk_refusal *why);
};
