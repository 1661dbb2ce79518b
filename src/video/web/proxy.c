#include "web/proxy.h"

#include <errno.h>
#include <netdb.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <sys/queue.h>
#include <unistd.h>

#include "base/address_class.h"
#include "base/connect.h"
#include "web/gate.h"
#include "web/pin.h"

#define CONNECTIONS_MAX 128 /* further ones wait */
#define OUTCOMES_MAX 32
#define CONNECT_SECONDS 6 /* for each address of a name */
#define SILENCE_SECONDS 60
#define BUFFER_SIZE 32768

enum { SOCKS_VERSION = 5, SOCKS_CONNECT = 1, SOCKS_FAILURE = 1, SOCKS_IPV4 = 1, SOCKS_NAME = 3 };

struct outcome {
    char host[YK_PAGE_HOST_SIZE];
    int port;
    struct yk_web_report failure;
};

struct connection {
    int browser;
    const struct outcome *outcome;
    LIST_ENTRY(connection) link;
};

static struct {
    int listener;
    const struct yk_page_address *page;
    const char *certificate;
    bool is_exclusive;
    sem_t slots;
    atomic_bool has_moved;
    pthread_mutex_t gate_lock;
    struct yk_gate gate;
    pthread_mutex_t lock; /* for the rest */
    LIST_HEAD(, connection) connections;
    struct outcome outcomes[OUTCOMES_MAX];
    size_t outcome_count; /* the oldest are overwritten */
    char denied[YK_WEB_DETAIL_SIZE];
} proxy = {.gate_lock = PTHREAD_MUTEX_INITIALIZER, .lock = PTHREAD_MUTEX_INITIALIZER};

/* ---- outcomes */

static bool is_about(const struct outcome *outcome, const struct yk_page_address *server)
{
    return outcome->port == server->port && strcmp(outcome->host, server->host) == 0;
}

static void record(const struct outcome *outcome)
{
    pthread_mutex_lock(&proxy.lock);
    proxy.outcomes[proxy.outcome_count++ % OUTCOMES_MAX] = *outcome;
    if (outcome->failure.event == YK_WEB_DENIED) {
        memcpy(proxy.denied, outcome->failure.detail, sizeof proxy.denied);
    }
    pthread_mutex_unlock(&proxy.lock);
}

struct yk_web_report yk_proxy_failure(const struct yk_page_address *server)
{
    struct yk_web_report failure = {0};

    pthread_mutex_lock(&proxy.lock);
    for (size_t i = 0; i < OUTCOMES_MAX; i++) {
        const struct outcome *outcome = &proxy.outcomes[(proxy.outcome_count + i) % OUTCOMES_MAX];

        failure = is_about(outcome, server) ? outcome->failure : failure;
    }
    pthread_mutex_unlock(&proxy.lock);
    return failure;
}

void yk_proxy_denied(char out[YK_WEB_DETAIL_SIZE])
{
    pthread_mutex_lock(&proxy.lock);
    memcpy(out, proxy.denied, sizeof proxy.denied);
    pthread_mutex_unlock(&proxy.lock);
}

void yk_proxy_forget(void)
{
    pthread_mutex_lock(&proxy.lock);
    memset(proxy.outcomes, 0, sizeof proxy.outcomes);
    proxy.denied[0] = '\0';
    pthread_mutex_unlock(&proxy.lock);
}

bool yk_proxy_has_moved(void)
{
    return proxy.has_moved;
}

/* ---- the server's side */

static int connect_to(const struct addrinfo *address, struct yk_web_report *failure)
{
    int server = socket(address->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
    struct timeval limit = {.tv_sec = CONNECT_SECONDS};

    if (server >= 0 && setsockopt(server, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit) == 0 &&
        connect(server, address->ai_addr, address->ai_addrlen) == 0) {
        setsockopt(server, SOL_SOCKET, SO_SNDTIMEO, &(struct timeval){0}, sizeof limit);
        yk_connection_limit_silence(server, SILENCE_SECONDS);
        *failure = (struct yk_web_report){0};
        return server;
    }
    failure->event = YK_WEB_UNREACHABLE;
    snprintf(failure->detail, sizeof failure->detail, "%s",
             strerrordesc_np(errno == EINPROGRESS ? ETIMEDOUT : errno));
    close(server);
    return -1;
}

/* A DNS filter answers 0.0.0.0 for the names that it blocks, which then count as unknown. */
static void deny(const struct addrinfo *address, struct outcome *outcome)
{
    char ip[INET6_ADDRSTRLEN] = "";

    if (outcome->failure.event != YK_WEB_UNREACHABLE &&
        yk_address_classify(address->ai_addr, NULL, (struct yk_appliances){0}) !=
            YK_ADDRESS_NOT_UNICAST) {
        getnameinfo(address->ai_addr, address->ai_addrlen, ip, sizeof ip, NULL, 0, NI_NUMERICHOST);
        outcome->failure.event = YK_WEB_DENIED;
        snprintf(outcome->failure.detail, sizeof outcome->failure.detail,
                 address->ai_family == AF_INET ? "%s:%d" : "[%s]:%d", ip, outcome->port);
    }
}

/* Connects to the first address that is allowed and answers. That may become the gate's home. */
static int connect_through(struct yk_gate *gate, struct outcome *outcome)
{
    bool is_own_name = is_about(outcome, proxy.page), was_denied = false;
    struct addrinfo *found = NULL;
    struct ifaddrs *own = NULL;
    char port[sizeof "65535"];
    int server = -1;

    outcome->failure.event = YK_WEB_UNKNOWN_HOST;
    snprintf(port, sizeof port, "%hu", (uint16_t)outcome->port);
    if (getifaddrs(&own) != 0 ||
        getaddrinfo(outcome->host, port, &(struct addrinfo){.ai_socktype = SOCK_STREAM}, &found) !=
            0) {
        found = NULL;
    }
    for (const struct addrinfo *at = found; at != NULL && server < 0; at = at->ai_next) {
        if (!yk_gate_admits(gate, at->ai_addr, is_own_name, own)) {
            was_denied = true;
            deny(at, outcome);
        } else if ((server = connect_to(at, &outcome->failure)) >= 0 && gate->home_size == 0) {
            memcpy(&gate->home, at->ai_addr, at->ai_addrlen);
            gate->home_size = is_own_name ? at->ai_addrlen : 0;
        }
    }
    if (is_own_name && gate->home_size != 0) {
        proxy.has_moved = was_denied && server < 0;
    }
    freeaddrinfo(found);
    freeifaddrs(own);
    return server;
}

/* Attempts to find the home take turns, so that two cannot reach different addresses. */
static int open_server(struct outcome *outcome)
{
    pthread_mutex_lock(&proxy.gate_lock);

    struct yk_gate gate = proxy.gate;
    bool seeks_home = gate.home_size == 0 && is_about(outcome, proxy.page);
    int server = seeks_home ? connect_through(&proxy.gate, outcome) : -1;

    pthread_mutex_unlock(&proxy.gate_lock);
    return seeks_home ? server : connect_through(&gate, outcome);
}

void yk_proxy_upgrade(int port)
{
    pthread_mutex_lock(&proxy.gate_lock);
    proxy.gate.secure_port = port;
    pthread_mutex_unlock(&proxy.gate_lock);
}

struct yk_web_report yk_proxy_untrusted(int port)
{
    struct outcome outcome = {.port = port};

    memcpy(outcome.host, proxy.page->host, sizeof outcome.host);

    int server = open_server(&outcome);

    if (server >= 0) {
        outcome.failure.event = YK_WEB_UNTRUSTED;
        SSL_free(yk_pin_connect(server, outcome.host, outcome.failure.detail));
        close(server);
    }
    return outcome.failure;
}

/* ---- the browser's side */

static bool read_all(int socket, void *out, size_t size)
{
    return recv(socket, out, size, MSG_WAITALL) == (ssize_t)size;
}

static bool write_all(int socket, const void *data, size_t size)
{
    return send(socket, data, size, MSG_NOSIGNAL) == (ssize_t)size;
}

/* Chromium offers no authentication, and sends even an IP address as a name. */
static bool read_request(int browser, struct outcome *outcome)
{
    static const uint8_t expected[] = {SOCKS_VERSION, SOCKS_CONNECT, 0, SOCKS_NAME};
    uint8_t head[sizeof expected + 1];
    uint16_t port = 0;
    bool is_valid =
        read_all(browser, head, 3) && write_all(browser, (uint8_t[]){SOCKS_VERSION, 0}, 2) &&
        read_all(browser, head, sizeof head) && memcmp(head, expected, sizeof expected) == 0 &&
        read_all(browser, outcome->host, head[sizeof expected]) &&
        read_all(browser, &port, sizeof port);

    outcome->port = ntohs(port);
    return is_valid;
}

static void relay(int browser, int server)
{
    struct pollfd ends[] = {{browser, POLLIN, 0}, {server, POLLIN, 0}};
    char buffer[BUFFER_SIZE];

    while (poll(ends, 2, -1) > 0) {
        int from = ends[0].revents != 0 ? 0 : 1;
        ssize_t size = recv(ends[from].fd, buffer, sizeof buffer, 0);

        if (size <= 0 || !write_all(ends[1 - from].fd, buffer, (size_t)size)) {
            return;
        }
    }
}

static bool is_pinned(int browser, const struct outcome *outcome)
{
    uint8_t first = 0;

    return proxy.certificate[0] != '\0' && strcmp(outcome->host, proxy.page->host) == 0 &&
           (recv(browser, &first, 1, MSG_PEEK) != 1 || first == SSL3_RT_HANDSHAKE);
}

/* The outcome is recorded only once it is final, because the browser connects several times.
 * Returns the server's socket, which it may have replaced. */
static int serve_connected(int browser, int server, struct outcome *outcome)
{
    struct yk_web_report other = {.event = YK_WEB_OTHER_CERTIFICATE};
    bool has_pin = is_pinned(browser, outcome);
    SSL *tls = has_pin ? yk_pin_connect(server, outcome->host, other.detail) : NULL;

    if (has_pin && strcmp(other.detail, proxy.certificate) != 0) {
        if (!proxy.is_exclusive) { /* the browser's handshake needs a new connection */
            close(server);
            server = open_server(outcome);
            has_pin = false;
        } else if (tls != NULL) {
            outcome->failure = other;
        }
    }
    record(outcome);
    setsockopt(browser, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
    setsockopt(server, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
    if (!has_pin && server >= 0) {
        relay(browser, server);
    } else if (tls != NULL && outcome->failure.event == 0) {
        yk_pin_relay(browser, tls);
    }
    SSL_free(tls);
    return server;
}

static void serve(int browser)
{
    struct outcome outcome = {.port = 0};
    struct connection connection = {.browser = browser, .outcome = &outcome};

    if (!read_request(browser, &outcome)) {
        return;
    }
    pthread_mutex_lock(&proxy.lock);
    LIST_INSERT_HEAD(&proxy.connections, &connection, link);
    pthread_mutex_unlock(&proxy.lock);

    int server = open_server(&outcome);
    const uint8_t reply[10] = {SOCKS_VERSION, server < 0 ? SOCKS_FAILURE : 0, 0, SOCKS_IPV4};

    if (server < 0) {
        record(&outcome);
    }
    if (write_all(browser, reply, sizeof reply) && server >= 0) {
        server = serve_connected(browser, server, &outcome);
    }
    close(server);
    pthread_mutex_lock(&proxy.lock);
    LIST_REMOVE(&connection, link);
    pthread_mutex_unlock(&proxy.lock);
}

void yk_proxy_disconnect(const struct yk_page_address *server)
{
    pthread_mutex_lock(&proxy.lock);
    for (struct connection *at = LIST_FIRST(&proxy.connections); at != NULL;
         at = LIST_NEXT(at, link)) {
        if (is_about(at->outcome, server)) {
            shutdown(at->browser, SHUT_RDWR);
        }
    }
    pthread_mutex_unlock(&proxy.lock);
}

/* Each thread accepts one connection, and starts its successor before it serves that. */
static void *accept_one(void *unused)
{
    pthread_t next;
    int browser;

    pthread_detach(pthread_self());
    sem_wait(&proxy.slots);
    while ((browser = accept4(proxy.listener, NULL, NULL, SOCK_CLOEXEC)) < 0 ||
           pthread_create(&next, NULL, accept_one, NULL) != 0) {
        close(browser);
        sleep(1); /* out of descriptors or threads */
    }
    serve(browser);
    close(browser);
    sem_post(&proxy.slots);
    return unused;
}

bool yk_proxy_start(int listener, const struct yk_page_address *page,
                    const struct yk_page_rules *rules, const char *certificate, bool is_exclusive)
{
    signal(SIGPIPE, SIG_IGN); /* for OpenSSL */
    proxy.certificate = certificate;
    proxy.is_exclusive = is_exclusive;
    proxy.listener = listener;
    proxy.page = page;
    proxy.gate.rules = *rules;
    sem_init(&proxy.slots, 0, CONNECTIONS_MAX);
    return pthread_create(&(pthread_t){0}, NULL, accept_one, NULL) == 0;
}
