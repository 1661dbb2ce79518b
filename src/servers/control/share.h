/* share.h - how much of a server one account may use at a time; without an account, one address. */
#pragma once

#include "control/server.h"

/* True when the request's share has room for it. Root always has. */
bool yk_share_has_room(const struct yk_exchange *exchange);
/* True when there is room for one more stream of this feed. */
bool yk_share_has_stream(struct yk_server *server, const struct yk_feed *feed);
/* Returns the most memory that parsing this body takes. */
size_t yk_share_parsed_bytes(const struct yk_http_request *request);
