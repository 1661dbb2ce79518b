/* What is received: headers, query and body, and who answers them. */
#include <strings.h>

#include "http/internal.h"

#define SCHEME "http://"
#define ESCAPED_FRAGMENT "/%23"
#define STEADY_STEP (32 * 1024) /* bytes that restart the time limit of a steady body */

struct search {
    const char *name, *last;
    unsigned count;
    void *owner;
    void (*handle)(void *owner, const char *name, const char *value);
};

static enum MHD_Result visit(void *owner, enum MHD_ValueKind kind, const char *name,
                             const char *value)
{
    struct search *search = owner;
    char text[YK_HTTP_REQUEST_BYTES];

    value = value != NULL ? value : "";
    if (kind == MHD_GET_ARGUMENT_KIND) {
        snprintf(text, sizeof text, "%s", value);
        MHD_http_unescape(text);
        search->handle(search->owner, name, text);
    } else if (strcasecmp(name, search->name) == 0) {
        search->last = value;
        search->count++;
    }
    return MHD_YES;
}

const char *request_header(struct yk_http_request *request, const char *name, unsigned *count)
{
    struct search search = {.name = name};

    MHD_get_connection_values(((struct connection *)request)->mhd, MHD_HEADER_KIND, visit, &search);
    if (count != NULL) {
        *count = search.count;
    }
    return search.last;
}

void request_query(struct yk_http_request *request, void *owner,
                   void (*handle)(void *owner, const char *name, const char *value))
{
    MHD_get_connection_values(((struct connection *)request)->mhd, MHD_GET_ARGUMENT_KIND, visit,
                              &(struct search){.owner = owner, .handle = handle});
}

static bool is_reading(const struct yk_http_request *request)
{
    return strcmp(request->method, "GET") == 0 || strcmp(request->method, "HEAD") == 0;
}

/* ---- content that is only read */

/* HTTP/1.0 requests may name no host; no browser uses HTTP/1.0. */
static bool check_host(struct connection *connection, const char *asked)
{
    const struct yk_http_content *content = &connection->http->content;
    char host[YK_HOST_MAX + 1], text[YK_REFUSAL_MAX];

    if (asked == NULL || yk_hostnames_allow(content->names, asked, strcspn(asked, "/"), host) ||
        yk_hostname_is_own(host)) {
        return true;
    }
    snprintf(text, sizeof text,
             "host name \"%s\" is not allowed; use an IP address, or allow the name with %s", host,
             content->names_option);
    response_refuse(connection, MHD_HTTP_MISDIRECTED_REQUEST, text);
    return false;
}

static void begin_reading(struct connection *connection)
{
    struct yk_http_request *request = &connection->request;
    unsigned hosts;
    const char *host = request_header(request, "Host", &hosts),
               *length = request_header(request, "Content-Length", NULL);

    if (!is_reading(request)) {
        response_refuse(connection, MHD_HTTP_METHOD_NOT_ALLOWED,
                        "method not allowed; use GET or HEAD");
    } else if (request_header(request, "Transfer-Encoding", NULL) != NULL ||
               (length != NULL && strcmp(length, "0") != 0)) {
        response_refuse(connection, MHD_HTTP_CONTENT_TOO_LARGE, "request body not allowed");
    } else if (hosts > 1) {
        response_refuse(connection, MHD_HTTP_BAD_REQUEST,
                        "multiple Host headers; send exactly one");
    } else if (check_host(connection, host) &&
               strncasecmp(request->path, SCHEME, strlen(SCHEME)) == 0) {
        host = request->path + strlen(SCHEME);
        request->path = strchr(host, '/') != NULL ? strchr(host, '/') : "/";
        check_host(connection, host);
    }
}

static void begin_stream(struct connection *connection)
{
    const char *after = request_header(&connection->request, "Last-Event-ID", NULL);
    struct yk_http *http = connection->http;

    if (http->counts.streams >= YK_HTTP_STREAMS_MAX && !connections_cut_gone(http)) {
        response_refuse(connection, MHD_HTTP_SERVICE_UNAVAILABLE,
                        "too many open event streams; close one and try again");
        return;
    }
    if (after == NULL) {
        after = MHD_lookup_connection_value(connection->mhd, MHD_GET_ARGUMENT_KIND, "after");
    }
    http->content.stream_begin(http->content.owner, &connection->request.cursor, after);
    response_answer(&connection->request, MHD_HTTP_OK, YK_HTTP_STREAM_TYPE, NULL, NULL);
}

/* ---- any content */

/* Some mail filters and QR scanners escape a link's "#", so that its fragment arrives as the path.
 * Only a relative target stays below a proxy's prefix. */
static void redirect_to_fragment(struct yk_http_request *request)
{
    const char *fragment = request->path + strlen(ESCAPED_FRAGMENT);
    char target[256];

    snprintf(target, sizeof target, "%s/#%s", strchr(fragment, '/') != nullptr ? ".." : ".",
             fragment);
    response_answer(request, MHD_HTTP_MOVED_PERMANENTLY, "text/plain", "",
                    (const char *const[]){"Location", target});
}

static bool accepts_gzip(struct yk_http_request *request)
{
    const char *codings = request_header(request, "Accept-Encoding", nullptr);
    const char *gzip = codings != nullptr ? strstr(codings, "gzip") : nullptr;
    char weight[8];

    return gzip != nullptr &&
           (sscanf(gzip, "gzip ; q=%7[0-9.]", weight) != 1 || strtod(weight, nullptr) > 0);
}

static void answer_file(struct connection *connection, const struct yk_http_file *file)
{
    bool is_compressed = file->gzip != nullptr && accepts_gzip(&connection->request);
    const char *bytes = is_compressed ? file->gzip : file->bytes;
    const char *end = is_compressed ? file->gzip_end : file->end;

    connection->response = response_finish(MHD_create_response_from_buffer((size_t)(end - bytes),
                                                                           (void *)(uintptr_t)bytes,
                                                                           MHD_RESPMEM_PERSISTENT),
                                           file->type);
    if (connection->response != nullptr && file->gzip != nullptr) {
        MHD_add_response_header(connection->response, "Vary", "Accept-Encoding");
        if (is_compressed) {
            MHD_add_response_header(connection->response, "Content-Encoding", "gzip");
        }
    }
    connection_enter(connection, ANSWERED);
}

/* Answers a whole request, or leaves it waiting. Returns a document, which stays the server's. */
static struct MHD_Response *route(struct connection *connection)
{
    const struct yk_http_content *content = &connection->http->content;
    struct yk_http_request *request = &connection->request;

    connection_enter(connection, WAITING);
    connection->status = MHD_HTTP_OK;
    for (size_t i = 0; i < content->document_count; i++) {
        if (strcmp(request->path, content->documents[i].path) == 0) {
            return document_get(connection, i);
        }
    }
    for (size_t i = 0; i < content->file_count && is_reading(request); i++) {
        if (strcmp(request->path, content->files[i].path) == 0) {
            answer_file(connection, &content->files[i]);
            return NULL;
        }
    }
    if (content->authority != NULL && is_reading(request) &&
        strcmp(request->path, YK_HTTP_AUTHORITY_PATH) == 0) {
        response_answer(request, MHD_HTTP_OK, YK_HTTP_AUTHORITY_TYPE, content->authority, NULL);
    } else if (is_reading(request) &&
               strncmp(request->path, ESCAPED_FRAGMENT, strlen(ESCAPED_FRAGMENT)) == 0) {
        redirect_to_fragment(request);
    } else if (content->call != NULL) {
        content->call(content->owner, request);
    } else if (content->stream_path != NULL && strcmp(request->path, content->stream_path) == 0) {
        begin_stream(connection);
    } else {
        response_refuse(connection, MHD_HTTP_NOT_FOUND, "not found");
    }
    return NULL;
}

static enum MHD_Result add_to_body(struct yk_http_request *request, const char *bytes, size_t *size)
{
    char *grown;

    if (request->size + *size > request->body_max) {
        request->size = request->body_max + 1;
    } else if ((grown = realloc(request->body, request->size + *size)) != NULL) {
        memcpy(grown + request->size, bytes, *size);
        request->body = grown;
        request->size += *size;
    } else {
        return MHD_NO;
    }
    *size = 0;
    return MHD_YES;
}

static enum MHD_Result add_to_steady_body(struct connection *connection, const char *bytes,
                                          size_t *size)
{
    struct yk_http_request *request = &connection->request;

    if (request->body == NULL && (request->body = malloc(request->body_max)) == NULL) {
        return MHD_NO;
    }
    if (request->size == 0) {
        unlock_receive_buffer(connection->http, connection->fd);
    }
    if (request->size % STEADY_STEP + *size >= STEADY_STEP || request->size == 0) {
        connection_enter(connection, READING);
    }
    connection->http->has_steady_body = true;
    memcpy(request->body + request->size, bytes, *size);
    request->size += *size;
    *size = 0;
    return MHD_YES;
}

/* Called after the headers, for each part of the body, after it, and when the connection resumes.
 * An answer to the first call closes the connection. */
enum MHD_Result request_received(void *owner, struct MHD_Connection *mhd, const char *target,
                                 const char *method, const char *version, const char *bytes,
                                 size_t *size, void **slot)
{
    struct connection *connection = *slot =
        MHD_get_connection_info(mhd, MHD_CONNECTION_INFO_SOCKET_CONTEXT)->socket_context;
    struct MHD_Response *document = NULL;
    struct yk_http *http = owner;

    (void)version;
    if (connection == NULL || connection->is_cut) {
        return MHD_NO;
    }
    if (connection->phase == IDLE) {
        connection->request.method = method;
        connection->request.path = target;
        connection_enter(connection, READING);
        http->counts.requests_total++;
        if (http->content.begin != NULL) {
            http->content.begin(http->content.owner, &connection->request);
        } else {
            begin_reading(connection);
        }
    } else if (*size > 0 && connection->request.pace == YK_HTTP_HELD) {
        connection_suspend(connection);
    } else if (*size > 0) {
        struct yk_http_request *request = &connection->request;

        return request->pace == YK_HTTP_STEADY && request->size + *size <= request->body_max
                   ? add_to_steady_body(connection, bytes, size)
                   : add_to_body(request, bytes, size);
    } else if (connection->phase == READING && (document = route(connection)) != NULL) {
        connection_enter(connection, ANSWERED);
    }
    if (connection->phase == WAITING) {
        connection_suspend(connection);
    }
    return connection->phase <= WAITING
               ? MHD_YES
               : MHD_queue_response(mhd, connection->status,
                                    document != NULL ? document : connection->response);
}
