/* consumer_internal.h - shared by consumer.c and consumer_report.c. */
#pragma once

#include <limits.h>

#include "base/saver.h"
#include "drivers/usbip/port/link_port.h"
#include "drivers/usbip/port/upkeep.h"

struct consumer {
    char journal_file[PATH_MAX];
    const char *node_id;
    const struct yk_usbip_paths *paths;
    struct yk_driver_env env;
    uint64_t generation;
    char boot_id[YK_USBIP_BOOT_ID_MAX + 1];
    struct yk_refusal trouble; /* why the journal cannot be used; text "": it was read */
    struct yk_refusal refused; /* why the media cannot be used; text "": they can */
    enum yk_fault refused_as;
    struct yk_usbip_reconciler reconciler;
    struct yk_usbip_seen seen; /* of the last scan */
    struct yk_usbip_upkeep upkeep;
    struct yk_saver saver;
    struct yk_usbip_tool *tool; /* NULL: no call in progress */
    struct yk_link_port link;   /* attaches in place of the tool, if the source is encrypted */
    enum yk_usbip_do tool_does;
    struct yk_usbip_target target; /* of that call */
    yk_time tool_since;
    int lock; /* -1: not held */
    uv_timer_t timer;
    bool awaits_disk;      /* another port kept a disk of the source at the last poll */
    bool answered;         /* the call with this generation was answered by a report */
    enum yk_report status; /* the last report's status and text */
    char text[YK_USBIP_TEXT_MAX];
    void (*closed)(void *host); /* called when closed; NULL until close is called */
    uint64_t close_by;          /* uv_hrtime */
};

/* Reports changes; with `again`, reports in any case. Progress of a release is not reported: a
 * detach is answered when its result is certain. */
void yk_usbip_consumer_report(struct consumer *self, bool again);
