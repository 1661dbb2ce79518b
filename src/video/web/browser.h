/* browser.h - what runs inside the jail: "yoke-web --browser WIDTHxHEIGHT ZOOM LANGUAGE KEY"
 * starts an X server and becomes Chromium, with its debugging pipe on descriptors 3 and 4. */
#pragma once

#define YK_BROWSER_OPTION "--browser"
/* The proxy's listener, and then a connection to the X server, are sent to this descriptor. */
#define YK_BROWSER_HANDOVER 5
#define YK_BROWSER_POLICIES "/etc/chromium/policies/managed"
/* The jail makes it read-only, because each dump would take memory. */
#define YK_BROWSER_CRASH_DUMPS "/tmp/.config/chromium/Crash Reports/new"

/* Returns only after a failure, which it prints. `language` and `key_hash` (pin.h) may be "". */
void yk_browser_run(const char *size, const char *zoom, const char *language, const char *key_hash);
