#include "control/share.h"

#include "command/place.h"
#include "control/core/model/values.h"

#define SHARE_STREAMS 300
#define SHARE_CALLS 128
#define SHARE_BYTES (16 * 1024 * 1024)
#define SHARE_WORK (500 * YK_MS) /* in one turn of the server */
#define STREAMS_MAX 640
#define VALUE_BYTES 256 /* jansson's empty object, which is its largest value */

bool yk_share_has_room(const struct yk_exchange *exchange)
{
    const struct yk_exchange *other;
    size_t calls = 0, bytes = 0;

    LIST_FOREACH (other, &exchange->server->exchanges, link) {
        calls += other->share == exchange->share && other->feed == NULL;
        bytes += other->share == exchange->share && other != exchange ? other->bytes : 0;
    }
    return (calls <= SHARE_CALLS && bytes <= SHARE_BYTES &&
            exchange->server->worked[exchange->share % YK_SERVER_SHARES] <= SHARE_WORK) ||
           yk_text_is(exchange->caller.account, YK_CONTROL_ROOT);
}

/* Otherwise a closed stream would count until sending to it fails. */
bool yk_share_has_stream(struct yk_server *server, const struct yk_feed *feed)
{
    bool are_many = server->table->counts(server->http).streams >= SHARE_STREAMS;
    struct yk_exchange *other;
    unsigned own = 0, all = 0;

    LIST_FOREACH (other, &server->exchanges, link) {
        if (are_many && other->feed != NULL && !server->table->cut_if_gone(other->request)) {
            own += other->feed == feed;
            all++;
        }
    }
    return own < SHARE_STREAMS && all < STREAMS_MAX;
}

size_t yk_share_parsed_bytes(const struct yk_http_request *request)
{
    size_t bytes = request->size;

    for (size_t i = 0; i < request->size; i++) {
        bytes += memchr("[{,", request->body[i], 3) != NULL ? VALUE_BYTES : 0;
    }
    return bytes;
}
