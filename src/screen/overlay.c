#include "screen/overlay.h"

#include <string.h>

#include "screen/lettering.h"
#include "screen/loader.h"
#include "screen/window.h"

/* An ASS event: a black rectangle, larger than any screen. */
#define DARKNESS \
    "{\\an7\\pos(0,0)\\bord0\\shad0\\1c&H000000&\\p1}m -9 -9 l 9999 -9 l 9999 9999 l -9 9999\n"

static bool shows_text(const struct yk_overlay *overlay)
{
    return overlay->cover == YK_COVER_NONE
               ? overlay->text[0] != '\0'
               : overlay->cover == YK_COVER_BLANK && yk_overlay_identifies(overlay);
}

static void draw(const struct yk_overlay *overlay)
{
    char events[sizeof DARKNESS + YK_LETTERING_MAX] = DARKNESS;
    char *letters =
        overlay->cover == YK_COVER_NONE && !overlay->is_stale ? events : events + strlen(DARKNESS);

    letters[0] = '\0';
    if (shows_text(overlay)) {
        yk_lettering_write(letters, overlay->text, overlay->aspect, overlay->rotate,
                           overlay->is_large);
    }
    yk_loader_overlay(overlay->mpv, events[0] != '\0' ? events : NULL);
}

void yk_overlay_init(struct yk_overlay *overlay, struct mpv_handle *mpv)
{
    *overlay =
        (struct yk_overlay){.mpv = mpv, .aspect = YK_ASPECT_ASSUMED, .text_until = YK_TIME_NEVER};
}

void yk_overlay_write(struct yk_overlay *overlay, const struct yk_screen_request *text, yk_time now)
{
    memcpy(overlay->text, text->text, sizeof overlay->text);
    overlay->is_large = text->large;
    overlay->text_until = text->ms == 0 ? YK_TIME_NEVER : now + text->ms * YK_MS;
    draw(overlay);
}

void yk_overlay_tick(struct yk_overlay *overlay, yk_time now)
{
    if (now >= overlay->text_until) {
        yk_overlay_write(overlay, &(struct yk_screen_request){.text = ""}, now);
    }
}

bool yk_overlay_identifies(const struct yk_overlay *overlay)
{
    return overlay->is_large && overlay->text[0] != '\0';
}

void yk_overlay_set_aspect(struct yk_overlay *overlay, double aspect)
{
    if (overlay->aspect != aspect) {
        overlay->aspect = aspect;
        draw(overlay);
    }
}

void yk_overlay_set_rotation(struct yk_overlay *overlay, uint16_t rotate)
{
    if (overlay->rotate != rotate) {
        overlay->rotate = rotate;
        draw(overlay);
    }
}

void yk_overlay_set_stale(struct yk_overlay *overlay, bool is_stale)
{
    if (overlay->is_stale != is_stale) {
        overlay->is_stale = is_stale;
        draw(overlay);
    }
}

void yk_overlay_set_cover(struct yk_overlay *overlay, enum yk_cover cover)
{
    if (overlay->cover == cover) {
        return;
    }
    if (cover == YK_COVER_IDLE || overlay->cover == YK_COVER_IDLE) {
        yk_loader_set(overlay->mpv, "stop-screensaver", cover == YK_COVER_IDLE ? "no" : "always");
    }
    overlay->cover = cover;
    draw(overlay);
}
