/* screen.h - one browser screen: obeys its agent, and reports to it. */
#pragma once

#include "gateway/display.h"
#include "gateway/stream.h"
#include "gateway/ticket.h"

#define YK_PAGE_ID_SIZE 33

struct yk_http_request;

/* A message that is repeated after some time, and sent at once when it changes. */
struct yk_gateway_sent {
    struct yk_bytes bytes;
    yk_time at;
};

struct yk_gateway_screen {
    int agent; /* its connection, which belongs to the service; -1: this place is free */
    struct yk_id node;
    struct yk_link_hash link;
    uint64_t generation;
    struct yk_gateway_stream stream;
    struct yk_gateway_display display;
    struct yk_viewer viewer;
    struct yk_gateway_sent sent_display, sent_viewer;
    uint64_t sent_picture_ms;

    /* For routes.c. */
    struct yk_http_request *response; /* that carries the records; NULL: there is no browser */
    struct yk_page_key key;           /* of that response */
    bool wants_part;                  /* it has sent all that it was given */
    char page[YK_PAGE_ID_SIZE];       /* random, chosen by the last page that connected */
};

/* `number` is the screen's position among those of the host. */
void yk_gateway_screen_open(struct yk_gateway_screen *screen, int agent,
                            const struct yk_screen_request *link, int spawner, uint8_t number);
void yk_gateway_screen_close(struct yk_gateway_screen *screen);
/* Takes over `socket`, which is -1 unless the order is to play. */
void yk_gateway_screen_obey(struct yk_gateway_screen *screen,
                            const struct yk_screen_request *request, int socket, yk_time now);
/* Informs the agent and the page. Call this after each change, and several times a second. */
void yk_gateway_screen_update(struct yk_gateway_screen *screen, yk_time now);
