/* tv.h - the trait `tv`: what is connected to a screen's video port
 * (docs/spec/extensions.md#the-tv). */
#pragma once

#include "core/wire/json.h"
#include "core/wire/mode.h"

#define YK_TV_PORT_MAX 15 /* bytes */
#define YK_TV_NAME_MAX 13 /* bytes, as in an EDID */
#define YK_TV_MODES_MAX 24

/* A zeroed struct is no TV. The texts are printable ASCII. */
struct yk_tv {
    char port[YK_TV_PORT_MAX + 1]; /* "HDMI-A-1" */
    char name[YK_TV_NAME_MAX + 1]; /* "": the TV does not tell */
    struct yk_mode mode;           /* in use; zeroed: not known */
    uint16_t mode_count;
    struct yk_mode modes[YK_TV_MODES_MAX];
};

static inline bool yk_tv_is_set(const struct yk_tv *tv)
{
    return tv->port[0] != '\0';
}

/* Cuts texts that are too long, and replaces each byte that is not printable ASCII with "?". */
void yk_tv_set_texts(struct yk_tv *tv, struct yk_slice port, struct yk_slice name);
/* Ignores a mode that is zeroed or interlaced, or for which there is no room. */
void yk_tv_add_mode(struct yk_tv *tv, struct yk_mode mode);
bool yk_tv_equal(const struct yk_tv *a, const struct yk_tv *b);

/* Writes the member `tv` into an open object, unless there is no TV. */
void yk_tv_write(struct yk_json_writer *writer, const struct yk_tv *tv);
/* Reads its value from canonical JSON into zeroed `tv`. Parts of any other form are skipped. */
void yk_tv_read(const struct yk_json *json, size_t object, struct yk_tv *tv);
