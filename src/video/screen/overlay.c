#include "screen/overlay.h"

#include <stdio.h>
#include <string.h>

#include "screen/lettering.h"
#include "screen/loader.h"
#include "screen/window.h"

/* An ASS event: a black rectangle, 720 high like every screen and up to 8 times as wide. libass
 * also renders what is outside the screen, which takes time. */
#define DARKNESS \
    "{\\an7\\pos(0,0)\\bord0\\shad0\\1c&H000000&\\p1}m -9 -9 l 5760 -9 l 5760 729 l -9 729\n"

static bool shows_message(const struct yk_overlay *overlay)
{
    return overlay->cover == YK_COVER_NONE && yk_overlay_has_message(overlay) &&
           !yk_overlay_identifies(overlay);
}

static bool shows_words(const struct yk_overlay *overlay)
{
    return overlay->cover == YK_COVER_NONE
               ? overlay->words.text[0] != '\0'
               : overlay->cover == YK_COVER_BLANK && yk_overlay_identifies(overlay);
}

static void draw_notice(const struct yk_overlay *overlay)
{
    char event[YK_LETTERING_NOTICE_MAX];

    yk_lettering_write_notice(event, overlay->notice, overlay->aspect);
    yk_loader_overlay(overlay->mpv, event);
}

/* Each event is a line, and lies over those before it. */
static void draw(const struct yk_overlay *overlay)
{
    const struct yk_overlay_text *words = &overlay->words, *message = &overlay->message;
    char events[sizeof DARKNESS + 2 * YK_LETTERING_MAX] = "";

    if (overlay->notice[0] != '\0') {
        draw_notice(overlay);
        return;
    }
    if (overlay->cover != YK_COVER_NONE || overlay->is_stale) {
        strcpy(events, DARKNESS);
    }
    if (shows_words(overlay)) {
        yk_lettering_write(strchr(events, '\0'), words->text, overlay->aspect, overlay->rotate,
                           words->is_large);
        strcat(events, "\n");
    }
    if (shows_message(overlay)) {
        yk_lettering_write_message(strchr(events, '\0'), message->text, overlay->aspect,
                                   overlay->rotate, message->is_large);
    }
    yk_loader_overlay(overlay->mpv, events[0] != '\0' ? events : NULL);
}

void yk_overlay_init(struct yk_overlay *overlay, struct mpv_handle *mpv)
{
    *overlay = (struct yk_overlay){.mpv = mpv,
                                   .aspect = YK_ASPECT_ASSUMED,
                                   .words.until = YK_TIME_NEVER,
                                   .message.until = YK_TIME_NEVER};
}

static void set_text(struct yk_overlay_text *text, const struct yk_screen_request *request,
                     yk_time now)
{
    memcpy(text->text, request->text, sizeof text->text);
    text->is_large = request->large;
    text->until = request->ms == 0 ? YK_TIME_NEVER : now + request->ms * YK_MS;
}

void yk_overlay_write(struct yk_overlay *overlay, const struct yk_screen_request *text, yk_time now)
{
    set_text(&overlay->words, text, now);
    draw(overlay);
}

void yk_overlay_show_message(struct yk_overlay *overlay, const struct yk_screen_request *message,
                             yk_time now)
{
    set_text(&overlay->message, message, now);
    draw(overlay);
}

void yk_overlay_show_notice(struct yk_overlay *overlay, const char *text)
{
    snprintf(overlay->notice, sizeof overlay->notice, "%s", text);
    draw(overlay);
}

void yk_overlay_tick(struct yk_overlay *overlay, yk_time now)
{
    static const struct yk_screen_request nothing;

    if (now >= overlay->words.until) {
        yk_overlay_write(overlay, &nothing, now);
    }
    if (now >= overlay->message.until) {
        yk_overlay_show_message(overlay, &nothing, now);
    }
}

bool yk_overlay_identifies(const struct yk_overlay *overlay)
{
    return overlay->words.is_large && overlay->words.text[0] != '\0';
}

bool yk_overlay_has_message(const struct yk_overlay *overlay)
{
    return overlay->message.text[0] != '\0';
}

bool yk_overlay_has_full_message(const struct yk_overlay *overlay)
{
    return yk_overlay_has_message(overlay) && overlay->message.is_large;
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
