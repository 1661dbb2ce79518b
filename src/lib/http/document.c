/* Documents: made in parts, once for all who ask at about the same time (ADR 14). */
#include "http/internal.h"

/* A document is sent again for this time, or for this many times the time that making it took. */
#define FRESH (100 * MS)
#define FRESH_COST 10
#define MAKE (2 * MS) /* for making a document in one turn */
#define NO_MEMORY "server busy or out of memory; try again later"

/* A document's text, until its last reader has it. */
struct held {
    struct yk_http *http;
    char *text;
    size_t size;
};

static void release(void *owner)
{
    struct held *held = owner;

    held->http->held_bytes -= held->size;
    free(held->text);
    free(held);
}

static bool begin_making(struct yk_http *http, struct document *document)
{
    MHD_destroy_response(document->response);
    *document = (struct document){.held = calloc(1, sizeof *document->held)};
    if (document->held != NULL && http->held_bytes <= YK_HTTP_ANSWERS_BYTES) {
        document->held->http = http;
        document->out = open_memstream(&document->held->text, &document->held->size);
    }
    if (document->out == NULL) {
        free(document->held);
    }
    return document->out != NULL;
}

static void end_making(struct yk_http *http, size_t index, bool good)
{
    struct document *document = &http->documents[index];
    struct held *held = document->held;
    struct connection *connection;

    good = ferror(document->out) == 0 && good;
    if (fclose(document->out) == 0 && good) {
        document->response = response_finish(MHD_create_response_from_buffer_with_free_callback_cls(
                                                 held->size, held->text, release, held),
                                             http->content.documents[index].type);
    }
    document->out = NULL;
    document->made = yk_now();
    free(document->making.memory);
    http->held_bytes += held->size;
    if (document->response == NULL) {
        release(held);
    }
    TAILQ_FOREACH (connection, &http->connections, link) {
        if (connection->phase == WAITING && connection->request.data == document) {
            connection_enter(connection, READING); /* it asks again */
            if (document->response == NULL) {
                response_refuse(connection, MHD_HTTP_SERVICE_UNAVAILABLE, NO_MEMORY);
            }
        }
    }
}

void documents_continue(struct yk_http *http)
{
    for (size_t i = 0; i < http->content.document_count; i++) {
        struct document *document = &http->documents[i];

        for (uint64_t most = document->cost + MAKE; document->out != NULL && document->cost < most;
             http->due = 0) {
            uint64_t start = yk_now();
            bool good = http->content.documents[i].make(http->content.owner, document->out,
                                                        &document->making);

            document->cost += yk_now() - start;
            if (!good || document->making.done) {
                end_making(http, i, good);
            }
        }
    }
}

struct MHD_Response *document_get(struct connection *connection, size_t index)
{
    struct document *document = &connection->http->documents[index];
    uint64_t age = yk_now() - document->made;

    if (document->response != NULL && (age <= FRESH || age <= FRESH_COST * document->cost ||
                                       connection->request.data == document)) {
        return document->response;
    }
    connection->request.data = document;
    connection->http->due = 0;
    if (document->out == NULL && !begin_making(connection->http, document)) {
        response_refuse(connection, MHD_HTTP_SERVICE_UNAVAILABLE, NO_MEMORY);
    }
    return NULL;
}

void documents_free(struct yk_http *http)
{
    for (size_t i = 0; i < http->content.document_count; i++) {
        if (http->documents[i].out != NULL) {
            end_making(http, i, false);
        }
        MHD_destroy_response(http->documents[i].response);
    }
}
