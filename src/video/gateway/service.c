#include "gateway/service.h"

#include <poll.h>
#include <signal.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/module.h"
#include "gateway/routes.h"
#include "service/log.h"
#include "service/notify.h"

#define AGENTS_MAX (4 * YK_GATEWAY_SCREENS_MAX) /* those without a screen are told why */
#define TICK (250 * YK_MS)
/* Without a screen, the port stays open so long: a page then learns that its link has ended. */
#define LINGER (3 * YK_SECOND)

struct agent {
    int socket;
    struct yk_screen_request link;    /* order 0: not received yet */
    struct yk_gateway_screen *screen; /* NULL: it has none */
};

struct service {
    struct yk_listener listener;
    struct yk_endpoint endpoint;
    int spawner;
    yk_time ticked_at, used_at;
    struct agent agents[AGENTS_MAX];
    size_t agent_count;
    struct yk_gateway gateway;
    struct yk_notify notify;
};

static volatile sig_atomic_t is_stopping;

static void on_signal(int number)
{
    (void)number;
    is_stopping = true;
}

/* ---- agents */

/* Returns a free screen, with the port open. Otherwise the agent is told why there is none. */
static struct yk_gateway_screen *find_place(struct service *service, const struct agent *agent)
{
    struct yk_gateway *gateway = &service->gateway;
    const struct yk_gateway_screen *twin = yk_gateway_find(gateway, &agent->link.link);
    struct yk_screen_facts facts = {0};
    uint8_t message[YK_SCREEN_MESSAGE_MAX];
    struct yk_refusal why;

    if (twin != NULL) {
        yk_refuse(&why, YK_EXIT_CONFIG, "%s has the same link; renew one of them", twin->node.text);
    } else if (gateway->http != NULL || yk_gateway_open_port(gateway, service->endpoint, &why)) {
        for (size_t i = 0; i < YK_GATEWAY_SCREENS_MAX; i++) {
            if (gateway->screens[i].agent < 0) {
                return &gateway->screens[i];
            }
        }
        yk_refuse(&why, YK_EXIT_CONFIG,
                  "this host already has %d browser screens; move this one to another host",
                  YK_GATEWAY_SCREENS_MAX);
    }
    yk_screen_fact_set(facts.trouble, sizeof facts.trouble, why.text);
    yk_screen_send(agent->socket,
                   (struct yk_slice){message, yk_screen_facts_write(&facts, message)}, -1);
    return NULL;
}

/* The last agent moves to its place. */
static void disconnect(struct service *service, struct agent *agent)
{
    if (agent->screen != NULL) {
        yk_log(YK_LOG_INFO, "%s: no longer served", agent->link.node.text);
        yk_gateway_drop_viewer(&service->gateway, agent->screen);
        yk_gateway_screen_close(agent->screen);
    }
    close(agent->socket);
    *agent = service->agents[--service->agent_count];
}

static void handle_link(struct service *service, struct agent *agent,
                        const struct yk_screen_request *link)
{
    agent->link = *link;
    agent->screen = find_place(service, agent);
    if (agent->screen != NULL) {
        yk_log(YK_LOG_INFO, "%s: served on port %u", link->node.text, service->endpoint.port);
        yk_gateway_screen_open(agent->screen, agent->socket, link, service->spawner,
                               (uint8_t)(agent->screen - service->gateway.screens));
    }
}

static void read_order(struct service *service, struct agent *agent, yk_time now)
{
    uint8_t message[YK_SCREEN_MESSAGE_MAX];
    struct yk_screen_request request;
    int socket = -1;
    ssize_t size = yk_screen_receive(agent->socket, message, &socket);

    if (size <= 0) {
        disconnect(service, agent);
    } else if (!yk_screen_request_read(&request, (struct yk_slice){message, (size_t)size}) ||
               (request.order == YK_SCREEN_PLAY) != (socket >= 0) ||
               (request.order == YK_SCREEN_LINK) != (agent->link.order == 0)) {
        yk_log(YK_LOG_WARNING,
               "agent: invalid request; install matching versions of yoke and yoke-gateway");
    } else if (request.order == YK_SCREEN_LINK) {
        handle_link(service, agent, &request);
    } else if (agent->screen != NULL) {
        yk_gateway_screen_obey(agent->screen, &request, socket, now);
        return;
    }
    if (socket >= 0) {
        close(socket);
    }
}

static void accept_agent(struct service *service)
{
    int socket = accept4(service->listener.socket, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC);

    if (socket >= 0 && service->agent_count == AGENTS_MAX) {
        close(socket);
    } else if (socket >= 0) {
        service->agents[service->agent_count++] = (struct agent){.socket = socket};
    }
}

/* ---- the loop */

static void close_port(struct yk_gateway *gateway)
{
    if (gateway->http != NULL) {
        gateway->table->close(gateway->http);
        gateway->http = NULL;
    }
}

static void tick(struct service *service, yk_time now)
{
    service->ticked_at = now;
    for (size_t i = service->agent_count; i-- > 0;) {
        struct agent *agent = &service->agents[i];

        service->used_at = now;
        if (agent->screen != NULL) {
            yk_gateway_stream_tick(&agent->screen->stream, now);
            yk_gateway_screen_update(agent->screen, now);
        } else if (agent->link.order != 0 && find_place(service, agent) != NULL) {
            disconnect(service, agent); /* it connects again, and repeats its orders */
        }
    }
    if (service->agent_count == 0 && now - service->used_at >= LINGER) {
        close_port(&service->gateway);
        if (service->listener.is_activated) {
            is_stopping = true;
        }
    }
    yk_log_flush(now);
    uv_run(uv_default_loop(), UV_RUN_NOWAIT); /* only for the watchdog */
}

static struct pollfd readable(int fd)
{
    return (struct pollfd){.fd = fd, .events = POLLIN};
}

/* Returns false if the spawner has died. */
static bool run_turn(struct service *service)
{
    enum { SPAWNER, LISTENER, HTTP, AGENTS };
    struct yk_gateway *gateway = &service->gateway;
    struct pollfd ready[AGENTS + 2 * AGENTS_MAX] = {
        [SPAWNER] = readable(service->spawner),
        [LISTENER] = readable(service->listener.socket),
        [HTTP] = readable(gateway->http != NULL ? gateway->table->descriptor(gateway->http) : -1)};
    struct pollfd *orders = ready + AGENTS, *channels = orders + service->agent_count;
    yk_time now = yk_now(), due = service->ticked_at + TICK;

    for (size_t i = 0; i < service->agent_count; i++) {
        const struct agent *agent = &service->agents[i];

        orders[i] = readable(agent->socket);
        channels[i] = readable(agent->screen != NULL ? agent->screen->stream.channel : -1);
    }
    poll(ready, AGENTS + 2 * service->agent_count, due > now ? (int)((due - now) / YK_MS) + 1 : 0);
    now = yk_now();
    for (size_t i = service->agent_count; i-- > 0;) {
        struct yk_gateway_screen *screen = service->agents[i].screen;

        if (screen != NULL && channels[i].revents != 0 &&
            yk_gateway_stream_read(&screen->stream, now)) {
            yk_gateway_screen_update(screen, now);
        }
        if (orders[i].revents != 0) {
            read_order(service, &service->agents[i], now);
        }
    }
    if (ready[LISTENER].revents != 0) {
        accept_agent(service);
    }
    if (now >= due) {
        tick(service, now);
    }
    for (size_t i = 0; i < YK_GATEWAY_SCREENS_MAX; i++) {
        yk_gateway_flush(gateway, &gateway->screens[i]);
    }
    if (gateway->http != NULL) {
        gateway->table->run(gateway->http);
    }
    return ready[SPAWNER].revents == 0;
}

bool yk_gateway_serve(struct yk_listener listener, int spawner, struct yk_endpoint endpoint,
                      struct yk_refusal *why)
{
    static struct service service;

    service = (struct service){
        .listener = listener,
        .endpoint = endpoint,
        .spawner = spawner,
        .used_at = yk_now(),
        .gateway.table = yk_module_table(YK_HTTP_MODULE, sizeof(struct yk_http_table), why)};
    if (service.gateway.table == NULL) {
        return false;
    }
    if (!yk_ticket_issuer_init(&service.gateway.issuer)) {
        return yk_refuse(why, YK_EXIT_INTERNAL,
                         "libsodium cannot make a key; start the gateway again");
    }
    for (size_t i = 0; i < YK_GATEWAY_SCREENS_MAX; i++) {
        service.gateway.screens[i].agent = -1;
    }
    signal(SIGPIPE, SIG_IGN);
    signal(SIGTERM, on_signal);
    signal(SIGINT, on_signal);
    yk_notify_open(&service.notify, uv_default_loop());
    uv_ref((uv_handle_t *)&service.notify.watchdog); /* an empty loop would not run it */
    yk_log(YK_LOG_INFO, "ready");
    while (!is_stopping && run_turn(&service)) {}
    while (service.agent_count > 0) {
        disconnect(&service, service.agents);
    }
    close_port(&service.gateway);
    return is_stopping ||
           yk_refuse(why, YK_EXIT_INTERNAL, "a helper process was killed; start the gateway again");
}
