/* outcome.h - explains the end of a `usbip attach` to an operator. The tool's messages are only
 * hints: the kernel's ports show the real result. */
#pragma once

#include "drivers/usbip/record.h"
#include "drivers/usbip/tool.h"

#define YK_USBIP_OUTCOME_MAX 384
/* COMPATIBILITY: a source recognises a waiting port by a bus ID and these words in its error
 * (importers.c). Every release uses them, so they must not change. */
#define YK_USBIP_BUSY "is busy"

#define YK_USBIP_NO_FREE_PORT \
    "vhci-hcd has no free port; detach other imports, which \"usbip port\" (package usbip) lists"

struct yk_usbip_outcome {
    bool stuck;      /* the tool does not end */
    bool transient;  /* may pass within a second */
    bool unanswered; /* the source's TCP port does not answer, so no device can be imported */
    char text[YK_USBIP_OUTCOME_MAX];
};

/* For an attach that has ended while its TCP port answered no probe (host_watch.h). */
void yk_usbip_outcome_unanswered(struct yk_usbip_outcome *outcome,
                                 const struct yk_usbip_target *target);
void yk_usbip_outcome_read(struct yk_usbip_outcome *outcome, const struct yk_usbip_end *end,
                           const struct yk_usbip_target *target);

/* The cause when an encrypted source answers that a device is in use. */
extern const char yk_usbip_link_busy[];
/* For an attach through an encrypted link. */
void yk_usbip_outcome_link(struct yk_usbip_outcome *outcome, const struct yk_usbip_target *target,
                           const char *cause, bool is_transient);
