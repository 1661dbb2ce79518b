/* desk_id.h - the rule that ties the nodes of a desk or a computer together by their IDs. Desk D is
 * the screen D and the USB source D-input. Computer C is the video source C and the USB port C-input. */
#pragma once

#include "core/wire/types.h"

#define YK_INPUT_SUFFIX "-input"
#define YK_INPUT_SUFFIX_SIZE (sizeof YK_INPUT_SUFFIX - 1)
#define YK_INPUT_NAME_SUFFIX " keyboard" /* after the name of the desk or computer */
/* Bytes of the ID of a desk or a computer. */
#define YK_DESK_ID_MAX (YK_ID_MAX - YK_INPUT_SUFFIX_SIZE)
#define YK_DESK_DIGITS 9 /* the hotkey selects the first computers by number */

/* A desk's requests come from this prefix, the ID of its screen, and a random suffix. */
#define YK_DESK_ORIGIN "desk-"

/* Of two versions with one counter, the greater author wins. With these prefixes, a release loses to
 * another desk's claim, and both lose to the control server ("control-") and the tools ("op-"). */
#define YK_DESK_UNPAIR_AUTHOR "agent-drop-"
#define YK_DESK_PAIR_AUTHOR "agent-take-"

static inline bool yk_is_desk_author(const struct yk_id *author)
{
    return strncmp(author->text, YK_DESK_PAIR_AUTHOR, strlen(YK_DESK_PAIR_AUTHOR)) == 0 ||
           strncmp(author->text, YK_DESK_UNPAIR_AUTHOR, strlen(YK_DESK_UNPAIR_AUTHOR)) == 0;
}

/* "pc-1" gives "pc-1-input". The result is "none" if `video` is "none" or too long. */
static inline struct yk_id yk_input_id(const struct yk_id *video)
{
    struct yk_id input = {0};

    if (video->size > 0 && video->size <= YK_DESK_ID_MAX) {
        input = *video;
        memcpy(input.text + input.size, YK_INPUT_SUFFIX, YK_INPUT_SUFFIX_SIZE);
        input.size = (uint8_t)(video->size + YK_INPUT_SUFFIX_SIZE);
    }
    return input;
}

/* "pc-1-input" gives "pc-1". The result is "none" if `input` lacks the suffix. */
static inline struct yk_id yk_video_id(const struct yk_id *input)
{
    struct yk_id video = {0};

    if (input->size > YK_INPUT_SUFFIX_SIZE &&
        strcmp(input->text + input->size - YK_INPUT_SUFFIX_SIZE, YK_INPUT_SUFFIX) == 0) {
        video.size = (uint8_t)(input->size - YK_INPUT_SUFFIX_SIZE);
        memcpy(video.text, input->text, video.size);
    }
    return video;
}
