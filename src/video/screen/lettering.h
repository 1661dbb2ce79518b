/* lettering.h - breaks a text into lines and chooses the size of its letters, so that it can be
 * read from across a room on a screen of any size. */
#pragma once

#include <stdbool.h>

#include "media/protocol.h"

/* Each character may need an escape sequence or a line break and a direction mark. */
#define YK_LETTERING_MAX (9 * YK_SCREEN_TEXT_MAX + 512)
#define YK_NOTICE_LINES_MAX 24 /* further lines are not shown */
/* Each line of a notice also sets its font. */
#define YK_LETTERING_NOTICE_MAX (6 * YK_SCREEN_NOTICE_MAX + 64 * YK_NOTICE_LINES_MAX + 512)

/* Writes `text` (UTF-8) as an event of ASS subtitles, for a screen that is 720 units high and
 * `aspect` times as wide, turned clockwise by `rotate` degrees. A large text fills the screen.
 * Small print without a headline goes to the top edge, so that the picture stays visible. */
void yk_lettering_write(char out[YK_LETTERING_MAX], const char *text, double aspect,
                        uint16_t rotate, bool is_large);
/* Writes a message as two events, on a line each: an opaque band along the edge that the viewer
 * sees at the top, or over the full screen, and the text on it. */
void yk_lettering_write_message(char out[YK_LETTERING_MAX], const char *text, double aspect,
                                uint16_t rotate, bool is_full);
/* Writes a notice as one centred event. A line that starts with "# " is large and monospaced. */
void yk_lettering_write_notice(char out[YK_LETTERING_NOTICE_MAX], const char *text, double aspect);
