#include "box/setup_page.h"

#include <arpa/inet.h>
#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include "base/document.h"
#include "base/file.h"
#include "base/handle.h"
#include "base/listen.h"
#include "base/module.h"
#include "box/admin_client.h"
#include "box/kept_copy.h"
#include "box/link/restore_files.h"
#include "box/link/sealed.h"
#include "box/restore.h"
#include "box/web_ui.h"
#include "page/embed.h"
#include "service/log.h"

#define BODY_MAX 1024
#define BEARER "Bearer "

YK_PAGE_EMBED(html, "index.html");
YK_PAGE_EMBED(css, "page.css");
YK_PAGE_EMBED(js, "page.js");
YK_PAGE_EMBED(icon, "icon.svg");

static const struct yk_http_file files[] = {
    {"/", "text/html; charset=utf-8", YK_PAGE_BYTES(html)},
    {"/page.css", "text/css; charset=utf-8", YK_PAGE_BYTES(css)},
    {"/page.js", "text/javascript; charset=utf-8", YK_PAGE_BYTES(js)},
    {"/icon.svg", "image/svg+xml", YK_PAGE_BYTES(icon)},
};

/* ---- GET /state, POST /start and PUT /backup */

static void answer(struct yk_setup_page *page, struct yk_http_request *caller, unsigned status,
                   const struct yk_box_reply *reply)
{
    char line[YK_BOX_LINE_MAX];

    yk_box_reply_write(line, reply);

    json_t *object = json_loads(line, 0, NULL);

    json_object_update(object, reply->result);

    char *text = json_dumps(object, JSON_COMPACT);

    page->secure.table->answer(caller, status, "application/json", text != NULL ? text : line,
                               NULL);
    free(text);
    json_decref(object);
}

static void refuse(struct yk_setup_page *page, struct yk_http_request *caller, unsigned status,
                   const char *text)
{
    struct yk_box_reply reply = {0};

    yk_append(reply.error, sizeof reply.error, "", "%s", text);
    answer(page, caller, status, &reply);
}

static void call_root(void *owner)
{
    struct yk_setup_page *page = owner;

    yk_box_admin_call(&page->request, &page->reply);
}

static void on_root_replied(void *owner)
{
    struct yk_setup_page *page = owner;
    const char *error = page->reply.error;

    yk_log(error[0] == '\0' ? YK_LOG_INFO : YK_LOG_WARNING, "%s from %s: %s",
           yk_box_verb_name(page->request.verb), page->request.origin.address,
           error[0] == '\0' ? "done" : error);
    page->is_busy = false;
    if (page->caller != NULL) {
        answer(page, page->caller, error[0] == '\0' ? 200 : 409, &page->reply);
    }
    yk_box_request_clear(&page->request);
    yk_box_reply_clear(&page->reply);
}

/* Root checks the code too; this check keeps strangers from starting its processes. */
static bool read_code(struct yk_box_origin *origin, const char *text, struct yk_refusal *why)
{
    struct yk_box_state state = yk_box_admin_state();
    struct yk_box_code code;

    if (!yk_box_code_parse(&code, text != NULL ? text : "", "Code", why)) {
        return false;
    }
    memcpy(origin->proof, code.text, sizeof code.text);
    return yk_box_state_opens_page(&state, code.text) ||
           yk_refuse(why, YK_EXIT_NO,
                     "This is not the box's code. Compare it with the one on its TV or in its "
                     "yoke.txt.");
}

static bool read_bearer(const struct yk_setup_page *page, struct yk_http_request *caller,
                        struct yk_box_origin *origin, struct yk_refusal *why)
{
    const char *header = page->secure.table->header(caller, "Authorization", NULL);
    bool is_bearer = header != NULL && strncasecmp(header, BEARER, strlen(BEARER)) == 0;

    return read_code(origin, is_bearer ? header + strlen(BEARER) : NULL, why);
}

/* If the box has lost its own copy, only the restore can tell whether the code is the site's. */
static bool check_recovery_code(const char *text, struct yk_refusal *why)
{
    struct yk_recovery_code code;

    if (!yk_recovery_code_parse(&code, text, "Recovery code", why)) {
        return false;
    }

    struct yk_box_key key = yk_recovery_sealing_key(&code), psk = yk_kept_copy_psk();

    return psk.hex[0] == '\0' || yk_box_proof_matches(yk_sealed_psk(&key).hex, psk.hex) ||
           yk_refuse(why, YK_EXIT_NO,
                     "This is not the recovery code that this box knows. Check each character, and "
                     "use the newest code. If it is right, also enter a new code from yoke.txt.");
}

/* A restore takes the other members of the body as its arguments. */
static bool read_start(struct yk_box_request *request, const struct yk_http_request *caller,
                       struct yk_refusal *why)
{
    json_t *body = caller->size > 0 && caller->size <= BODY_MAX
                       ? yk_document_parse(caller->body, caller->size, &(json_error_t){0})
                       : NULL;
    bool good = read_code(&request->origin, json_string_value(json_object_get(body, "code")), why);

    request->verb = YK_BOX_START_SITE;
    request->time_s = json_integer_value(json_object_get(body, "time"));
    if (json_is_true(json_object_get(body, "restore"))) {
        request->verb = YK_BOX_RESTORE;
        request->arguments = json_incref(body);
        json_object_del(body, "code");
    }
    json_decref(body);

    struct yk_box_state state = yk_box_admin_state();
    const char *recovery_code = yk_box_repair_code(&state, request);

    return good || (recovery_code != NULL && check_recovery_code(recovery_code, why));
}

static void read_offset(void *owner, const char *name, const char *value)
{
    if (strcmp(name, "offset") == 0 && value != NULL && value[0] != '\0' &&
        value[strspn(value, "0123456789")] == '\0') {
        *(json_int_t *)owner = strtoll(value, NULL, 10);
    }
}

/* The piece is copied, because the caller may leave. */
static bool read_piece(struct yk_setup_page *page, struct yk_http_request *caller,
                       struct yk_refusal *why)
{
    struct yk_box_request *request = &page->request;
    json_int_t offset = -1;

    page->secure.table->query(caller, &offset, read_offset);
    if (!read_bearer(page, caller, &request->origin, why)) {
        return false;
    }
    if (offset < 0 || caller->size == 0 || caller->size > caller->body_max) {
        return yk_refuse(why, YK_EXIT_USAGE,
                         "Send the backup in pieces of 1 byte to 1 MiB, each with its offset.");
    }
    request->verb = YK_BOX_BACKUP;
    request->arguments = json_pack("{s:I}", "offset", offset);
    request->payload = (struct yk_box_payload){yk_new(caller->size, why), caller->size};
    if (request->payload.bytes != NULL) {
        memcpy(request->payload.bytes, caller->body, caller->size);
    }
    return request->payload.bytes != NULL;
}

static void observe(struct yk_setup_page *page, struct yk_http_request *caller)
{
    struct yk_box_origin *origin = &page->request.origin;
    const char *host = page->secure.table->header(caller, "Host", NULL);
    struct yk_wired wired;

    if (host == NULL || !yk_wired_find(&wired, host)) {
        wired = *page->wired;
    }
    memcpy(origin->interface, wired.name, sizeof origin->interface);
    inet_ntop(AF_INET, &(struct in_addr){htonl(caller->client)}, origin->address,
              sizeof origin->address);
}

static bool is_route(const struct yk_http_request *caller, const char *method, const char *path)
{
    return strcmp(caller->method, method) == 0 && strcmp(caller->path, path) == 0;
}

static void redirect(void *owner, struct yk_http_request *caller)
{
    struct yk_setup_page *page = owner;
    const char *asked = page->secure.table->header(caller, "Host", NULL);
    char location[2 * YK_HOSTNAME_MAX] = "";

    yk_append(location, sizeof location, "", "https://%s%s/",
              yk_web_ui_host(asked, page->wired->address),
              page->leads_to_web_ui ? YK_WEB_UI_PORT : "");
    page->secure.table->answer(caller, 307, "text/plain", location,
                               (const char *[]){"Location", location});
}

static void on_begin(void *owner, struct yk_http_request *caller)
{
    struct yk_setup_page *page = owner;

    caller->body_max = BODY_MAX;
    if (page->leads_to_web_ui) {
        redirect(owner, caller);
    } else if (is_route(caller, "PUT", "/backup") &&
               read_bearer(page, caller, &(struct yk_box_origin){0}, &(struct yk_refusal){0})) {
        caller->body_max = YK_RESTORE_PIECE_MAX;
        caller->pace = YK_HTTP_STEADY;
    }
}

static void on_call(void *owner, struct yk_http_request *caller)
{
    struct yk_setup_page *page = owner;
    bool is_piece = is_route(caller, "PUT", "/backup");
    struct yk_refusal why;

    if (is_route(caller, "GET", "/state")) {
        struct yk_box_state state = yk_box_admin_state();

        page->secure.table->answer(caller, 200, "application/json",
                                   yk_box_state_needs_repair(&state) ? "{\"damaged\":true}" : "{}",
                                   NULL);
    } else if (!is_piece && !is_route(caller, "POST", "/start")) {
        refuse(page, caller, 404, "not found");
    } else if (page->is_busy) {
        refuse(page, caller, 429, "The box is starting a site. Wait a minute, and try again.");
    } else if (is_piece ? !read_piece(page, caller, &why)
                        : !read_start(&page->request, caller, &why)) {
        yk_box_request_clear(&page->request);
        refuse(page, caller, 400, why.text);
    } else {
        observe(page, caller);
        page->is_busy = true;
        page->caller = caller;
        yk_work_begin(&page->work, page->loop, page, call_root, on_root_replied);
    }
}

static void on_end(void *owner, struct yk_http_request *caller)
{
    struct yk_setup_page *page = owner;

    if (page->caller == caller) {
        page->caller = NULL;
    }
}

/* ---- servers */

static void on_readable(uv_poll_t *poll, int status, int events)
{
    struct yk_setup_server *server = poll->data;

    (void)status;
    (void)events;
    server->table->run(server->http);
}

static bool open_server(struct yk_setup_server *server, uv_loop_t *loop, uint16_t port,
                        const struct yk_http_content *content, struct yk_refusal *why)
{
    server->table = yk_module_table(YK_HTTP_MODULE, sizeof *server->table, why);
    if (server->table == NULL) {
        return false;
    }

    int fd = yk_listen_with(&(struct yk_endpoint){.port = port},
                            &(struct yk_listen_options){.backlog = 16});

    if (fd < 0) {
        return yk_refuse(why, YK_EXIT_NOT_YET,
                         "no setup page: port %u: %s; to start a site here, run \"yoke keygen\" "
                         "and \"yoke control --start\"",
                         port, strerror(errno));
    }
    server->http = server->table->open(content, fd, why);
    return server->http != NULL &&
           (yk_poll_open(loop, &server->poll, server->table->descriptor(server->http), server,
                         on_readable) == 0 ||
            yk_refuse(why, YK_EXIT_NOT_YET, "no setup page: too many open files"));
}

static void close_server(struct yk_setup_server *server)
{
    yk_handle_close(&server->poll);
    if (server->http != NULL) {
        server->table->close(server->http);
        server->http = NULL;
    }
}

bool yk_setup_page_open(struct yk_setup_page *page, const char *box, struct yk_refusal *why)
{
    struct yk_http_content secure = {.owner = page,
                                     .files = files,
                                     .file_count = sizeof files / sizeof *files,
                                     .begin = on_begin,
                                     .call = on_call,
                                     .end = on_end,
                                     .certificate = page->identity.certificate,
                                     .key = page->identity.key};
    struct yk_http_content plain = {
        .owner = page, .begin = on_begin, .call = redirect, .end = on_end};
    char control[PATH_MAX];

    if (!yk_module_path(control, sizeof control, "yoke-control", why) ||
        !yk_file_is_there(control)) {
        return true;
    }
    if (!yk_self_signed_make(&page->identity, box, why) ||
        !open_server(&page->secure, page->loop, 443, &secure, why)) {
        return false;
    }
    open_server(&page->plain, page->loop, 80, &plain, why); /* a convenience only */
    return true;
}

const char *yk_setup_page_fingerprint(const struct yk_setup_page *page)
{
    return page->secure.http != NULL ? page->identity.fingerprint : "";
}

void yk_setup_page_close(struct yk_setup_page *page)
{
    close_server(&page->secure);
    close_server(&page->plain);
}
