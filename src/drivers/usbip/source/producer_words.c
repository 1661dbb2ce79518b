#include "drivers/usbip/source/producer_words.h"

#include <stdio.h>

#define LONGEST_BUSID "63-255.31.31.31.31.31" /* USB allows five hubs in a row */

void yk_usbip_media_text(char out[YK_FRAME_MAX], const struct yk_usbip_facts *facts, bool all)
{
    size_t used = (size_t)snprintf(out, YK_FRAME_MAX, "{\"busids\":[");
    size_t count =
        all && facts->settings->socket_count > 0 ? YK_USBIP_BUSIDS_MAX : facts->settings->count;
    bool any = false;

    for (size_t i = 0; i < count; i++) {
        const struct yk_usbip_export *export = &facts->settings->exports[i];
        bool may_vary = i >= facts->settings->count || export->is_anywhere || export->is_in_socket;
        const char *busid = all && may_vary ? LONGEST_BUSID : export->busid;
        bool bound = all;

        for (size_t j = 0; j < facts->binder->count; j++) {
            const struct yk_usbip_item *item = &facts->binder->items[j];

            bound =
                bound || (item->wanted && strcmp(item->busid, busid) == 0 &&
                          yk_usbip_item_is_bound(item) && yk_usbip_item_is_right(item) &&
                          (facts->settings->encrypt || yk_usbip_view_has_served(facts->view, j)));
        }
        if (bound) {
            used += (size_t)snprintf(out + used, YK_FRAME_MAX - used, "%s\"%s\"", any ? "," : "",
                                     busid);
            any = true;
        }
    }
    snprintf(out + used, YK_FRAME_MAX - used, "],\"host\":\"%s\",\"%s\":%u}", facts->host,
             facts->settings->encrypt ? "tls_port" : "port", facts->settings->port);
    if (!any) {
        out[0] = 0;
    }
}

/* Adds the devices that importers should see and do not. Sets `waits` while that is being
 * checked. */
static void describe_view(const struct yk_usbip_facts *facts, char problem[YK_USBIP_MESSAGE_MAX],
                          bool *waits)
{
    const struct yk_usbip_view *view = facts->view;

    if (view->other_listener != 0) {
        yk_append(problem, YK_USBIP_MESSAGE_MAX, "; ",
                  "a program run by user %u is listening on port %u instead of usbipd; stop it "
                  "(see \"ss -ltnp\") and start usbipd",
                  (unsigned)view->other_listener, facts->settings->port);
        return;
    }
    for (size_t i = 0; i < facts->binder->count; i++) {
        const struct yk_usbip_item *item = &facts->binder->items[i];

        if (!item->wanted || !yk_usbip_item_is_bound(item) || !yk_usbip_item_is_right(item) ||
            yk_usbip_view_has(view, i)) {
            continue;
        }
        if (!view->answered) {
            *waits = true;
        } else if (view->cause[0] != 0) {
            yk_append(problem, YK_USBIP_MESSAGE_MAX, "; ", "%s",
                      view->cause); /* one cause for all devices */
            return;
        } else {
            yk_append(problem, YK_USBIP_MESSAGE_MAX, "; ",
                      "%s: bound, but usbipd on port %u does not list it; restart usbipd",
                      item->busid, facts->settings->port);
        }
    }
}

/* Adds the devices that may be in any socket, and are in none. */
static void describe_absent(const struct yk_usbip_settings *settings,
                            char problem[YK_USBIP_MESSAGE_MAX])
{
    for (size_t i = 0; i < settings->count; i++) {
        const struct yk_usbip_identity *identity = &settings->exports[i].identity;

        if (settings->exports[i].busid[0] == 0) {
            yk_append(problem, YK_USBIP_MESSAGE_MAX, "; ", "%04x:%04x%s%.40s: not plugged in",
                      identity->vendor, identity->product, identity->serial[0] != 0 ? ":" : "",
                      identity->serial);
        }
    }
}

void yk_usbip_problem_text(const struct yk_usbip_facts *facts, char problem[YK_USBIP_MESSAGE_MAX],
                           bool *waits)
{
    char text[YK_USBIP_MESSAGE_MAX];

    problem[0] = 0;
    if (facts->trouble[0] != 0) {
        snprintf(problem, YK_USBIP_MESSAGE_MAX, "%s", facts->trouble);
        return;
    }
    for (size_t i = 0; i < facts->binder->count; i++) {
        const struct yk_usbip_item *item = &facts->binder->items[i];

        if (item->wanted && yk_usbip_item_problem(facts->binder, item, text, sizeof text) &&
            /* A missing module is reported only once. */
            (facts->binder->loaded || problem[0] == 0)) {
            yk_append(problem, YK_USBIP_MESSAGE_MAX, "; ", "%s", text);
        }
    }
    describe_absent(facts->settings, problem);
    if (facts->skipped->surplus[0] != 0) {
        yk_append(problem, YK_USBIP_MESSAGE_MAX, "; ",
                  "%s: not exported: a source is limited to %d devices; unplug one",
                  facts->skipped->surplus, YK_USBIP_BUSIDS_MAX);
    }
    if (facts->host[0] == 0) {
        yk_append(problem, YK_USBIP_MESSAGE_MAX, "; ",
                  "no IPv4 address on \"%.32s\"; assign one, or set driver.host", facts->interface);
    }
    if (facts->settings->usbipd && facts->daemon == NULL) {
        yk_append(problem, YK_USBIP_MESSAGE_MAX, "; ", "%s",
                  facts->daemon_end[0] != 0 ? facts->daemon_end : "usbipd is not running");
    } else if (facts->settings->usbipd && (yk_process_state(facts->daemon) == YK_PROCESS_STARTS ||
                                           yk_process_state(facts->daemon) == YK_PROCESS_ENDS)) {
        *waits = true;
    } else if (!facts->settings->encrypt) {
        describe_view(facts, problem, waits);
    }
}

void yk_usbip_evidence_text(const struct yk_usbip_facts *facts, char text[YK_USBIP_MESSAGE_MAX])
{
    text[0] = 0;
    for (size_t i = 0; i < facts->binder->count; i++) {
        const struct yk_usbip_item *item = &facts->binder->items[i];

        if (item->wanted) {
            yk_append(text, YK_USBIP_MESSAGE_MAX, ", ", "%s%s", item->busid,
                      item->seen.status == YK_USBIP_EXPORT_USED ? " (in use)" : "");
        }
    }
    yk_append(text, YK_USBIP_MESSAGE_MAX, "", "%s bound, %s at %s:%u",
              text[0] == 0 ? "no device" : "", facts->settings->encrypt ? "encrypted" : "usbipd",
              facts->host, facts->settings->port);
    if (facts->skipped->foreign[0] != 0) {
        yk_append(text, YK_USBIP_MESSAGE_MAX, "; ", "%s is exported by another source or program",
                  facts->skipped->foreign);
    }
    for (size_t i = 0; i < facts->binder->count; i++) {
        const struct yk_usbip_item *item = &facts->binder->items[i];

        if (item->wanted && item->quiet) {
            yk_append(text, YK_USBIP_MESSAGE_MAX, "; ",
                      "%s: in use, but idle and unpaired; if its importer is offline, run usbip "
                      "unbind -b %s, then bind, or set \"reclaim\": true",
                      item->busid, item->busid);
            break;
        }
    }
}

bool yk_usbip_release_text(const struct yk_usbip_facts *facts, enum yk_report *status,
                           char text[YK_USBIP_MESSAGE_MAX])
{
    text[0] = 0;
    if (!facts->loaded) {
        *status = YK_REPORT_ERROR;
        snprintf(text, YK_USBIP_MESSAGE_MAX, "%s", facts->trouble);
        return true;
    }
    for (size_t i = 0; i < facts->binder->count; i++) {
        const struct yk_usbip_item *item = &facts->binder->items[i];

        if (item->failed != YK_USBIP_REST && (item->hold != YK_USBIP_NOT_OURS || item->entered)) {
            *status = YK_REPORT_ERROR;
            snprintf(text, YK_USBIP_MESSAGE_MAX,
                     "%s: cannot be released: %s; run usbip unbind -b %s", item->busid,
                     strerror(item->error), item->busid);
            return true;
        }
    }
    *status = YK_REPORT_IDLE;
    return yk_usbip_binder_is_empty(facts->binder) && facts->daemon == NULL;
}
