#include "control/panels/server.h"

#include <arpa/inet.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/handle.h"
#include "base/interface.h"
#include "base/listen.h"
#include "base/members.h"
#include "base/turns.h"
#include "control/core/model/labels.h"
#include "control/core/model/values.h"
#include "net/mdns.h"
#include "service/log.h"

#define PANELS_MAX 128
#define AN_ADDRESS_MAX 64
#define CALL_COST (2 * YK_MS)
#define REFRESH_PAUSE_PER_WORK 50
#define REFRESH_PAUSE_MAX (100 * YK_MS)

struct server {
    struct yk_panels panels;
    struct yk_panel_settings settings;
    json_t *addresses; /* the account's list that `settings` has followed; may be NULL */
    int fd;
    uv_poll_t *listener; /* NULL: it does not listen */
    struct yk_mdns *mdns;
    enum yk_matrix_access access;
    uint64_t revision;  /* of the core, at the last turn */
    yk_time paid_at;    /* when the cost of all turns so far will have passed */
    yk_time refresh_at; /* until then, a change in the core alone causes no turn */
    uv_prepare_t turn;
    uv_timer_t due;
    unsigned handles;
};

static void free_handle(uv_handle_t *handle)
{
    free(handle);
}

static void stop_listening(struct server *server)
{
    if (server->listener != NULL) {
        uv_close((uv_handle_t *)server->listener, free_handle);
        close(server->fd);
        yk_mdns_stop(server->mdns);
        server->listener = NULL;
    }
}

static void disconnect_all(struct server *server)
{
    stop_listening(server);
    while (!LIST_EMPTY(&server->panels.list)) {
        yk_panel_close(LIST_FIRST(&server->panels.list));
    }
}

/* ---- new connections */

static bool is_unused(const struct yk_panel_settings *settings)
{
    return !settings->is_configured && settings->allow_count == 0;
}

static bool is_allowed(const struct yk_panel_settings *settings, struct in_addr peer)
{
    char interface[IF_NAMESIZE];

    for (size_t i = 0; i < settings->allow_count; i++) {
        if (yk_subnet_contains(settings->allow[i], peer)) {
            return true;
        }
    }
    return settings->is_configured && settings->allow_count == 0 &&
           (ntohl(peer.s_addr) >> IN_CLASSA_NSHIFT == IN_LOOPBACKNET ||
            yk_interface_in(peer, 32, interface));
}

static void admit(struct yk_panels *panels, int fd, struct in_addr peer)
{
    const char *name = panels->surface.name, *too_many = panels->dialect->too_many;
    bool is_configured = panels->settings->is_configured;
    char address[INET_ADDRSTRLEN];
    unsigned count = 0, from_there = 0;
    struct yk_panel *panel;

    inet_ntop(AF_INET, &peer, address, sizeof address);
    LIST_FOREACH (panel, &panels->list, link) {
        count++;
        from_there += yk_text_is(panel->address, address);
    }
    if (!is_allowed(panels->settings, peer)) {
        yk_log(YK_LOG_WARNING, "%s: rejected connection from %s; if it is a panel, add it to %s%s",
               name, address, is_configured ? name : "Settings > Accounts > Panel addresses",
               is_configured ? ".allow" : "");
    } else if (count >= PANELS_MAX || from_there >= AN_ADDRESS_MAX) {
        yk_log(YK_LOG_WARNING, "%s: too many connections (%u of %u are from %s); close unused ones",
               name, from_there, count, address);
        send(fd, too_many, strlen(too_many), MSG_NOSIGNAL);
    } else {
        yk_panel_open(panels, fd, address);
        return;
    }
    close(fd);
}

static void report_shortage(struct server *server, int error)
{
    struct yk_refusal why;

    yk_refuse(&why, YK_EXIT_NOT_YET,
              "%s: cannot accept connections: %s; check memory and the open file limit",
              server->panels.surface.name, strerror(error));
    stop_listening(server);
    yk_surface_report(&server->panels.surface, &why);
}

static void on_connection(uv_poll_t *poll, int status, int events)
{
    struct server *server = poll->data;
    struct sockaddr_in peer;
    int fd = accept4(server->fd, (struct sockaddr *)&peer, &(socklen_t){sizeof peer},
                     SOCK_NONBLOCK | SOCK_CLOEXEC);

    (void)events;
    if (fd >= 0) {
        admit(&server->panels, fd, peer.sin_addr);
    } else if (status < 0 || errno == EMFILE || errno == ENFILE || errno == ENOMEM ||
               errno == ENOBUFS) {
        report_shortage(server, errno);
    }
}

/* ---- opening */

static void start_listening(struct server *server)
{
    struct yk_surface *surface = &server->panels.surface;
    const struct yk_dialect *dialect = server->panels.dialect;
    char slot[YK_JSON_PATH_MAX];
    struct yk_refusal why;
    uv_poll_t *listener;
    int error;

    yk_json_path(slot, surface->name, "listen");
    if ((server->fd = yk_listen(&surface->endpoint, slot, &why)) < 0) {
        if (errno == EADDRINUSE && dialect->if_held != NULL) {
            yk_append(why.text, sizeof why.text, " ", "(%s)", dialect->if_held);
        }
        yk_surface_report(surface, &why);
        return;
    }
    listener = yk_allocate(sizeof *listener);
    if ((error = yk_poll_open(surface->all->loop, listener, server->fd, server, on_connection)) !=
        0) {
        free(listener);
        close(server->fd);
        report_shortage(server, -error);
        return;
    }
    server->listener = listener;
    if (dialect->is_announced) {
        char name[YK_LABEL_SIZE];

        yk_label_clean(name, sizeof name, server->panels.settings->site, "yoke");
        server->mdns = yk_mdns_start(name, "_blackmagic._tcp", "class=Videohub", surface->endpoint);
    }
    yk_surface_report(surface, &(struct yk_refusal){0});
}

static void open_server(struct yk_surface *surface)
{
    struct server *server = (struct server *)surface;
    const char *account = server->panels.settings->account;
    struct yk_refusal why;

    if (is_unused(&server->settings)) {
        return;
    }
    server->access = yk_matrix_access(&server->panels.matrix);
    switch (server->access) {
    case YK_MATRIX_LOADING:
        return;
    case YK_MATRIX_OPEN:
        start_listening(server);
        return;
    case YK_MATRIX_NO_DATABASE:
        yk_refuse(&why, YK_EXIT_NOT_YET,
                  "%s: disabled while the database is unavailable; repair the database",
                  surface->name);
        break;
    case YK_MATRIX_NO_ACCOUNT:
        yk_refuse(
            &why, YK_EXIT_NOT_YET,
            "%s: disabled because account %s does not exist; run: yoke account %s --role operator",
            surface->name, account, account);
        break;
    }
    disconnect_all(server);
    yk_surface_report(surface, &why);
}

/* Opens or closes the port, and ends the connections of addresses that were removed. */
static void follow_addresses(struct server *server, json_t *addresses)
{
    struct yk_panels *panels = &server->panels;

    json_decref(server->addresses);
    server->addresses = json_incref(addresses);
    yk_panel_settings_follow(&server->settings, addresses);
    for (struct yk_panel *panel = LIST_FIRST(&panels->list), *next; panel != nullptr;
         panel = next) {
        next = LIST_NEXT(panel, link);
        if (!is_allowed(&server->settings, (struct in_addr){inet_addr(panel->address)})) {
            yk_panel_end(panel, "its address was removed");
            yk_panel_close(panel);
        }
    }
    if (is_unused(&server->settings)) {
        stop_listening(server);
        yk_surface_report(&panels->surface, nullptr);
    } else if (server->listener == nullptr) {
        open_server(&panels->surface);
    }
}

/* ---- turns */

static void on_due(uv_timer_t *timer)
{
    ((struct server *)timer->data)->panels.has_work = true;
}

/* Returns the milliseconds until the next turn is needed. */
static uint64_t serve_all(struct yk_panels *panels, bool may_read)
{
    uint64_t least_ms = may_read ? UINT64_MAX : CALL_COST / YK_MS;

    for (struct yk_panel *panel = LIST_FIRST(&panels->list), *next; panel != NULL; panel = next) {
        uint64_t wait_ms;

        next = LIST_NEXT(panel, link);
        wait_ms = yk_panel_serve(panel, may_read);
        least_ms = wait_ms < least_ms ? wait_ms : least_ms;
    }
    return least_ms;
}

/* A flood must neither outrun the log nor have the loop to itself. After a burst, requests get 500
 * calls a second and a quarter of the time. */
static void serve_within_budget(struct server *server)
{
    yk_time now = yk_now(), began = yk_time_worked(), work, pause, of_work, of_calls;
    bool may_read = server->paid_at <= now + YK_PANEL_BURST * CALL_COST;

    server->panels.calls = 0;
    uv_timer_start(&server->due, on_due, serve_all(&server->panels, may_read), 0);
    work = yk_time_worked() - began;
    pause = server->panels.calls == 0 ? REFRESH_PAUSE_PER_WORK * work : 0;
    server->refresh_at = now + (pause < REFRESH_PAUSE_MAX ? pause : REFRESH_PAUSE_MAX);
    of_work = may_read ? 4 * work : 0;
    of_calls = server->panels.calls * CALL_COST;
    server->paid_at =
        (server->paid_at > now ? server->paid_at : now) + (of_work > of_calls ? of_work : of_calls);
}

/* A turn reads all devices, so changes that follow each other closely share one. Returns true if
 * the turn has to wait, and then makes sure that it comes. */
static bool postpone_refresh(struct server *server)
{
    yk_time now = yk_now();
    uint64_t wait_ms = server->refresh_at > now ? (server->refresh_at - now) / YK_MS : 0;

    if (wait_ms > 0 && wait_ms < uv_timer_get_due_in(&server->due)) {
        uv_timer_start(&server->due, on_due, wait_ms, 0);
    }
    return wait_ms > 0;
}

/* Runs each time before the loop waits, so never inside a step of the core. */
static void on_turn(uv_prepare_t *turn)
{
    struct server *server = turn->data;
    struct yk_panels *panels = &server->panels;
    uint64_t revision = yk_control_revision(panels->matrix.control);
    json_t *addresses =
        server->settings.is_configured ? nullptr : yk_matrix_addresses(&panels->matrix);

    if (addresses != server->addresses) {
        follow_addresses(server, addresses);
        uv_timer_start(&server->due, on_due, 0, 0); /* its step may concern other surfaces */
    } else if (is_unused(&server->settings)) {
        return;
    } else if (yk_matrix_access(&panels->matrix) != server->access) {
        open_server(&panels->surface);
        uv_timer_start(&server->due, on_due, 0, 0); /* its step may concern other surfaces */
    } else if (panels->has_work || (revision != server->revision && !postpone_refresh(server))) {
        panels->has_work = false;
        server->revision = revision;
        serve_within_budget(server);
    }
}

static void perform(struct yk_surface *surface, const struct yk_control_effect *effect)
{
    struct yk_panel *panel;

    if (effect->kind == YK_CONTROL_ANSWER) {
        LIST_FOREACH (panel, &((struct yk_panels *)surface)->list, link) {
            yk_panel_answer(panel, effect);
        }
    }
}

/* ---- start and end */

static void on_closed(uv_handle_t *handle)
{
    struct server *server = handle->data;

    if (--server->handles == 0) {
        free(server);
    }
}

static void close_server(struct yk_surface *surface)
{
    struct server *server = (struct server *)surface;

    if (yk_matrix_access(&server->panels.matrix) == YK_MATRIX_OPEN) {
        serve_all(&server->panels, false); /* the last answers */
    }
    disconnect_all(server);
    json_decref(server->addresses);
    server->handles = 2;
    uv_close((uv_handle_t *)&server->turn, on_closed);
    uv_close((uv_handle_t *)&server->due, on_closed);
}

void yk_panels_add(struct yk_surfaces *all, struct yk_control *core,
                   const struct yk_panel_settings *settings, const struct yk_dialect *dialect)
{
    struct server *server = yk_allocate(sizeof *server);

    server->settings = *settings;
    server->panels.surface = (struct yk_surface){.name = settings->name,
                                                 .endpoint = settings->listen,
                                                 .is_read_only = settings->is_read_only,
                                                 .is_configured = settings->is_configured,
                                                 .open = open_server,
                                                 .perform = perform,
                                                 .close = close_server};
    server->panels.settings = &server->settings;
    server->panels.dialect = dialect;
    server->panels.matrix.control = core;
    server->panels.matrix.account = settings->account;
    server->turn.data = server->due.data = server;
    uv_timer_init(all->loop, &server->due);
    uv_prepare_init(all->loop, &server->turn);
    uv_prepare_start(&server->turn, on_turn);
    yk_surfaces_add(all, &server->panels.surface);
}
