/* Connections and their limits. The time limits of libmicrohttpd cover only silence: a client that
 * sends a byte now and then would stay connected for ever. */
#include <netinet/in.h>
#include <poll.h>

#include "http/internal.h"

#define REQUEST_LIMIT (10 * SECOND) /* for the headers to arrive, and again for the body */
#define SURPLUS_LIMIT (2 * SECOND)  /* the same, of a surplus connection */
#define ANSWER_LIMIT (30 * SECOND)  /* for the client to read an answer */
#define STREAM_LIMIT (10 * SECOND)  /* for the client to read what its stream has */
#define STEADY_LIMIT (30 * SECOND)  /* for the next step of a steady body */

static void want_turn(struct yk_http *http)
{
    if (http->due != 0 && http->turns.rest_until == 0) {
        yk_turns_wait(&http->turns, 0);
    }
    http->due = 0;
}

void connection_enter(struct connection *connection, enum phase phase)
{
    connection->http->counts.streams += (phase == STREAMING) - (connection->phase == STREAMING);
    connection->http->quiet_turns = 0;
    connection->phase = phase;
    connection->deadline = yk_now() + (phase == STREAMING                           ? STREAM_LIMIT
                                       : phase >= WAITING                           ? ANSWER_LIMIT
                                       : connection->request.pace == YK_HTTP_STEADY ? STEADY_LIMIT
                                       : connection->is_surplus                     ? SURPLUS_LIMIT
                                                                : REQUEST_LIMIT);
    if (connection->is_suspended) {
        connection->is_suspended = false;
        MHD_resume_connection(connection->mhd);
        want_turn(connection->http);
    }
}

void connection_suspend(struct connection *connection)
{
    connection->deadline = NEVER;
    connection->is_suspended = true;
    MHD_suspend_connection(connection->mhd);
}

void connection_release(struct yk_http_request *request)
{
    struct connection *connection = (struct connection *)request;

    request->pace = YK_HTTP_STEADY;
    if (connection->phase == READING) {
        connection_enter(connection, READING);
    }
}

/* Libmicrohttpd notices the shutdown and closes the connection. */
void connection_cut(struct connection *connection)
{
    shutdown(connection->fd, SHUT_RDWR);
    connection->http->counts.cut_total += !connection->is_cut;
    connection->is_cut = true;
    connection_enter(connection, connection->phase);
}

bool connection_cut_if_gone(struct yk_http_request *request)
{
    struct connection *connection = (struct connection *)request;

    if (poll(&(struct pollfd){.fd = connection->fd, .events = POLLRDHUP}, 1, 0) > 0) {
        connection_cut(connection);
    }
    return connection->is_cut;
}

/* Otherwise that is noticed when there is something to send. A page of another site can open
 * streams, which its browser closes at once. */
bool connections_cut_gone(struct yk_http *http)
{
    uint64_t before = http->counts.cut_total;
    struct connection *connection;

    TAILQ_FOREACH (connection, &http->connections, link) {
        if (connection->phase == STREAMING) {
            connection_cut_if_gone(&connection->request);
        }
    }
    return http->counts.cut_total > before;
}

/* Sets `client`. Returns false on the loopback interface, where all clients have one address. */
static bool identify(struct connection *connection)
{
    const struct sockaddr_in *address =
        (const void *)MHD_get_connection_info(connection->mhd, MHD_CONNECTION_INFO_CLIENT_ADDRESS)
            ->client_addr;
    struct ucred peer = {.uid = (uid_t)-1};

    if (address != NULL && address->sin_family == AF_INET) {
        connection->request.client = ntohl(address->sin_addr.s_addr);
        return connection->request.client != INADDR_LOOPBACK;
    }
    getsockopt(connection->fd, SOL_SOCKET, SO_PEERCRED, &peer, &(socklen_t){sizeof peer});
    connection->request.client = peer.uid;
    return peer.uid != 0;
}

static bool is_served(const struct connection *connection)
{
    return connection->phase == WAITING || connection->phase == STREAMING;
}

/* Three quarters of the places are safe, and one client gets half of all. On the others a newcomer
 * replaces the oldest, so a flood neither ends those who were there nor shuts out those who come.
 * Streams and waiting calls get the safe places first, however late they came. */
static void give_place(struct yk_http *http, struct connection *newcomer)
{
    unsigned most = http->content.connections_max, safe = 0, own = 0, surplus = 0;
    bool is_one_client = identify(newcomer);
    struct connection *other, *oldest = NULL;

    TAILQ_FOREACH (other, &http->connections, link) {
        safe += is_served(other);
    }
    TAILQ_FOREACH (other, &http->connections, link) {
        if (is_served(other) || (!other->is_surplus && safe * 4 < most * 3)) {
            safe += !is_served(other);
            own += is_one_client && other->request.client == newcomer->request.client;
        } else if (!other->is_cut && surplus++ == 0) {
            oldest = other;
        }
    }
    if (oldest != NULL && (surplus * 4 >= most || safe + surplus + 1 >= most)) {
        connection_cut(oldest);
    }
    newcomer->is_surplus = safe * 4 >= most * 3 || own * 2 >= most;
    setsockopt(newcomer->fd, SOL_SOCKET, SO_BUF_LOCK, &http->buffer_locks, sizeof(int));
    TAILQ_INSERT_TAIL(&http->connections, newcomer, link);
    http->counts.connections++;
    http->counts.connections_total++;
}

void connection_completed(void *owner, struct MHD_Connection *mhd, void **slot,
                          enum MHD_RequestTerminationCode code)
{
    const struct yk_http_content *content = &((struct yk_http *)owner)->content;
    struct connection *connection = *slot;

    (void)mhd;
    if (connection == NULL || connection->phase == IDLE) {
        return;
    }
    connection->request.is_sent = code == MHD_REQUEST_TERMINATED_COMPLETED_OK;
    if (content->end != NULL) {
        content->end(content->owner, &connection->request);
    }
    MHD_destroy_response(connection->response);
    connection->response = NULL;
    free(connection->request.body);
    connection->request = (struct yk_http_request){.client = connection->request.client};
    connection_enter(connection, IDLE);
}

void connection_notified(void *owner, struct MHD_Connection *mhd, void **slot,
                         enum MHD_ConnectionNotificationCode code)
{
    int fd = MHD_get_connection_info(mhd, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd;
    struct connection *connection = *slot;
    struct yk_http *http = owner;

    if (connection != NULL) {
        connection_completed(http, mhd, slot, MHD_REQUEST_TERMINATED_WITH_ERROR);
        TAILQ_REMOVE(&http->connections, connection, link);
        free(connection);
        http->counts.connections--;
        want_turn(http); /* at its limit, libmicrohttpd has stopped listening */
    } else if (code == MHD_CONNECTION_NOTIFY_STARTED &&
               (http->content.intercept == NULL || !http->content.intercept(&http->content, fd)) &&
               (*slot = connection = malloc(sizeof *connection)) != NULL) {
        *connection = (struct connection){.http = http, .mhd = mhd, .fd = fd};
        give_place(http, connection);
        connection_enter(connection, IDLE);
    } else {
        shutdown(fd, SHUT_RDWR);
    }
}
