/* overlay.h - what the player draws over the video: a text, a message, and black to hide the video. */
#pragma once

#include "media/protocol.h"

struct mpv_handle;

enum yk_cover {
    YK_COVER_NONE,
    YK_COVER_BLANK, /* the screen was switched off: only a large text is shown */
    YK_COVER_IDLE   /* the output is unused and may go to standby: nothing is shown */
};

struct yk_overlay_text {
    char text[YK_SCREEN_TEXT_MAX + 1];
    bool is_large;
    yk_time until; /* YK_TIME_NEVER: until the next one */
};

struct yk_overlay {
    struct mpv_handle *mpv;
    double aspect;   /* width of the screen, in its heights */
    uint16_t rotate; /* of the text, in degrees clockwise */
    enum yk_cover cover;
    bool is_stale;                /* the video is hidden, but texts are shown as without a cover */
    struct yk_overlay_text words; /* the agent's own: a name or a fault */
    struct yk_overlay_text message;        /* lies over them, unless they identify the screen */
    char notice[YK_SCREEN_NOTICE_MAX + 1]; /* replaces everything else; "": none */
};

void yk_overlay_init(struct yk_overlay *overlay, struct mpv_handle *mpv);
void yk_overlay_write(struct yk_overlay *overlay, const struct yk_screen_request *text,
                      yk_time now);
void yk_overlay_show_message(struct yk_overlay *overlay, const struct yk_screen_request *message,
                             yk_time now);
void yk_overlay_show_notice(struct yk_overlay *overlay, const char *text);
/* Removes a text or message whose time is up. */
void yk_overlay_tick(struct yk_overlay *overlay, yk_time now);
/* True while a large text identifies the screen. */
bool yk_overlay_identifies(const struct yk_overlay *overlay);
bool yk_overlay_has_message(const struct yk_overlay *overlay);
bool yk_overlay_has_full_message(const struct yk_overlay *overlay);

/* These redraw only if the value has changed. */
void yk_overlay_set_aspect(struct yk_overlay *overlay, double aspect);
void yk_overlay_set_rotation(struct yk_overlay *overlay, uint16_t rotate);
void yk_overlay_set_stale(struct yk_overlay *overlay, bool is_stale);
void yk_overlay_set_cover(struct yk_overlay *overlay, enum yk_cover cover);
