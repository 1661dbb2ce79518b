/* notice.h - the text file of `yoke screen --notice`. The parent reads it, because the player's
 * sandbox cannot, and passes each new text to the player. */
#pragma once

#include <stdbool.h>

#include "base/file.h"
#include "media/protocol.h"

struct yk_notice {
    const char *path;
    char text[YK_SCREEN_NOTICE_MAX + 1]; /* without control characters other than line feeds */
    char cause[YK_CAUSE_MAX];            /* why an existing file cannot be shown; "": no problem */
};

/* Reads the file again. Returns true when the text or the cause has changed. The text is "Starting"
 * while the file is missing, empty or unusable. */
bool yk_notice_update(struct yk_notice *notice);
/* Sends the text to the player without waiting. Returns false when it was not sent. */
bool yk_notice_send(const struct yk_notice *notice, int player);
/* Reads the text from the descriptor that came with a YK_SCREEN_NOTICE order. */
void yk_notice_receive(char text[YK_SCREEN_NOTICE_MAX + 1], int descriptor);
