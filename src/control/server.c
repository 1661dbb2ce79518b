#include "control/server.h"

#include <microhttpd.h>
#include <pwd.h>
#include <stdlib.h>
#include <sys/queue.h>

#include "base/clock.h"
#include "base/document.h"
#include "base/handle.h"
#include "control/core/values.h"
#include "control/listener.h"
#include "control/place.h"

#define CONNECTIONS_MAX 512
#define A_USER_MAX 64 /* of these; root has no limit */
#define CONNECTION_BYTES (8 * 1024)
#define BUFFER_MAX \
    (1024 * 1024) /* a request's body; and what a stream has not read, before it is ended */
#define IDLE_S 10
#define HEARTBEAT_MS 2000

enum phase { READING, WAITING, ANSWERED, STREAMING };

struct client {
    LIST_ENTRY(client) link;
    struct yk_server *server;
    struct MHD_Connection *connection;
    uid_t user;
    char account[YK_NAME_MAX + 1];
    enum phase phase;
    uint64_t ticket;
    unsigned status;
    bool is_suspended;
    bool has_ended; /* nothing is added to the buffer any more */
    char *buffer;   /* the request's body, then the answer or the stream */
    size_t size, sent;
};

struct yk_server {
    struct yk_surface surface;
    struct MHD_Daemon *daemon;
    uv_poll_t poll;
    uv_idle_t again; /* while libmicrohttpd has work that no descriptor shows */
    uv_timer_t heartbeat;
    unsigned handles;
    LIST_HEAD(, client) clients;
};

/* ---- turns */

static void on_again(uv_idle_t *idle);

static void run(struct yk_server *server)
{
    MHD_UNSIGNED_LONG_LONG wait_ms;

    uv_idle_stop(&server->again);
    MHD_run(server->daemon);
    if (MHD_get_timeout(server->daemon, &wait_ms) == MHD_YES && wait_ms == 0) {
        uv_idle_start(&server->again, on_again);
    }
}

static void on_again(uv_idle_t *idle)
{
    run(idle->data);
}

static void on_readable(uv_poll_t *poll, int status, int events)
{
    (void)status;
    (void)events;
    run(poll->data);
}

static void suspend(struct client *client)
{
    client->is_suspended = true;
    MHD_suspend_connection(client->connection);
}

static void resume(struct client *client)
{
    if (client->is_suspended) {
        client->is_suspended = false;
        MHD_resume_connection(client->connection);
        uv_idle_start(&client->server->again, on_again);
    }
}

/* ---- what is sent */

static void clear(struct client *client)
{
    free(client->buffer);
    client->buffer = NULL;
    client->size = client->sent = 0;
}

static void append(struct client *client, const char *bytes, size_t size)
{
    char *grown = client->has_ended || client->size + size > BUFFER_MAX
                      ? NULL
                      : realloc(client->buffer, client->size + size);

    client->has_ended = grown == NULL;
    if (grown != NULL) {
        memcpy(grown + client->size, bytes, size);
        client->buffer = grown;
        client->size += size;
    }
}

static void set_answer(struct client *client, unsigned status, const json_t *document)
{
    clear(client);
    client->buffer = json_dumps(document, YK_CONTROL_DUMP);
    client->size = strlen(client->buffer) + 1;
    client->buffer[client->size - 1] = '\n';
    client->status = status;
    client->phase = ANSWERED;
}

static void add_heartbeat(struct client *client)
{
    char text[128];
    int size = snprintf(text, sizeof text,
                        "event: beat\ndata: {\"v\":1,\"type\":\"beat\",\"time\":%.3f}\n\n",
                        (double)yk_wall_now() / 1e9);

    append(client, text, (size_t)size);
}

/* Also shows which readers have gone, and lets idle connections time out. */
static void on_heartbeat(uv_timer_t *timer)
{
    struct yk_server *server = timer->data;
    struct client *client;

    LIST_FOREACH (client, &server->clients, link) {
        if (client->phase == STREAMING) {
            add_heartbeat(client);
            resume(client);
        }
    }
    run(server);
}

static void send_event(struct yk_server *server, const char *account, const json_t *event)
{
    char *text = event != NULL ? json_dumps(event, YK_CONTROL_DUMP) : NULL;
    json_t *message = text != NULL ? json_sprintf("event: change\ndata: %s\n\n", text) : NULL;
    struct client *client;

    LIST_FOREACH (client, &server->clients, link) {
        if (client->phase == STREAMING && yk_text_is(client->account, account)) {
            client->has_ended = client->has_ended || message == NULL;
            append(client, json_string_value(message), json_string_length(message));
            resume(client);
        }
    }
    json_decref(message);
    free(text);
}

static void perform(struct yk_surface *surface, const struct yk_control_effect *effect)
{
    struct yk_server *server = (struct yk_server *)surface;
    struct client *client;

    if (effect->kind == YK_CONTROL_EVENT) {
        send_event(server, json_string_value(effect->account), effect->json);
        return;
    }
    LIST_FOREACH (client, &server->clients, link) {
        if (client->ticket != effect->ticket) {
            continue;
        }
        if (effect->kind == YK_CONTROL_STREAM) {
            client->phase = STREAMING;
            client->status = MHD_HTTP_OK;
            add_heartbeat(client);
        } else {
            set_answer(client, effect->status, effect->json);
        }
        resume(client);
    }
}

static ssize_t read_stream(void *owner, uint64_t position, char *out, size_t capacity)
{
    struct client *client = owner;
    size_t size = client->size - client->sent < capacity ? client->size - client->sent : capacity;

    (void)position;
    if (size > 0) {
        memcpy(out, client->buffer + client->sent, size);
        client->sent += size;
    } else if (client->has_ended) {
        return MHD_CONTENT_READER_END_OF_STREAM;
    } else {
        clear(client);
        suspend(client);
    }
    return (ssize_t)size;
}

static enum MHD_Result respond(struct client *client)
{
    bool is_stream = client->phase == STREAMING;
    struct MHD_Response *response =
        is_stream
            ? MHD_create_response_from_callback(MHD_SIZE_UNKNOWN, 4096, read_stream, client, NULL)
            : MHD_create_response_from_buffer(client->size, client->buffer, MHD_RESPMEM_PERSISTENT);
    enum MHD_Result result;

    if (response == NULL) {
        return MHD_NO;
    }
    MHD_add_response_header(response, "Content-Type",
                            is_stream ? "text/event-stream" : "application/json");
    if (client->status == MHD_HTTP_TOO_MANY_REQUESTS) {
        MHD_add_response_header(response, "Retry-After", "1");
    }
    result = MHD_queue_response(client->connection, client->status, response);
    MHD_destroy_response(response);
    return result;
}

/* ---- what is received */

/* The core splits the path before it reads the escapes: a name may have a slash. */
static size_t leave_escaped(void *owner, struct MHD_Connection *connection, char *text)
{
    (void)owner;
    (void)connection;
    return strlen(text);
}

static enum MHD_Result add_argument(void *body, enum MHD_ValueKind kind, const char *key,
                                    const char *value)
{
    char text[CONNECTION_BYTES];
    json_t *string;

    (void)kind;
    snprintf(text, sizeof text, "%s", value != NULL ? value : "");
    MHD_http_unescape(text);
    string = json_string(text);
    json_object_set_new(body, key,
                        string != NULL ? string : json_null()); /* not UTF-8: it is refused */
    return MHD_YES;
}

static void make_call(struct client *client, const char *method, const char *path)
{
    size_t prefix = strlen(YK_CONTROL_API);
    char panel[sizeof "socket " + sizeof client->account];
    json_error_t error;
    json_t *body =
        client->size > 0 ? yk_document_parse(client->buffer, client->size, &error) : json_object();
    struct yk_control_input input = {
        .kind = YK_CONTROL_CALL,
        .as.call = {.ticket = yk_surface_ticket(&client->server->surface),
                    .caller = {.account = client->account, .panel = panel, .surface = "socket"},
                    .method = method,
                    .path = strncmp(path, YK_CONTROL_API, prefix) == 0 ? path + prefix : "",
                    .body = body,
                    .is_too_large = client->has_ended}};

    snprintf(panel, sizeof panel, "socket %s", client->account);
    MHD_get_connection_values(client->connection, MHD_GET_ARGUMENT_KIND, add_argument, body);
    clear(client);
    client->ticket = input.as.call.ticket;
    client->phase = WAITING;
    yk_surface_step(&client->server->surface, &input);
    json_decref(body);
}

static enum MHD_Result on_request(void *owner, struct MHD_Connection *connection, const char *path,
                                  const char *method, const char *version, const char *bytes,
                                  size_t *size, void **request)
{
    struct client *client = *request;

    (void)owner;
    (void)version;
    if (client == NULL) { /* the headers have come */
        *request =
            MHD_get_connection_info(connection, MHD_CONNECTION_INFO_SOCKET_CONTEXT)->socket_context;
        return *request != NULL ? MHD_YES : MHD_NO;
    }
    if (*size > 0) {
        append(client, bytes, *size);
        *size = 0;
        return MHD_YES;
    }
    if (client->phase == READING) {
        make_call(client, method, path);
    }
    if (client->phase == WAITING) {
        suspend(client);
        return MHD_YES;
    }
    return respond(client);
}

static void on_completed(void *owner, struct MHD_Connection *connection, void **request,
                         enum MHD_RequestTerminationCode how)
{
    struct yk_server *server = owner;
    struct client *client = *request;
    bool was_stream = client != NULL && client->phase == STREAMING;

    (void)connection;
    (void)how;
    if (client != NULL) {
        clear(client);
        client->phase = READING;
        client->ticket = 0;
        client->has_ended = false;
    }
    if (was_stream) {
        yk_surface_step(
            &server->surface,
            &(struct yk_control_input){.kind = YK_CONTROL_UNWATCH, .as.account = client->account});
    }
}

/* ---- connections */

/* A user without a name that an account can have goes by the number. */
static void name_account(struct client *client)
{
    const struct passwd *user = client->user != 0 ? getpwuid(client->user) : NULL;

    if (client->user == 0) {
        strcpy(client->account, YK_CONTROL_ROOT);
    } else if (user != NULL && strlen(user->pw_name) < sizeof client->account &&
               yk_utf8_valid(yk_slice_of(user->pw_name), NULL) &&
               strchr(user->pw_name, '@') == NULL && !yk_text_is(user->pw_name, YK_CONTROL_ROOT)) {
        strcpy(client->account, user->pw_name);
    } else {
        snprintf(client->account, sizeof client->account, "%u", (unsigned)client->user);
    }
}

static struct client *accept_client(struct yk_server *server, struct MHD_Connection *connection)
{
    int fd = MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd;
    struct ucred peer;
    socklen_t size = sizeof peer;
    bool is_known = getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0;
    struct client *client;
    unsigned count = 0;

    LIST_FOREACH (client, &server->clients, link) {
        count += is_known && peer.uid != 0 && client->user == peer.uid;
    }
    if (!is_known || count >= A_USER_MAX) {
        shutdown(fd, SHUT_RDWR);
        return NULL;
    }
    client = yk_allocate(sizeof *client);
    *client = (struct client){.server = server, .connection = connection, .user = peer.uid};
    name_account(client);
    LIST_INSERT_HEAD(&server->clients, client, link);
    return client;
}

static void on_connection(void *server, struct MHD_Connection *connection, void **context,
                          enum MHD_ConnectionNotificationCode what)
{
    struct client *client = *context;

    if (what == MHD_CONNECTION_NOTIFY_STARTED) {
        *context = accept_client(server, connection);
    } else if (client != NULL) {
        LIST_REMOVE(client, link);
        clear(client);
        free(client);
    }
}

static void on_closed(uv_handle_t *handle)
{
    struct yk_server *server = handle->data;

    if (--server->handles == 0) {
        free(server);
    }
}

static void close_server(struct yk_surface *surface)
{
    struct yk_server *server = (struct yk_server *)surface;
    struct client *client;

    unlink(YK_CONTROL_SOCKET);
    LIST_FOREACH (client, &server->clients,
                  link) { /* libmicrohttpd does not stop while one is suspended */
        client->has_ended = client->has_ended || client->phase == STREAMING;
        resume(client);
    }
    for (int turn = 0; turn < 4; turn++) { /* resume, answer, headers, body */
        MHD_run(server->daemon);
    }
    server->handles = 3;
    uv_close((uv_handle_t *)&server->poll, on_closed);
    MHD_stop_daemon(server->daemon);
    uv_close((uv_handle_t *)&server->again, on_closed);
    uv_close((uv_handle_t *)&server->heartbeat, on_closed);
}

bool yk_server_open(struct yk_surfaces *all, struct yk_refusal *why)
{
    uv_loop_t *loop = all->loop;
    int listener = yk_listener_open(why);
    struct yk_server *server;

    if (listener < 0) {
        return false;
    }
    server = yk_allocate(sizeof *server);
    *server =
        (struct yk_server){.surface = {.name = "socket", .perform = perform, .close = close_server},
                           .again.data = server,
                           .heartbeat.data = server};
    server->daemon = MHD_start_daemon(
        MHD_USE_EPOLL | MHD_ALLOW_SUSPEND_RESUME, 0, NULL, NULL, on_request, server,
        MHD_OPTION_LISTEN_SOCKET, listener, MHD_OPTION_CONNECTION_LIMIT, CONNECTIONS_MAX,
        MHD_OPTION_CONNECTION_TIMEOUT, IDLE_S, MHD_OPTION_CONNECTION_MEMORY_LIMIT,
        (size_t)CONNECTION_BYTES, MHD_OPTION_UNESCAPE_CALLBACK, leave_escaped, NULL,
        MHD_OPTION_NOTIFY_CONNECTION, on_connection, server, MHD_OPTION_NOTIFY_COMPLETED,
        on_completed, server, MHD_OPTION_END);
    if (server->daemon == NULL ||
        yk_poll_open(loop, &server->poll,
                     MHD_get_daemon_info(server->daemon, MHD_DAEMON_INFO_EPOLL_FD)->epoll_fd,
                     server, on_readable) != 0) {
        yk_refuse(why, YK_EXIT_NOT_YET,
                  YK_CONTROL_SOCKET ": the server cannot start: %s; free memory and descriptors",
                  strerror(errno));
        free(server);
        return false;
    }
    uv_idle_init(loop, &server->again);
    uv_timer_init(loop, &server->heartbeat);
    uv_timer_start(&server->heartbeat, on_heartbeat, HEARTBEAT_MS, HEARTBEAT_MS);
    yk_surfaces_add(all, &server->surface);
    return true;
}
