#include "media/source_kind.h"

#include <string.h>
#include <strings.h>

static const struct yk_source_kind kinds[] = {
    {"test", YK_SOURCE_TEST, .is_live = false},
    {"desktop", YK_SOURCE_DESKTOP, .is_live = true, .needs_display = true},
    {"capture:", YK_SOURCE_CAPTURE, .is_live = true, .has_path = true},
    {"file:", YK_SOURCE_FILE, .is_live = false, .has_path = true},
    {"rtsp://", YK_SOURCE_NETWORK, .is_live = true},
    {"srt://", YK_SOURCE_NETWORK, .is_live = true},
    {"http://", YK_SOURCE_NETWORK, .is_live = false},
    {"https://", YK_SOURCE_NETWORK, .is_live = false},
};

const struct yk_source_kind *yk_source_kind_of(const char *name)
{
    for (size_t i = 0; i < sizeof kinds / sizeof kinds[0]; i++) {
        size_t size = strlen(kinds[i].prefix);

        if (kinds[i].type == YK_SOURCE_NETWORK && strncasecmp(name, kinds[i].prefix, size) == 0) {
            return &kinds[i];
        }
        if (strncmp(name, kinds[i].prefix, size) == 0 &&
            name[size] == (kinds[i].has_path ? '/' : '\0')) {
            return &kinds[i];
        }
    }
    return NULL;
}

const char *yk_source_kind_path(const struct yk_source_kind *kind, const char *name)
{
    return kind->has_path ? name + strlen(kind->prefix) : NULL;
}
