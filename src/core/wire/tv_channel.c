#include "core/wire/tv_channel.h"

#include <stdio.h>

#include "core/wire/scanner.h"

#define MAJOR_MAX 99999
#define MINOR_MAX 999

bool yk_tv_channel_parse(struct yk_slice text, struct yk_tv_channel *channel)
{
    uint64_t major, minor = 0;
    bool has_major = yk_scan_number(&text, MAJOR_MAX, &major) && major > 0;
    bool has_minor = yk_scan_word(&text, ".") || yk_scan_word(&text, "-");

    if (!has_major || (has_minor && !yk_scan_number(&text, MINOR_MAX, &minor)) || text.size > 0) {
        return false;
    }
    *channel = (struct yk_tv_channel){{0}};
    snprintf(channel->text, sizeof channel->text, has_minor ? "%u.%u" : "%u", (unsigned)major,
             (unsigned)minor);
    return true;
}

void yk_tv_channel_insert(char *out, const char *pattern, const struct yk_tv_channel *channel)
{
    struct yk_slice rest = yk_slice_of(pattern);

    _Static_assert(sizeof channel->text <= sizeof YK_CHANNEL_MARK, "the copy fits");
    while (rest.size > 0) {
        if (yk_scan_word(&rest, YK_CHANNEL_MARK)) {
            out += snprintf(out, sizeof channel->text, "%s", channel->text);
        } else {
            *out++ = (char)*rest.data++;
            rest.size--;
        }
    }
    *out = '\0';
}
