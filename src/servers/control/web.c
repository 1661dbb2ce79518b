#include "control/web.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <limits.h>
#include <strings.h>
#include <unistd.h>

#include "base/listen.h"
#include "command/place.h"
#include "control/authority.h"
#include "control/core/model/values.h"
#include "control/page.h"
#include "control/unencrypted.h"
#include "control/web_address.h"
#include "service/log.h"

#define BEARER "Bearer "
#define JSON "application/json"
#define BYTES "application/octet-stream"

struct web {
    struct yk_server server;
    const struct yk_web_config *config;
    int listener; /* -1: none yet */
    char origin[YK_ORIGIN_MAX];
    struct yk_certificate certificate; /* that is served */
    char authority[YK_PEM_MAX];        /* that signed it; "": unknown */
    uint64_t link_ticket;              /* of the call for the first admin's link; 0: none yet */
};

/* ---- who calls */

static bool is_at(const struct yk_exchange *exchange, const uint8_t ip[4])
{
    return memcmp(&(uint32_t){htonl(exchange->request->client)}, ip, 4) == 0;
}

/* Returns what the proxy says; `otherwise` for another client. A proxy appends to what it got, so
 * only the last item is its own. */
static const char *forwarded(const struct web *web, struct yk_exchange *exchange, const char *name,
                             const char *otherwise)
{
    const char *value = web->server.table->header(exchange->request, name, NULL);

    if (value == NULL || !web->config->has_proxy || !is_at(exchange, web->config->proxy)) {
        return otherwise;
    }
    value = strrchr(value, ',') != NULL ? strrchr(value, ',') + 1 : value;
    return value + strspn(value, " \t");
}

static bool is_this_host(const struct web *web, const struct yk_exchange *exchange)
{
    uint8_t addresses[YK_WEB_ADDRESSES_MAX][4];
    size_t left = yk_web_addresses(web->config, addresses);

    while (left > 0 && !is_at(exchange, addresses[left - 1])) {
        left--;
    }
    return left > 0;
}

static bool check_address(const struct web *web, struct yk_exchange *exchange)
{
    const char *said = forwarded(web, exchange, "X-Forwarded-For", "");
    uint32_t client = exchange->request->client, ip[4] = {htonl(client)};
    int family = inet_pton(AF_INET6, said, ip) == 1 ? AF_INET6 : AF_INET;

    inet_pton(AF_INET, said, ip);
    exchange->caller.address = inet_ntop(family, ip, exchange->name, sizeof exchange->name);
    return !web->config->has_proxy || is_at(exchange, web->config->proxy) ||
           client >> 24 == IN_LOOPBACKNET || is_this_host(web, exchange) ||
           yk_exchange_refuse(exchange, 403, "forbidden",
                              "this server is behind a proxy; use the proxy's address");
}

static bool check_host(const struct web *web, struct yk_exchange *exchange, const char *host)
{
    char name[YK_HOST_MAX + 1], text[YK_REFUSAL_MAX];

    if (yk_hostnames_allow(&web->config->names, host, strlen(host), name)) {
        return true;
    }
    snprintf(text, sizeof text,
             "host name \"%s\" is not allowed; use an IP address, or add the name to http.names "
             "in " YK_CONTROL_FILE,
             name);
    return yk_exchange_refuse(exchange, 421, "host", text);
}

/* As a browser writes it. Returns the port that `host` names; 0: none. */
static uint16_t write_origin(char out[YK_ORIGIN_MAX], bool has_tls, const char *host)
{
    const char *colon = strchr(host[0] == '[' ? host + strcspn(host, "]") : host, ':');
    uint16_t port = colon != NULL ? (uint16_t)strtoul(colon + 1, NULL, 10) : 0;

    snprintf(out, YK_ORIGIN_MAX, "%s://%.*s", has_tls ? "https" : "http",
             port == (has_tls ? 443 : 80) ? (int)(colon - host) : YK_HOST_MAX, host);
    return port;
}

/* Sets `origin` and `cookie` by the address that the browser shows. Cookies know no ports, so the
 * name has it. */
static bool find_origin(const struct web *web, struct yk_exchange *exchange)
{
    const char *named = yk_exchange_header(exchange, "Host"), /* HTTP/1.0 may have none */
        *host = named != NULL ? named : strrchr(web->origin, '/') + 1,
               *shown = forwarded(web, exchange, "X-Forwarded-Host", host),
               *scheme = forwarded(web, exchange, "X-Forwarded-Proto",
                                   web->config->has_tls ? "https" : "http");
    uint16_t port = write_origin(exchange->origin, strcasecmp(scheme, "https") == 0, shown);

    snprintf(exchange->cookie, sizeof exchange->cookie, "yoke-%u",
             port != 0 ? port : web->server.surface.endpoint.port);
    return check_host(web, exchange, host) && check_host(web, exchange, shown);
}

/* A page of another site can make a browser send requests with its cookie, but not with a token. */
static bool check_page(struct yk_exchange *exchange)
{
    const struct yk_http_request *request = exchange->request;
    const char *origin = yk_exchange_header(exchange, "Origin"),
               *site = yk_exchange_header(exchange, "Sec-Fetch-Site"),
               *type = yk_exchange_header(exchange, "Content-Type");
    bool reads = yk_text_is(request->method, "GET") || yk_text_is(request->method, "HEAD");

    if ((origin != NULL && strcasecmp(origin, exchange->origin) != 0) ||
        (site != NULL && strstr(site, "-site") != NULL && !yk_text_is(request->path, "/"))) {
        return yk_exchange_refuse(
            exchange, 403, "forbidden",
            "cross-origin request rejected; a reverse proxy must be set in http.proxy and must "
            "send X-Forwarded-Host and X-Forwarded-Proto");
    }
    if (reads || exchange->caller.token != NULL) {
        return true;
    }
    if (origin == NULL && yk_text_is(request->method, "POST") &&
        yk_text_is(request->path, YK_CONTROL_API "/session")) {
        exchange->caller.session = NULL;
    } else if (origin == NULL && exchange->caller.session != NULL) {
        return yk_exchange_refuse(
            exchange, 403, "forbidden",
            "changes authenticated by cookie require an Origin header; send one, or use a token");
    } else if (exchange->caller.session == NULL) {
        return true;
    }
    if (exchange->body_kind != YK_BODY_JSON) {
        return type == NULL || strcasecmp(type, BYTES) == 0 ||
               yk_exchange_refuse(exchange, 400, "syntax",
                                  "unsupported Content-Type; expected " BYTES);
    }
    return type == NULL || strncasecmp(type, JSON, strlen(JSON)) == 0 ||
           yk_exchange_refuse(exchange, 400, "syntax", "unsupported Content-Type; expected " JSON);
}

static bool identify(struct yk_exchange *exchange)
{
    const struct web *web = (struct web *)exchange->server;
    const char *given = yk_exchange_header(exchange, "Authorization");

    if (!check_address(web, exchange) || !find_origin(web, exchange)) {
        return false;
    }
    if (given != NULL && strncasecmp(given, BEARER, strlen(BEARER)) == 0) {
        exchange->caller.token = given + strlen(BEARER);
    } else { /* another kind may be meant for the proxy */
        exchange->caller.session = web->server.table->cookie(exchange->request, exchange->cookie);
        exchange->has_proxy_login =
            given != NULL && yk_exchange_header(exchange, "Sec-Fetch-Site") != NULL;
    }
    return check_page(exchange);
}

/* ---- the surface */

bool yk_web_tunnel(char out[YK_REFUSAL_MAX], const char *link)
{
    char host[HOST_NAME_MAX + 1] = "HOST", port[6] = "";
    bool is_local = sscanf(link, "%*[a-z]://127.0.0.1:%5[0-9]", port) == 1;

    gethostname(host, sizeof host);
    snprintf(out, YK_REFUSAL_MAX, "from another computer, first run: ssh -L %s:127.0.0.1:%s %s",
             port, port, host);
    return is_local;
}

static void set_origin(struct web *web)
{
    const struct yk_web_config *config = web->config;
    bool names_proxy = config->has_proxy && config->names.count > 0;
    char host[YK_HOST_MAX + 1];

    yk_web_host(host, config);
    yk_append(host, sizeof host, ":", "%u", names_proxy ? 443 : web->server.surface.endpoint.port);
    write_origin(web->origin, config->has_tls || names_proxy, host);
}

static void warn(struct web *web, const char *what, const char *text, size_t cause_size)
{
    yk_surface_step(&web->server.surface, &(struct yk_control_input){.kind = YK_CONTROL_WARNING,
                                                                     .cause_size = cause_size,
                                                                     .as.warning = {what, text}});
}

static void ask_for_link(struct web *web)
{
    char secret[YK_SECRET_TEXT];
    struct yk_control_input input = {
        .kind = YK_CONTROL_CALL,
        .as.call = {.ticket = web->link_ticket = yk_surface_ticket(&web->server.surface),
                    .caller = {.account = YK_CONTROL_ROOT, .surface = "http"},
                    .method = "POST",
                    .path = "/link",
                    .body = json_pack("{s:b}", "first", true),
                    .secret = yk_secret_make(secret)}};

    yk_surface_step(&web->server.surface, &input);
    json_decref(input.as.call.body);
}

static void perform(struct yk_surface *surface, const struct yk_control_effect *effect)
{
    struct web *web = (struct web *)surface;
    const char *token = yk_text_of(effect->json, "token");
    char tunnel[YK_REFUSAL_MAX];

    if (effect->ticket == 0 || effect->ticket != web->link_ticket) {
        yk_server_perform(surface, effect);
    } else if (effect->status != 200) {
        web->link_ticket = 0; /* again with the next heartbeat */
    } else if (token != NULL) {
        yk_log(YK_LOG_INFO,
               "no admin account yet; single-use admin sign-in link, valid for one "
               "hour: " YK_CONTROL_LINK,
               web->origin, token);
        if (yk_web_tunnel(tunnel, web->origin)) {
            yk_log(YK_LOG_INFO, "%s", tunnel);
        }
    }
}

static int open_listener(struct web *web, struct yk_refusal *why)
{
    bool is_saved = web->config->listen_from == YK_ADDRESS_SAVED;
    int fd =
        yk_listen(&web->server.surface.endpoint, is_saved ? YK_LISTEN_FILE : "http.listen", why);

    if (fd < 0) {
        yk_append(why->text, sizeof why->text, "; ", "the server retries every second%s",
                  is_saved ? "; to move the web UI permanently, " YK_LISTEN_REMEDY : "");
    }
    return fd;
}

static void open_web(struct yk_surface *surface)
{
    struct web *web = (struct web *)surface;
    const struct yk_web_config *config = web->config;
    struct yk_http_content content = {.files = yk_control_page_files,
                                      .file_count = yk_control_page_file_count,
                                      .certificate =
                                          config->has_tls ? web->certificate.chain : NULL,
                                      .key = web->certificate.key};
    struct yk_refusal why;
    bool good = (!config->has_tls || yk_certificate_load(&web->certificate, config, &why)) &&
                (web->listener >= 0 || (web->listener = open_listener(web, &why)) >= 0);
    int copy = good ? fcntl(web->listener, F_DUPFD_CLOEXEC, 0) : -1;

    if (good && config->has_tls && !config->has_proxy) {
        yk_authority_load(web->authority, config, &web->certificate);
    }
    content.names = &config->names;
    content.intercept = content.certificate != NULL ? yk_unencrypted_answer : NULL;
    content.authority = web->authority[0] != 0 ? web->authority : NULL;
    good = good &&
           (copy >= 0 || yk_refuse(&why, YK_EXIT_NOT_YET,
                                   "http: out of file descriptors; raise the open file limit")) &&
           yk_server_listen(&web->server, content, copy, &why);
    set_origin(web);
    yk_surface_report(surface, good ? &(struct yk_refusal){0} : &why);
    if (good) {
        web->server.check(&web->server);
    }
}

/* A first box's address changes while the server runs. */
static void follow_address(struct web *web)
{
    struct yk_surface *surface = &web->server.surface;
    const struct yk_hostnames *names = &web->config->names;
    char address[INET_ADDRSTRLEN];

    yk_web_address(address, web->config);
    set_origin(web);
    json_decref(surface->hosts);
    surface->hosts = json_array();
    for (size_t i = 0; i <= names->count; i++) {
        const char *host = i < names->count ? names->names[i] : address;

        json_array_append_new(surface->hosts,
                              json_pack("{s:s, s:b}", "host", host, "certified",
                                        yk_certificate_covers(&web->certificate, host)));
    }
    yk_surface_report(surface, &(struct yk_refusal){0});
}

/* A renewed certificate is served without a restart; a damaged one replaces nothing. */
static void check_web(struct yk_server *server)
{
    struct web *web = (struct web *)server;
    struct yk_refusal why = {.text = ""};

    if (!server->surface.is_open) {
        return;
    }
    if (web->config->follows != NULL) {
        follow_address(web);
    }
    if (web->config->has_tls && yk_certificate_is_renewed(&web->certificate, web->config, &why)) {
        server->surface.is_open = false; /* so it is opened again */
    }
    if (why.text[0] != 0 && web->config->follows != NULL &&
        web->certificate.maker == YK_MAKER_BUILT_IN) {
        why.text[why.cause + why.cause_size] = 0;
        yk_append(why.text, sizeof why.text, "; ",
                  "its box renews it once all clocks agree, so correct the site's time, or else "
                  "restart that box");
    }
    warn(web, "certificate", why.text, why.cause_size);
    warn(web, "plain",
         web->config->is_plain
             ? "the web UI is not encrypted, so anyone on this network can read passwords "
               "and tokens; remove http.plain, then run \"yoke control --start\""
             : "",
         0);
    if (web->link_ticket == 0) {
        ask_for_link(web);
    }
}

static void close_web(struct yk_surface *surface)
{
    close(((struct web *)surface)->listener);
    json_decref(surface->hosts);
    yk_server_close(surface);
}

const char *yk_web_add(struct yk_surfaces *all, struct yk_monitoring *monitoring,
                       const struct yk_web_config *config)
{
    struct web *web = yk_allocate(sizeof *web);

    web->config = config;
    web->listener = config->listener;
    web->server = (struct yk_server){.surface = {.name = "http",
                                                 .endpoint = config->listen,
                                                 .is_read_only = config->is_read_only,
                                                 .origin = web->origin,
                                                 .open = open_web,
                                                 .perform = perform,
                                                 .close = close_web},
                                     .monitoring = monitoring,
                                     .identify = identify,
                                     .check = check_web};
    if (config->follows != NULL) {
        web->server.surface.endpoint = (struct yk_endpoint){.port = config->listen.port};
    }
    yk_server_add(all, &web->server);
    return web->origin;
}
