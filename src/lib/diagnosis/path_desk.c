/* The check of a path that concerns a desk's keyboard and mouse. */
#include <assert.h>
#include <stdio.h>

#include "core/wire/report.h"
#include "diagnosis/desk.h"
#include "diagnosis/label.h"
#include "diagnosis/path_walk.h"

#define CHECK "keyboard"

static bool explain_no_keyboard(struct yk_walk *walk, const struct yk_peer *screen,
                                const struct yk_desk *desk)
{
    const char *options = walk->facts->options;
    char next[YK_CHECK_NEXT_MAX];

    if (screen->presence != YK_PRESENCE_LIVE || screen->traits.showing.size > 0) {
        snprintf(next, sizeof next, "yoke why %s%s", screen->entry.id.text, options);
        return yk_walk_warning(
            walk, YK_CHECK_UNCHECKED, CHECK, walk->checks->is_of_source ? next : "",
            "not connected: the screen %s",
            screen->presence != YK_PRESENCE_LIVE ? "is offline" : "shows its fallback");
    }
    if (desk->port == NULL) {
        return yk_walk_ok(walk, CHECK, "not connected: the screen shows no known computer");
    }
    snprintf(next, sizeof next, "on the desk: yoke change %s --computers LIST",
             screen->entry.id.text);
    return yk_walk_warning(walk, YK_CHECK_UNCHECKED, CHECK, next,
                           "not connected: check that %s is on the desk's list of computers",
                           desk->computer.text);
}

/* Of one of the two input nodes. Its evidence explains the first. */
static void add_warnings(struct yk_walk *walk, const struct yk_peer *node)
{
    const yk_faults all = yk_faults_in(node->faults, YK_IS_OF_DESK);
    const enum yk_fault first = yk_faults_next((yk_faults[]){all});
    char text[YK_REPORT_DETAIL_MAX + 1];

    if (first != YK_FAULT_NONE && node != walk->consumer) {
        walk->checks->warnings = yk_faults_merge(walk->checks->warnings, all);
        yk_walk_unchecked(
            walk, "warning", yk_peer_remedy(node, first).text, "%s: %s [%s]", node->entry.id.text,
            yk_plain(text, sizeof text, yk_peer_text(node).evidence), yk_fault_info(first)->code);
    }
}

bool yk_walk_desk(struct yk_walk *walk)
{
    const struct yk_peer *screen =
        walk->checks->is_of_source ? yk_desk_screen(walk->peers, walk->producer) : walk->consumer;
    const struct yk_desk desk = yk_desk_of(walk->peers, screen);
    const struct yk_fault_info *fault = yk_fault_info(desk.verdict.fault);
    char next[YK_CHECK_NEXT_MAX];
    char label[YK_LABEL_MAX];

    if (desk.state != YK_DESK_NONE && desk.state != YK_DESK_FAULT) {
        add_warnings(walk, desk.input);
    }
    if (desk.state == YK_DESK_CONNECTED) {
        add_warnings(walk, desk.port);
    }
    switch (desk.state) {
    case YK_DESK_NONE:
        break;
    case YK_DESK_NO_KEYBOARD:
        return explain_no_keyboard(walk, screen, &desk);
    case YK_DESK_CONNECTING:
        snprintf(next, sizeof next, "yoke why %s%s", desk.port->entry.id.text,
                 walk->facts->options);
        return yk_walk_unchecked(walk, CHECK, next, "connecting to %s", desk.computer.text);
    case YK_DESK_CONNECTED:
        return yk_walk_ok(walk, CHECK, "connected to %s",
                          yk_label(label, walk->peers, &desk.computer));
    case YK_DESK_WATCHING:
        return yk_walk_ok(walk, CHECK, "view only: %s has the keyboard of %s",
                          yk_label(label, walk->peers, &desk.holder), desk.computer.text);
    case YK_DESK_FAULT:
        snprintf(next, sizeof next, "yoke why %s%s", desk.verdict.node.text, walk->facts->options);
        return yk_walk_broken(walk, CHECK, next, "%s: %s [%s]", desk.verdict.node.text,
                              fault->detail, fault->code);
    }
    return true;
}

bool yk_walk_desk_after_failure(struct yk_walk *walk)
{
    struct yk_path_checks *checks = walk->checks;

    assert(checks->count > 0);
    /* A host with a problem of its own cannot judge other nodes. */
    if (!checks->is_of_source && !checks->is_host_at_fault) {
        const struct yk_check failed = checks->checks[--checks->count];

        yk_walk_desk(walk);
        checks->checks[checks->count++] = failed;
    }
    return false;
}
