#include "box/service.h"

#include <arpa/inet.h>
#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/handle.h"
#include "base/listen.h"
#include "box/admin_client.h"
#include "box/content/all_sources.h"
#include "box/host.h"
#include "box/link/link.h"
#include "box/notice.h"
#include "box/peer.h"
#include "box/repairs.h"
#include "box/setup_page.h"
#include "net/mdns.h"
#include "service/log.h"
#include "service/wall.h"

#define PEERS_MAX 24
#define PEERS_OF_ADDRESS_MAX 8 /* so that one stuck host cannot take all */
#define TICK_MS 1000
#define SWEEP_INTERVAL (3600 * YK_SECOND)
#define REFRESH_INTERVAL (24 * 3600 * YK_SECOND) /* for the certificate */
#define RETRY_TIME (10 * YK_SECOND)
#define RETRY_DOUBLINGS_MAX 8 /* about 43 minutes */

struct connection {
    struct service *service; /* NULL: this one is free */
    struct yk_work work;
    struct yk_box_peer peer;
};

struct service {
    uv_loop_t loop;
    uv_timer_t tick;
    uv_poll_t listener;
    int fd;
    struct connection connections[PEERS_MAX];

    struct yk_wired wired;
    bool is_refreshing;
    yk_time refresh_at; /* YK_TIME_NEVER: it is running */
    unsigned retry_doublings;
    struct yk_wired refreshed_for;
    unsigned refreshed_cables;
    struct yk_box_repairs repairs; /* each refresh attempts one if it is needed */
    struct yk_wall_watch wall;
    struct yk_work refresh_work;
    struct yk_box_reply refresh_reply; /* the thread's, while it runs */
    char host_problem[YK_REFUSAL_MAX], adoption_problem[YK_REFUSAL_MAX];

    yk_time sweep_at; /* YK_TIME_NEVER: it is running */
    struct yk_work sweep_work;

    const char *announced; /* the mDNS type, or NULL */
    struct yk_mdns *mdns;
    struct yk_setup_page page;
    char notice[YK_BOX_NOTICE_MAX];
};

/* ---- what the box shows */

static void announce(struct service *service, const char *id, bool is_waiting)
{
    const char *type = is_waiting ? YK_BOX_SERVICE_TYPE : YK_BOX_ADOPTED_TYPE;

    if (service->announced != NULL && strcmp(type, service->announced) == 0) {
        return;
    }
    yk_mdns_stop(service->mdns);
    service->mdns = yk_mdns_start(id, type, NULL, (struct yk_endpoint){.port = YK_BOX_PORT});
    service->announced = type;
    if (is_waiting) {
        yk_log(YK_LOG_INFO, "%s is waiting for adoption; \"yoke box\" prints its code", id);
    }
}

/* People remember the address that the first box's TV has shown, so it keeps leading somewhere. */
static void update_offer(struct service *service, const struct yk_box_state *state)
{
    bool is_waiting = state->id[0] != '\0' && state->stage != YK_BOX_ADOPTED;
    bool has_page = is_waiting || state->site == YK_BOX_SITE_STARTED;
    struct yk_refusal why;

    service->page.leads_to_web_ui =
        !is_waiting && state->rescue.text[0] == '\0' && !yk_box_state_needs_repair(state);
    if (!has_page) {
        yk_setup_page_close(&service->page);
    } else if (service->page.identity.key[0] == '\0' &&
               !yk_setup_page_open(&service->page, state->id, &why)) {
        yk_log(YK_LOG_WARNING, "%s", why.text);
    }
    if (state->id[0] != '\0') {
        announce(service, state->id, is_waiting);
    }
}

static void update(struct service *service)
{
    struct yk_box_state state = yk_box_admin_state();
    char notice[YK_BOX_NOTICE_MAX];
    struct yk_refusal why;

    update_offer(service, &state);
    yk_box_notice_write(notice, &state, &service->wired, yk_setup_page_fingerprint(&service->page),
                        service->adoption_problem[0] != '\0' ? service->adoption_problem
                                                             : service->host_problem);
    if (strcmp(notice, service->notice) == 0) {
        return;
    }
    if (yk_box_write_file(YK_BOX_NOTICE_FILE, notice, &why)) {
        memcpy(service->notice, notice, sizeof notice);
    } else {
        yk_log(YK_LOG_WARNING, "%s", why.text);
    }
}

/* ---- periodic work */

/* Root does not repair by itself, because this service serves the sealed copy only once a first
 * refresh has told it the state. */
static void refresh(void *owner)
{
    struct service *service = owner;
    struct yk_box_reply repair_reply = {0};

    yk_box_repairs_attempt(&service->repairs, &repair_reply);
    yk_box_admin_call(&(struct yk_box_request){.verb = YK_BOX_REFRESH}, &service->refresh_reply);
    if (service->refresh_reply.error[0] == '\0') {
        service->refresh_reply = repair_reply;
    }
}

static void on_refreshed(void *owner)
{
    struct service *service = owner;
    const char *error = service->refresh_reply.error;

    if (error[0] != '\0' && strcmp(error, service->host_problem) != 0) {
        yk_log(YK_LOG_WARNING, "%s", error);
        service->retry_doublings = 0;
    } else if (service->retry_doublings < RETRY_DOUBLINGS_MAX) {
        service->retry_doublings++;
    }
    memcpy(service->host_problem, error, sizeof service->host_problem);
    service->is_refreshing = false;
    service->repairs.is_needed &= error[0] != '\0';
    if (service->refresh_at == YK_TIME_NEVER) {
        service->refresh_at = yk_now() + (error[0] != '\0' ? RETRY_TIME << service->retry_doublings
                                                           : REFRESH_INTERVAL);
    }
    update(service);
}

static void on_clock_stepped(void *owner)
{
    struct service *service = owner;

    service->refresh_at = 0;
    service->retry_doublings = 0;
}

static void sweep(void *owner)
{
    (void)owner;
    yk_content_sweep_all();
}

static void on_sweep_done(void *owner)
{
    ((struct service *)owner)->sweep_at = yk_now() + SWEEP_INTERVAL;
}

static void on_tick(uv_timer_t *timer)
{
    struct service *service = timer->data;
    struct yk_box_state state = yk_box_admin_state();
    unsigned cables = yk_wired_count_cables(&(struct yk_wired){0});
    bool needs_repair = yk_box_state_needs_repair(&state);

    yk_box_state_find_wired(&service->wired, &state);
    if (!service->is_refreshing &&
        (yk_now() >= service->refresh_at || cables != service->refreshed_cables ||
         needs_repair != service->repairs.is_needed ||
         !yk_wired_equal(&service->wired, &service->refreshed_for))) {
        service->is_refreshing = true;
        service->refresh_at = YK_TIME_NEVER;
        service->refreshed_for = service->wired;
        service->refreshed_cables = cables;
        yk_box_repairs_note(&service->repairs, needs_repair, yk_now());
        yk_work_begin(&service->refresh_work, &service->loop, service, refresh, on_refreshed);
    }
    if (yk_now() >= service->sweep_at) {
        service->sweep_at = YK_TIME_NEVER;
        yk_work_begin(&service->sweep_work, &service->loop, service, sweep, on_sweep_done);
    }
    update(service);
    yk_log_flush(yk_now());
}

/* ---- connections */

static void serve(void *owner)
{
    yk_box_peer_serve(&((struct connection *)owner)->peer);
}

/* The error of a management request can quote its arguments, so only the reason is logged.
 * Only strangers are rate limited. */
static void log_request(const struct yk_box_peer *peer)
{
    const struct yk_box_reply *reply = &peer->reply;
    const char *verb = peer->verb != 0 ? yk_box_verb_name(peer->verb) : "request";
    char address[INET_ADDRSTRLEN];

    inet_ntop(AF_INET, &peer->address.sin_addr, address, sizeof address);
    if (!peer->has_proved) {
        yk_log(YK_LOG_INFO, "%s has not proved the code or the box key", address);
    } else if (reply->error[0] == '\0') {
        yk_log_kind(YK_LOG_INFO, NULL, "%s from %s: done", verb, address);
    } else {
        yk_log_kind(YK_LOG_WARNING, NULL, "%s from %s: %s", verb, address,
                    yk_box_is_management(peer->verb) ? yk_box_reason_name(reply->reason)
                                                     : reply->error);
    }
}

static void on_served(void *owner)
{
    struct connection *connection = owner;
    struct service *service = connection->service;
    struct yk_box_peer *peer = &connection->peer;

    log_request(peer);
    if (peer->verb != 0 && !yk_box_is_management(peer->verb)) {
        memcpy(service->adoption_problem, peer->reply.error, sizeof service->adoption_problem);
    }
    if (yk_box_changes_state(peer->verb) && peer->reply.error[0] != '\0') {
        service->refresh_at = 0; /* root may have been interrupted halfway */
    }
    yk_box_reply_clear(&peer->reply);
    close(peer->fd);
    connection->service = NULL;
    update(service);
}

static struct connection *find_place(struct service *service, struct in_addr address)
{
    struct connection *place = NULL;
    unsigned count = 0;

    for (size_t i = 0; i < PEERS_MAX; i++) {
        struct connection *connection = &service->connections[i];

        if (connection->service == NULL) {
            place = connection;
        } else {
            count += connection->peer.address.sin_addr.s_addr == address.s_addr;
        }
    }
    return count < PEERS_OF_ADDRESS_MAX ? place : NULL;
}

static void on_connection(uv_poll_t *poll, int status, int events)
{
    struct service *service = poll->data;
    struct sockaddr_in address = {0};
    int fd = accept4(service->fd, (struct sockaddr *)&address, &(socklen_t){sizeof address},
                     SOCK_NONBLOCK | SOCK_CLOEXEC);
    struct connection *connection = fd >= 0 ? find_place(service, address.sin_addr) : NULL;

    (void)status;
    (void)events;
    if (connection != NULL) {
        connection->service = service;
        connection->peer = (struct yk_box_peer){.fd = fd, .address = address};
        yk_work_begin(&connection->work, &service->loop, connection, serve, on_served);
    } else if (fd >= 0) {
        close(fd);
    }
}

bool yk_box_service_run(struct yk_refusal *why)
{
    static struct service service; /* too large for the stack; this function runs once */

    service.fd = yk_listen_with(&(struct yk_endpoint){.port = YK_BOX_PORT},
                                &(struct yk_listen_options){.backlog = PEERS_MAX});
    if (service.fd < 0) {
        return yk_refuse(why, YK_EXIT_NOT_YET, "port %d: %s; see \"ss -ltnp\"", YK_BOX_PORT,
                         strerror(errno));
    }
    service.page = (struct yk_setup_page){.loop = &service.loop, .wired = &service.wired};
    service.tick.data = &service;
    if (uv_loop_init(&service.loop) != 0 || uv_timer_init(&service.loop, &service.tick) != 0 ||
        yk_wall_open(&service.wall, &service.loop, &service, on_clock_stepped) != 0 ||
        yk_poll_open(&service.loop, &service.listener, service.fd, &service, on_connection) != 0) {
        return yk_refuse(why, YK_EXIT_NOT_YET,
                         "cannot create event loop; check the open file limit");
    }
    uv_timer_start(&service.tick, on_tick, 0, TICK_MS);
    yk_log(YK_LOG_INFO, "box service has started on port %d", YK_BOX_PORT);
    uv_run(&service.loop, UV_RUN_DEFAULT);
    return true;
}
