#include "control/pieces.h"

#include <stdlib.h>

#define ALL_BYTES (4 * YK_CONTROL_PIECE_MAX)
#define SHARE_BYTES (2 * YK_CONTROL_PIECE_MAX) /* of one account */

static TAILQ_HEAD(, yk_exchange) pieces = TAILQ_HEAD_INITIALIZER(pieces); /* oldest first */

static bool has_room(const struct yk_exchange *exchange)
{
    size_t all = exchange->request->body_max;
    size_t own = all;
    const struct yk_exchange *other = NULL;

    TAILQ_FOREACH (other, &pieces, piece_link) {
        size_t bytes = other->request->pace == YK_HTTP_STEADY ? other->request->body_max : 0;

        all += bytes;
        own += other->share == exchange->share ? bytes : 0;
    }
    return all <= ALL_BYTES && own <= SHARE_BYTES;
}

void yk_piece_begin(struct yk_exchange *exchange)
{
    exchange->request->pace = has_room(exchange) ? YK_HTTP_STEADY : YK_HTTP_HELD;
    TAILQ_INSERT_TAIL(&pieces, exchange, piece_link);
}

json_t *yk_piece_take(struct yk_exchange *exchange)
{
    struct yk_http_request *request = exchange->request;
    json_t *piece = json_stringn_nocheck(request->size > 0 ? request->body : "", request->size);

    free(request->body);
    request->body = NULL;
    return piece;
}

void yk_piece_end(struct yk_exchange *exchange)
{
    struct yk_exchange *other = NULL;

    TAILQ_REMOVE(&pieces, exchange, piece_link);
    TAILQ_FOREACH (other, &pieces, piece_link) {
        if (other->request->pace == YK_HTTP_HELD && has_room(other)) {
            other->server->table->release(other->request);
        }
    }
}
