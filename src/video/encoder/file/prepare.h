/* prepare.h - encodes a whole video into a copy (copy.h), as the player would send it. */
#pragma once

#include "encoder/file/copy.h"

enum yk_preparation {
    YK_PREPARED,
    YK_PREPARATION_LACKS_ROOM, /* or the disk has failed */
    YK_PREPARATION_UNSUITABLE  /* an animation, or a file with a fault that playing it reports */
};

/* For a process of its own, because it uses the queues of captions and subtitles. Takes over `fd`.
 * `room` is the most bytes to write. Logs the outcome. */
enum yk_preparation yk_prepare(int fd, const char *label, struct yk_copy_writer writer,
                               int64_t room, const struct yk_encoder_settings *settings);
