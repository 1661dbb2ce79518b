/* producer_words.h - writes a producer's media and the texts of its reports. No I/O. */
#pragma once

#include "base/process.h"
#include "drivers/usbip/source/producer_settings.h"
#include "drivers/usbip/source/producer_view.h"
#include "drivers/usbip/source/sockets.h"

#define YK_USBIP_MESSAGE_MAX (YK_REPORT_DETAIL_MAX + 1)

/* The current state; all pointers are borrowed. */
struct yk_usbip_facts {
    const struct yk_usbip_settings *settings;
    const struct yk_usbip_binder *binder;
    const struct yk_usbip_view *view;
    const struct yk_usbip_skipped *skipped;
    const char *host;      /* the address that consumers connect to; "": none */
    const char *interface; /* the control interface, as configured */
    bool loaded;           /* the journal was read, so it is known which devices are held */
    const char *trouble;   /* a problem with the journal; "": none */
    const struct yk_process *daemon; /* our own usbipd; NULL: it does not run */
    /* How our last usbipd ended, and what to do; "": it did not end. */
    const char *daemon_end;
};

/* Writes the media as canonical JSON, with the busids in the order of the configuration: those
 * that are bound, or with `all` every one; "" when there are none. */
void yk_usbip_media_text(char out[YK_FRAME_MAX], const struct yk_usbip_facts *facts, bool all);
/* Writes all problems with their remedies; "" when there are none. Sets `waits` while something
 * is still being checked. */
void yk_usbip_problem_text(const struct yk_usbip_facts *facts, char problem[YK_USBIP_MESSAGE_MAX],
                           bool *waits);
/* Writes which devices are bound and in use; for a producer without problems. */
void yk_usbip_evidence_text(const struct yk_usbip_facts *facts, char text[YK_USBIP_MESSAGE_MAX]);
/* Returns true when the release has finished, and sets `status` to its result. `text` is ""
 * unless it failed. */
bool yk_usbip_release_text(const struct yk_usbip_facts *facts, enum yk_report *status,
                           char text[YK_USBIP_MESSAGE_MAX]);
