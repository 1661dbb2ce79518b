/* transport.h - runs curl's transfers in a libuv loop. All clients of a loop share one: a multi
 * handle takes about 35 KiB and two descriptors, and a process may drive hundreds of devices. All
 * transports must be used from one thread. */
#pragma once

#include <curl/curl.h>
#include <stdbool.h>
#include <uv.h>

struct yk_http_transport;

/* One request. It must stay in place from start to stop. */
struct yk_http_transfer {
    CURL *easy;
    void *owner;
    /* Called from the loop; it must call yk_http_transport_stop. */
    void (*done)(void *owner, CURLcode code);
    bool has_bytes; /* seen on the socket; curl 8 reports nothing before a whole line */
};

/* Returns the loop's transport, or NULL without memory. Each call needs a release. */
struct yk_http_transport *yk_http_transport_acquire(uv_loop_t *loop);
/* Calls `released`: at once, or for the last user when the loop has closed its handles. Not to be
 * called from `done`. */
void yk_http_transport_release(struct yk_http_transport *transport, void *owner,
                               void (*released)(void *owner));

/* Makes it a plain HTTP request on a new connection, without proxy or redirects. */
void yk_http_transfer_set_url(const struct yk_http_transfer *transfer, const char *url);
/* False without memory. */
bool yk_http_transport_start(struct yk_http_transport *transport,
                             struct yk_http_transfer *transfer);
void yk_http_transport_stop(struct yk_http_transport *transport, struct yk_http_transfer *transfer);
