#include "gateway/routes.h"

#include <jansson.h>

#include "base/clock.h"
#include "base/listen.h"
#include "page/embed.h"

#define REPORT_MAX 512           /* bytes */
#define SEND_BUFFER (256 * 1024) /* bytes; enough for the round trips of Wi-Fi */

static const char BINARY[] = "application/octet-stream";

enum status {
    OK = 200,
    MOVED = 301,
    BAD_REQUEST = 400,
    NOT_FOUND = 404,
    CONFLICT = 409,
    GONE = 410,
    TOO_LARGE = 413,
    TOO_MANY = 429
};

YK_PAGE_EMBED(html, "index.html");
YK_PAGE_EMBED(css, "page.css");
YK_PAGE_EMBED(js, "page.js");

/* From which other page a request takes the screen. */
enum claim { FROM_ANY, FROM_ONE_THAT_LEFT, FROM_NONE };

struct query {
    char page[YK_PAGE_ID_SIZE];
    enum claim claim;
    struct yk_page_key key; /* from the ticket */
};

static void answer(struct yk_gateway *gateway, struct yk_http_request *request, enum status status,
                   const char *text)
{
    gateway->table->answer(request, status, "text/plain; charset=utf-8", text, NULL);
}

/* ---- the stream */

void yk_gateway_flush(struct yk_gateway *gateway, struct yk_gateway_screen *screen)
{
    struct yk_bytes *outbox = &screen->viewer.outbox;

    if (screen->response != NULL && screen->wants_part && outbox->size > 0) {
        struct yk_bytes sealed = {};

        yk_records_seal(&sealed, yk_bytes_slice(outbox), &screen->key);
        gateway->table->add_part(screen->response, sealed.data, sealed.size);
        yk_bytes_free(&sealed);
        screen->wants_part = false;
        yk_bytes_free(outbox);
    }
}

static void on_next_part(void *owner, struct yk_http_request *request)
{
    struct yk_gateway_screen *screen = request->data;

    screen->wants_part = true;
    yk_gateway_flush(owner, screen);
}

static void on_end(void *owner, struct yk_http_request *request)
{
    struct yk_gateway_screen *screen = request->data;

    (void)owner;
    if (screen != NULL) {
        request->data = screen->response = NULL;
        yk_viewer_close(&screen->viewer);
    }
}

void yk_gateway_drop_viewer(struct yk_gateway *gateway, struct yk_gateway_screen *screen)
{
    if (screen->response != NULL) {
        gateway->table->add_part(screen->response, NULL, 0);
        on_end(gateway, screen->response);
    }
}

static void begin_stream(struct yk_gateway *gateway, struct yk_gateway_screen *screen,
                         struct yk_http_request *request, const struct query *query)
{
    bool takes_over = query->claim == FROM_ANY || (query->claim == FROM_ONE_THAT_LEFT &&
                                                   yk_viewer_has_left(&screen->viewer, yk_now()));

    if (!takes_over && screen->response != NULL && strcmp(query->page, screen->page) != 0) {
        answer(gateway, request, CONFLICT, "another browser shows this screen; reload the page\n");
        return;
    }
    yk_gateway_drop_viewer(gateway, screen);
    yk_viewer_open(&screen->viewer);
    memcpy(screen->page, query->page, sizeof screen->page);
    screen->key = query->key;
    request->data = screen;
    screen->response = request;
    screen->wants_part = true;
    yk_bytes_free(&screen->sent_display.bytes);
    gateway->table->answer_parts(request, BINARY, YK_HTTP_ENDLESS,
                                 (const char *const[]){"Connection", "close"});
    yk_gateway_screen_update(screen, yk_now());
    yk_gateway_flush(gateway, screen);
}

/* ---- reports */

static bool read_report(struct yk_page_report *report, const struct yk_http_request *request)
{
    json_t *json = json_loadb(request->body, request->size, 0, NULL);
    json_int_t sequence = 0, frames = 0, position = 0, dropped = 0;
    int hidden = 0, blocked = 0, lacks_video = 0, lacks_audio = 0;
    bool ok = json_unpack(json, "{sIsIsIsIsbsbsbsb}", "sequence", &sequence, "frames", &frames,
                          "position_ms", &position, "dropped_frames", &dropped, "hidden", &hidden,
                          "sound_blocked", &blocked, "lacks_video_codec", &lacks_video,
                          "lacks_audio_codec", &lacks_audio) == 0;

    json_decref(json);
    *report = (struct yk_page_report){.sequence = (uint32_t)sequence,
                                      .frames = (uint32_t)frames,
                                      .position_ms = (uint32_t)position,
                                      .dropped_frames = (uint32_t)dropped,
                                      .is_hidden = hidden,
                                      .is_sound_blocked = blocked,
                                      .lacks_video_codec = lacks_video,
                                      .lacks_audio_codec = lacks_audio};
    return ok && (uint64_t)(sequence | frames | position | dropped) <= UINT32_MAX;
}

static void handle_report(struct yk_gateway *gateway, struct yk_gateway_screen *screen,
                          struct yk_http_request *request, const struct query *query)
{
    bool had_shown = screen->viewer.has_shown;
    struct yk_page_report report;

    if (request->size > request->body_max) {
        answer(gateway, request, TOO_LARGE, "the report is too large; reload the page\n");
    } else if (!read_report(&report, request)) {
        answer(gateway, request, BAD_REQUEST, "the report is invalid; reload the page\n");
    } else if (screen->response == NULL || strcmp(query->page, screen->page) != 0) {
        answer(gateway, request, CONFLICT, "this page has no stream; reload it\n");
    } else {
        yk_viewer_handle_report(&screen->viewer, report, &screen->stream.backlog, yk_now());
        if (screen->viewer.has_shown && !had_shown) { /* completes a switch; the rest can wait */
            yk_gateway_screen_update(screen, yk_now());
        }
        answer(gateway, request, OK, "");
    }
}

/* ---- requests */

struct yk_gateway_screen *yk_gateway_find(struct yk_gateway *gateway,
                                          const struct yk_link_hash *link)
{
    for (size_t i = 0; i < YK_GATEWAY_SCREENS_MAX; i++) {
        struct yk_gateway_screen *screen = &gateway->screens[i];

        if (screen->agent >= 0 && strcmp(screen->link.hex, link->hex) == 0) {
            return screen;
        }
    }
    return NULL;
}

/* A page that has connected before keeps working while others at its address are guessing. */
static enum status authorize(struct yk_gateway *gateway, uint32_t client,
                             const struct yk_ticket *ticket, struct query *query,
                             struct yk_gateway_screen **screen)
{
    struct yk_link_code code;
    struct yk_link_hash link;

    if (!yk_ticket_open(&gateway->issuer, ticket, &code, &query->key)) {
        return NOT_FOUND;
    }
    link = yk_link_hash_of(&code);
    *screen = yk_gateway_find(gateway, &link);
    if (*screen != NULL && query->page[0] != '\0' && strcmp(query->page, (*screen)->page) == 0) {
        return OK;
    }
    if (!yk_guesses_admit(&gateway->guesses, client, &link, *screen == NULL, yk_now())) {
        return TOO_MANY;
    }
    return *screen != NULL ? OK : NOT_FOUND;
}

static void on_query(void *owner, const char *name, const char *value)
{
    struct query *query = owner;

    if (strcmp(name, "page") == 0) {
        snprintf(query->page, sizeof query->page, "%s", value);
    } else if (strcmp(name, "resume") == 0) {
        query->claim = strcmp(value, "visible") == 0 ? FROM_ONE_THAT_LEFT : FROM_NONE;
    }
}

static void on_begin(void *owner, struct yk_http_request *request)
{
    (void)owner;
    request->body_max = REPORT_MAX;
}

static void handle_ticket(struct yk_gateway *gateway, struct yk_http_request *request,
                          const char *hex, const char *route)
{
    const bool is_stream = strcmp(route, "stream") == 0 && strcmp(request->method, "GET") == 0;
    struct yk_gateway_screen *screen = nullptr;
    struct query query = {};
    struct yk_ticket ticket;
    enum status status;

    gateway->table->query(request, &query, on_query);
    if (!yk_ticket_parse(&ticket, hex)) {
        status = NOT_FOUND;
    } else if (is_stream && !yk_ticket_redeem(&gateway->issuer, &ticket)) {
        status = GONE;
    } else {
        status = authorize(gateway, request->client, &ticket, &query, &screen);
    }
    if (status == GONE) {
        answer(gateway, request, status, "the ticket is used or has expired; reload the page\n");
    } else if (status == TOO_MANY) {
        answer(gateway, request, status, "too many wrong links; try again in a minute\n");
    } else if (status == OK && is_stream) {
        begin_stream(gateway, screen, request, &query);
    } else if (status == OK && strcmp(route, "report") == 0 &&
               strcmp(request->method, "POST") == 0) {
        handle_report(gateway, screen, request, &query);
    } else {
        answer(gateway, request, NOT_FOUND, "unknown link; check it, or ask for a new one\n");
    }
}

/* Links from before 0.11.0 have their code in the path. The answer is the same for a wrong one. */
static void redirect_stored_link(struct yk_gateway *gateway, struct yk_http_request *request,
                                 const struct yk_link_code *code)
{
    char target[sizeof "/#" + YK_LINK_CODE_LENGTH];

    snprintf(target, sizeof target, "/#%s", code->text);
    gateway->table->answer(request, MOVED, "text/plain", "",
                           (const char *const[]){"Location", target});
}

static void on_call(void *owner, struct yk_http_request *request)
{
    static const char *const policy[] = {YK_HTTP_POLICY_HEADER, YK_HTTP_POLICY "; media-src blob:"};
    struct yk_gateway *gateway = owner;
    char word[512] = "", route[16] = "";
    struct yk_link_code code;

    (void)sscanf(request->path, "/%511[^/]/%15s", word, route);
    if (strcmp(request->path, "/offer") == 0) {
        const struct yk_offer offer = yk_ticket_offer(&gateway->issuer);

        gateway->table->answer_bytes(request, OK, BINARY, &offer, sizeof offer, nullptr);
    } else if (route[0] == '\0' && yk_ticket_parse_code(&code, word)) {
        redirect_stored_link(gateway, request, &code);
    } else if (route[0] == '\0') { /* the page explains a wrong link, and keeps trying it */
        gateway->table->answer(request, word[0] == '\0' ? OK : NOT_FOUND,
                               "text/html; charset=utf-8", page_html, policy);
    } else {
        handle_ticket(gateway, request, word, route);
    }
}

bool yk_gateway_open_port(struct yk_gateway *gateway, struct yk_endpoint endpoint,
                          struct yk_refusal *why)
{
    static const struct yk_http_file files[] = {
        {"/page.css", "text/css; charset=utf-8", YK_PAGE_BYTES(css)},
        {"/page.js", "text/javascript; charset=utf-8", YK_PAGE_BYTES(js)}};
    const struct yk_http_content content = {.owner = gateway,
                                            .files = files,
                                            .file_count = sizeof files / sizeof *files,
                                            .begin = on_begin,
                                            .call = on_call,
                                            .end = on_end,
                                            .next_part = on_next_part};
    int listener = yk_listen(&endpoint, "yoke-gateway --listen", why);

    if (listener >= 0) {
        setsockopt(listener, SOL_SOCKET, SO_SNDBUF, &(int){SEND_BUFFER}, sizeof(int));
        gateway->http = gateway->table->open(&content, listener, why);
    }
    return gateway->http != NULL;
}
