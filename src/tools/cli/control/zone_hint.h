/* zone_hint.h - tells a person that a command's times differ from those in the web UI. */
#pragma once

/* Prints one line if standard error is a terminal, and the local time is not the site's. */
void yk_zone_hint_print(void);
