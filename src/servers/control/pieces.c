#include "control/pieces.h"

#include "control/core/model/values.h"

/* Each takes a buffer of the full size, because mixed sizes would fragment the heap. */
#define PIECES_MAX 4
#define SHARE_PIECES_MAX 2 /* of one account */

static TAILQ_HEAD(, yk_exchange) pieces = TAILQ_HEAD_INITIALIZER(pieces); /* oldest first */

static bool has_room(const struct yk_exchange *exchange)
{
    size_t all = 0;
    size_t own = 0;
    const struct yk_exchange *other = NULL;

    TAILQ_FOREACH (other, &pieces, piece_link) {
        if (other->request->pace == YK_HTTP_STEADY) {
            all++;
            own += other->share == exchange->share;
        }
    }
    return all < PIECES_MAX && own < SHARE_PIECES_MAX;
}

void yk_piece_begin(struct yk_exchange *exchange)
{
    exchange->request->pace = has_room(exchange) ? YK_HTTP_STEADY : YK_HTTP_HELD;
    TAILQ_INSERT_TAIL(&pieces, exchange, piece_link);
}

struct yk_piece *yk_piece_acquire(struct yk_exchange *exchange)
{
    struct yk_http_request *request = exchange->request;
    struct yk_piece *piece = yk_allocate(sizeof *piece);

    piece->payload = (struct yk_box_payload){(uint8_t *)request->body, request->size};
    request->body = NULL;
    return yk_piece_hold(piece);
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
