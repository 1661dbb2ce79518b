/* jail.h - runs this program again under bubblewrap, with no network, and no files but /usr and
 * the fonts. There it becomes the browser (browser.h). All of that ends with this process. */
#pragma once

#include "media/encoder_settings.h"

struct yk_jail {
    int devtools; /* the browser's debugging pipe */
    int listener; /* receives the browser's connections */
    int display;  /* is connected to the X server */
    int log;      /* the start of what the jail writes to standard error */
};

/* Call this before starting threads. False if the jail or its X server did not start.
 * `key_hash` is from yk_pin_init, or "". */
bool yk_jail_start(struct yk_jail *jail, const struct yk_encoder_settings *settings,
                   const char *key_hash);
/* Copies the log to standard error. Call this only before the browser knows the page's address. */
void yk_jail_print_log(const struct yk_jail *jail);
