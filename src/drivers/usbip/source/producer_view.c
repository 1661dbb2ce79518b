#include "drivers/usbip/source/producer_view.h"

#include <stdio.h>

#include "drivers/usbip/list.h"
#include "drivers/usbip/source/tcp_table.h"

#define ASK_LIMIT_MS 15000         /* a local usbipd answers at once, but the host may be busy */
#define ASK_AGAIN (10 * YK_SECOND) /* pause between requests while all devices are listed */
#define ASK_SOON (1 * YK_SECOND)   /* pause while one is missing */
#define PORT_TEXT_MAX 8

void yk_usbip_view_init(struct yk_usbip_view *view, const struct yk_usbip_paths *paths,
                        uint16_t port, const struct yk_usbip_binder *binder, void *owner,
                        void (*seen)(void *owner))
{
    *view = (struct yk_usbip_view){
        .paths = paths, .port = port, .binder = binder, .owner = owner, .seen = seen};
}

/* True when importers should see this device now. */
static bool is_offered(const struct yk_usbip_item *item)
{
    return item->wanted && yk_usbip_item_is_bound(item) && yk_usbip_item_is_right(item) &&
           item->seen.status == YK_USBIP_EXPORT_FREE;
}

static void handle_answer(struct yk_usbip_view *view, const struct yk_usbip_end *end)
{
    bool answered = end->way == YK_PROCESS_EXITED && end->number == 0;

    for (size_t i = 0; i < view->binder->count; i++) {
        view->listed[i] = answered && yk_usbip_list_has(end->output, view->binder->items[i].busid);
    }
    view->cause[0] = 0;
    if (end->way == YK_PROCESS_UNSTARTED) {
        snprintf(view->cause, sizeof view->cause, "%.60s: %.40s; run apt install usbip",
                 view->paths->tool, strerror(end->number));
    } else if (end->late) {
        snprintf(view->cause, sizeof view->cause,
                 "usbipd on port %u does not respond; check what is listening with ss -ltnp",
                 view->port);
    } else if (!answered) {
        snprintf(view->cause, sizeof view->cause,
                 "no usbipd on port %u; start usbipd -D, or set \"usbipd\": true", view->port);
    }
}

static void ended(void *owner, const struct yk_usbip_end *end)
{
    struct yk_usbip_view *view = owner;

    view->tool = NULL;
    view->answered = true;
    handle_answer(view, end);
    view->seen(view->owner);
}

static void ask(struct yk_usbip_view *view, uv_loop_t *loop, yk_time now)
{
    char port[PORT_TEXT_MAX];
    const char *argv[] = {view->paths->tool, "--tcp-port", port, "list", "-r", "127.0.0.1", NULL};
    struct yk_refusal why;

    snprintf(port, sizeof port, "%u", view->port);
    view->asked = now;
    view->tool = yk_usbip_tool_start(loop, argv, ASK_LIMIT_MS, -1, view, ended, &why);
    if (view->tool == NULL) {
        snprintf(view->cause, sizeof view->cause, "%.*s", (int)sizeof view->cause - 1, why.text);
        view->answered = true;
    }
}

static void note_listener(void *owner, const struct yk_usbip_tcp_socket *socket)
{
    struct yk_usbip_view *view = owner;

    if (view->other_listener == 0) {
        view->other_listener = socket->user;
    }
}

/* USB/IP does not prove who answers, and its port is open to all users of this host. Whoever
 * listens there while usbipd does not could give the importers a device of his own, like a keyboard
 * that types. */
static void look_who_listens(struct yk_usbip_view *view)
{
    view->other_listener = 0;
    yk_usbip_tcp_each(view->paths, view->port, YK_USBIP_TCP_LISTENING, view, note_listener);
}

void yk_usbip_view_update(struct yk_usbip_view *view, uv_loop_t *loop, yk_time now)
{
    bool offered = false, hidden = false;

    look_who_listens(view);
    for (size_t i = 0; i < view->binder->count; i++) {
        view->was_served[i] =
            yk_usbip_item_is_bound(&view->binder->items[i]) && yk_usbip_view_has_served(view, i);
        if (!is_offered(&view->binder->items[i])) {
            view->listed[i] = false;
            continue;
        }
        offered = true;
        hidden = hidden || !view->listed[i];
    }
    if (!hidden) {
        /* Ask again before reporting a device that is missing from the list later. */
        view->answered = false;
    }
    if (offered && view->tool == NULL &&
        (view->asked == 0 || (hidden && !view->answered) ||
         now - view->asked >= (hidden ? ASK_SOON : ASK_AGAIN))) {
        ask(view, loop, now);
    }
}

bool yk_usbip_view_has(const struct yk_usbip_view *view, size_t item)
{
    return view->listed[item] || view->binder->items[item].seen.status == YK_USBIP_EXPORT_USED;
}

bool yk_usbip_view_has_served(const struct yk_usbip_view *view, size_t item)
{
    return view->was_served[item] || yk_usbip_view_has(view, item);
}

void yk_usbip_view_stop(struct yk_usbip_view *view)
{
    if (view->tool != NULL) {
        yk_usbip_tool_stop(view->tool);
    }
}
