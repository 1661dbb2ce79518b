/* routes.h - the gateway's HTTP interface, which is only for its own page:
 *
 *   GET /                               the page, which has its CODE in the fragment
 *   GET /CODE                           a permanent redirect to /#CODE, for stored links
 *   GET /offer                          what the page needs for a TICKET; see ticket.h
 *   GET /TICKET/stream?page=ID          records without end; takes the screen from any other page
 *   GET /TICKET/stream?page=ID&resume   the same, but 409 if another page has the screen
 *   GET /TICKET/stream?page=ID&resume=visible   409 only if that page is not hidden or silent
 *   POST /TICKET/report?page=ID         a struct yk_page_report as JSON
 *
 * A wrong CODE in a ticket gives 404, and too many give 429. A stream gives 410 if its ticket was
 * used before, or is from before a restart. */
#pragma once

#include "base/endpoint.h"
#include "gateway/guesses.h"
#include "gateway/screen.h"
#include "http/http.h"

struct yk_gateway {
    const struct yk_http_table *table;
    struct yk_http *http; /* NULL: the port is closed */
    struct yk_guesses guesses;
    struct yk_ticket_issuer issuer;
    struct yk_gateway_screen screens[YK_GATEWAY_SCREENS_MAX];
};

bool yk_gateway_open_port(struct yk_gateway *gateway, struct yk_endpoint endpoint,
                          struct yk_refusal *why);
/* NULL if no screen has this link. */
struct yk_gateway_screen *yk_gateway_find(struct yk_gateway *gateway,
                                          const struct yk_link_hash *link);
/* Sends the screen's queued records, if its browser is ready for them. */
void yk_gateway_flush(struct yk_gateway *gateway, struct yk_gateway_screen *screen);
/* Cuts the connection of the screen's browser, if it has one. */
void yk_gateway_drop_viewer(struct yk_gateway *gateway, struct yk_gateway_screen *screen);
