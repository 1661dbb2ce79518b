#include "box/setup_page.h"

#include <arpa/inet.h>
#include <errno.h>
#include <limits.h>
#include <string.h>

#include "base/document.h"
#include "base/file.h"
#include "base/handle.h"
#include "base/listen.h"
#include "base/module.h"
#include "box/admin_client.h"
#include "page/embed.h"
#include "service/log.h"

#define BODY_MAX 1024
#define WEB_UI_PORT ":9755"

YK_PAGE_EMBED(html, "index.html");
YK_PAGE_EMBED(css, "page.css");
YK_PAGE_EMBED(js, "page.js");
YK_PAGE_EMBED(icon, "icon.svg");

static const struct yk_http_file files[] = {
    {"/", "text/html; charset=utf-8", page_html, page_html_end},
    {"/page.css", "text/css; charset=utf-8", page_css, page_css_end},
    {"/page.js", "text/javascript; charset=utf-8", page_js, page_js_end},
    {"/icon.svg", "image/svg+xml", page_icon, page_icon_end},
};

/* ---- POST /start, with `code` and `time` */

static void answer(struct yk_setup_page *page, struct yk_http_request *caller, unsigned status,
                   const struct yk_box_reply *reply)
{
    char line[YK_BOX_LINE_MAX];

    yk_box_reply_write(line, reply);
    page->secure.table->answer(caller, status, "application/json", line, NULL);
}

static void refuse(struct yk_setup_page *page, struct yk_http_request *caller, unsigned status,
                   const char *text)
{
    struct yk_box_reply reply = {0};

    yk_append(reply.error, sizeof reply.error, "", "%s", text);
    answer(page, caller, status, &reply);
}

static void start_site(void *owner)
{
    struct yk_setup_page *page = owner;

    yk_box_admin_call(&page->request, &page->reply);
}

static void on_site_started(void *owner)
{
    struct yk_setup_page *page = owner;
    const char *error = page->reply.error;

    yk_log(error[0] == '\0' ? YK_LOG_INFO : YK_LOG_WARNING, "start-site from %s: %s",
           page->request.origin.address, error[0] == '\0' ? "done" : error);
    page->is_busy = false;
    if (page->caller != NULL) {
        answer(page, page->caller, error[0] == '\0' ? 200 : 409, &page->reply);
    }
}

/* Root checks the code too; this check keeps strangers from starting its processes. */
static bool read_request(struct yk_setup_page *page, struct yk_http_request *caller,
                         struct yk_refusal *why)
{
    json_t *body = caller->size > 0 && caller->size <= BODY_MAX
                       ? yk_document_parse(caller->body, caller->size, &(json_error_t){0})
                       : NULL;
    const char *text = json_string_value(json_object_get(body, "code"));
    struct yk_box_request *request = &page->request;
    struct yk_box_state state = yk_box_admin_state();
    const char *host = page->secure.table->header(caller, "Host", NULL);
    struct yk_wired wired;
    struct yk_box_code code;
    bool good = yk_box_code_parse(&code, text != NULL ? text : "", "Code", why);

    *request = (struct yk_box_request){.verb = YK_BOX_START_SITE,
                                       .time_s = json_integer_value(json_object_get(body, "time"))};
    json_decref(body);
    if (!good) {
        return false;
    }
    memcpy(request->origin.proof, code.text, sizeof code.text);
    if (host == NULL || !yk_wired_find(&wired, host)) {
        wired = *page->wired;
    }
    memcpy(request->origin.interface, wired.name, sizeof request->origin.interface);
    inet_ntop(AF_INET, &(struct in_addr){htonl(caller->client)}, request->origin.address,
              sizeof request->origin.address);
    return yk_box_state_opens_page(&state, code.text) ||
           yk_refuse(why, YK_EXIT_NO,
                     "This is not the box's code. Compare it with the one on its TV or in its "
                     "yoke.txt.");
}

static void redirect(void *owner, struct yk_http_request *caller)
{
    struct yk_setup_page *page = owner;
    char location[64] = "";

    yk_append(location, sizeof location, "", "https://%s%s/", page->wired->address,
              page->leads_to_web_ui ? WEB_UI_PORT : "");
    page->secure.table->answer(caller, 307, "text/plain", location,
                               (const char *[]){"Location", location});
}

static void on_begin(void *owner, struct yk_http_request *caller)
{
    caller->body_max = BODY_MAX;
    if (((struct yk_setup_page *)owner)->leads_to_web_ui) {
        redirect(owner, caller);
    }
}

static void on_call(void *owner, struct yk_http_request *caller)
{
    struct yk_setup_page *page = owner;
    struct yk_refusal why;

    if (strcmp(caller->method, "POST") != 0 || strcmp(caller->path, "/start") != 0) {
        refuse(page, caller, 404, "not found");
    } else if (page->is_busy) {
        refuse(page, caller, 429, "The box is starting a site. Wait a minute, and try again.");
    } else if (!read_request(page, caller, &why)) {
        refuse(page, caller, 400, why.text);
    } else {
        page->is_busy = true;
        page->caller = caller;
        yk_work_begin(&page->work, page->loop, page, start_site, on_site_started);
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
