/* tv_channel.h - the number of a TV channel, as in the setting `tv_channel`. */
#pragma once

#include "core/wire/types.h"

#define YK_TV_CHANNEL_FORMS "a channel number such as 206, 5.1 or 5-1"
#define YK_CHANNEL_MARK "{channel}" /* stands for it in a URL or a command */

/* A zeroed struct is no channel. */
struct yk_tv_channel {
    char text[sizeof "99999.999"]; /* "206" or "5.1" */
};

/* Reads "206", "5.1" or "5-1". False, and nothing is changed, for any other text. */
bool yk_tv_channel_parse(struct yk_slice text, struct yk_tv_channel *channel);
/* Copies `pattern` with the channel in place of each YK_CHANNEL_MARK, which is never shorter. */
void yk_tv_channel_insert(char *out, const char *pattern, const struct yk_tv_channel *channel);

static inline bool yk_tv_channel_is_set(const struct yk_tv_channel *channel)
{
    return channel->text[0] != '\0';
}

static inline bool yk_tv_channel_equal(const struct yk_tv_channel *a, const struct yk_tv_channel *b)
{
    return yk_slice_equal(yk_slice_of(a->text), yk_slice_of(b->text));
}
