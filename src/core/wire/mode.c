#include "core/wire/mode.h"

#include <stdio.h>

#include "core/wire/scanner.h"

struct yk_mode yk_mode_make(uint64_t width, uint64_t height, uint64_t hz)
{
    bool is_valid = width > 0 && width <= YK_MODE_SIDE_MAX && height > 0 &&
                    height <= YK_MODE_SIDE_MAX && hz > 0 && hz <= YK_MODE_HZ_MAX;

    return is_valid ? (struct yk_mode){(uint16_t)width, (uint16_t)height, (uint16_t)hz, false}
                    : (struct yk_mode){0};
}

bool yk_mode_parse(struct yk_slice text, struct yk_mode *mode)
{
    uint64_t width, height, hz;
    bool has_size = yk_scan_number(&text, UINT16_MAX, &width) && yk_scan_word(&text, "x") &&
                    yk_scan_number(&text, UINT16_MAX, &height);
    bool is_interlaced = has_size && yk_scan_word(&text, "i");
    bool is_valid = has_size && yk_scan_word(&text, "@") &&
                    yk_scan_number(&text, UINT16_MAX, &hz) && text.size == 0;

    *mode = is_valid ? yk_mode_make(width, height, hz) : (struct yk_mode){0};
    mode->is_interlaced = is_interlaced && yk_mode_is_set(*mode);
    return yk_mode_is_set(*mode);
}

const char *yk_mode_format(char out[YK_MODE_TEXT_MAX], struct yk_mode mode)
{
    out[0] = '\0';
    if (yk_mode_is_set(mode)) {
        snprintf(out, YK_MODE_TEXT_MAX, "%dx%d%s@%d", mode.width, mode.height,
                 mode.is_interlaced ? "i" : "", mode.hz);
    }
    return out;
}
