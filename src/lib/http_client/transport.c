#include "http_client/transport.h"

#include <stdlib.h>
#include <sys/ioctl.h>

#define READ_BYTES 2048L /* at a time; with the default, hundreds of requests take megabytes */

struct yk_http_transport {
    struct yk_http_transport *next;
    unsigned users;
    CURLM *multi;
    uv_timer_t timer; /* for curl's timeouts */
    void *last_owner;
    void (*released)(void *owner);
};

/* One of curl's sockets. */
struct watch {
    uv_poll_t poll;
    struct yk_http_transport *transport;
};

static struct yk_http_transport *transports;

/* NULL for a handle of curl's own. */
static struct yk_http_transfer *transfer_of(CURL *easy)
{
    char *transfer = NULL;

    curl_easy_getinfo(easy, CURLINFO_PRIVATE, &transfer);
    return (void *)transfer;
}

static void act(struct yk_http_transport *transport, curl_socket_t socket, int flags)
{
    const CURLMsg *message;
    int count;

    curl_multi_socket_action(transport->multi, socket, flags, &count);
    while ((message = curl_multi_info_read(transport->multi, &count)) != NULL) {
        if (message->msg == CURLMSG_DONE) {
            struct yk_http_transfer *transfer = transfer_of(message->easy_handle);

            transfer->done(transfer->owner, message->data.result);
        }
    }
}

static void socket_ready(uv_poll_t *poll, int status, int events)
{
    struct yk_http_transfer *transfer = poll->data;
    int flags = status < 0 ? CURL_CSELECT_ERR : 0;
    uv_os_fd_t fd = -1;
    int waiting;

    flags |= (events & UV_READABLE) != 0 ? CURL_CSELECT_IN : 0;
    flags |= (events & UV_WRITABLE) != 0 ? CURL_CSELECT_OUT : 0;
    uv_fileno((uv_handle_t *)poll, &fd);
    if (transfer != NULL && !transfer->has_bytes && (events & UV_READABLE) != 0) {
        transfer->has_bytes = ioctl(fd, FIONREAD, &waiting) == 0 && waiting > 0;
    }
    act(((struct watch *)poll)->transport, fd, flags);
}

static void watch_closed(uv_handle_t *poll)
{
    free(poll);
}

/* Curl calls this to have one of its sockets watched; `watched` is our handle for that socket. */
static int watch_socket(CURL *easy, curl_socket_t socket, int what, void *context, void *watched)
{
    struct yk_http_transport *transport = context;
    struct watch *watch = watched;

    if (what == CURL_POLL_REMOVE) {
        if (watch != NULL) {
            curl_multi_assign(transport->multi, socket, NULL);
            uv_close((uv_handle_t *)&watch->poll, watch_closed);
        }
        return 0;
    }
    if (watch == NULL) {
        watch = malloc(sizeof *watch);
        if (watch == NULL ||
            uv_poll_init_socket(transport->timer.loop, &watch->poll, socket) != 0) {
            free(watch);
            return 0; /* this transfer times out; -1 would abort all of them */
        }
        watch->transport = transport;
        curl_multi_assign(transport->multi, socket, watch);
    }
    watch->poll.data = transfer_of(easy);
    uv_poll_start(&watch->poll,
                  ((what & CURL_POLL_IN) != 0 ? UV_READABLE : 0) |
                      ((what & CURL_POLL_OUT) != 0 ? UV_WRITABLE : 0),
                  socket_ready);
    return 0;
}

static void timer_due(uv_timer_t *timer)
{
    act(timer->data, CURL_SOCKET_TIMEOUT, 0);
}

static int set_timer(CURLM *multi, long ms, void *context)
{
    struct yk_http_transport *transport = context;

    (void)multi;
    if (ms < 0) {
        uv_timer_stop(&transport->timer);
    } else {
        /* At least 1 ms later: curl must not be called from inside its own callback. */
        uv_timer_start(&transport->timer, timer_due, ms > 0 ? (uint64_t)ms : 1, 0);
    }
    return 0;
}

static struct yk_http_transport *create(uv_loop_t *loop)
{
    struct yk_http_transport *transport = calloc(1, sizeof *transport);

    if (transport == NULL || curl_global_init(CURL_GLOBAL_NOTHING) != CURLE_OK) {
        free(transport);
        return NULL;
    }
    transport->multi = curl_multi_init();
    if (transport->multi == NULL) {
        curl_global_cleanup();
        free(transport);
        return NULL;
    }
    uv_timer_init(loop, &transport->timer);
    transport->timer.data = transport;
    curl_multi_setopt(transport->multi, CURLMOPT_SOCKETFUNCTION, watch_socket);
    curl_multi_setopt(transport->multi, CURLMOPT_SOCKETDATA, transport);
    curl_multi_setopt(transport->multi, CURLMOPT_TIMERFUNCTION, set_timer);
    curl_multi_setopt(transport->multi, CURLMOPT_TIMERDATA, transport);
    transport->next = transports;
    transports = transport;
    return transport;
}

struct yk_http_transport *yk_http_transport_acquire(uv_loop_t *loop)
{
    struct yk_http_transport *transport = transports;

    while (transport != NULL && transport->timer.loop != loop) {
        transport = transport->next;
    }
    if (transport == NULL) {
        transport = create(loop);
    }
    if (transport != NULL) {
        transport->users++;
    }
    return transport;
}

static void timer_closed(uv_handle_t *timer)
{
    struct yk_http_transport *transport = timer->data;
    void (*released)(void *owner) = transport->released;
    void *owner = transport->last_owner;

    free(transport);
    released(owner);
}

void yk_http_transport_release(struct yk_http_transport *transport, void *owner,
                               void (*released)(void *owner))
{
    struct yk_http_transport **link = &transports;

    if (--transport->users > 0) {
        released(owner);
        return;
    }
    while (*link != transport) {
        link = &(*link)->next;
    }
    *link = transport->next;
    transport->last_owner = owner;
    transport->released = released;
    /* Its callbacks still use the timer, which is closed below. */
    curl_multi_cleanup(transport->multi);
    curl_global_cleanup();
    uv_close((uv_handle_t *)&transport->timer, timer_closed);
}

void yk_http_transfer_set_url(const struct yk_http_transfer *transfer, const char *url)
{
    CURL *easy = transfer->easy;

    curl_easy_setopt(easy, CURLOPT_URL, url);
    curl_easy_setopt(easy, CURLOPT_PROTOCOLS_STR, "http");
    curl_easy_setopt(easy, CURLOPT_PROXY, ""); /* ignore a proxy from the environment, too */
    curl_easy_setopt(easy, CURLOPT_FOLLOWLOCATION, 0L);
    curl_easy_setopt(easy, CURLOPT_HTTP_VERSION, (long)CURL_HTTP_VERSION_1_1);
    curl_easy_setopt(easy, CURLOPT_FRESH_CONNECT, 1L);
    curl_easy_setopt(easy, CURLOPT_FORBID_REUSE, 1L);
    curl_easy_setopt(easy, CURLOPT_DNS_CACHE_TIMEOUT, 0L); /* or each request scans all addresses */
    curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(easy, CURLOPT_BUFFERSIZE, READ_BYTES);
}

bool yk_http_transport_start(struct yk_http_transport *transport, struct yk_http_transfer *transfer)
{
    transfer->has_bytes = false;
    curl_easy_setopt(transfer->easy, CURLOPT_PRIVATE, transfer);
    return curl_multi_add_handle(transport->multi, transfer->easy) == CURLM_OK;
}

void yk_http_transport_stop(struct yk_http_transport *transport, struct yk_http_transfer *transfer)
{
    curl_multi_remove_handle(transport->multi, transfer->easy);
}
