#include "web/tab.h"

#include <stdio.h>
#include <string.h>

#include "base/clock.h"
#include "base/retry.h"
#include "core/wire/types.h"
#include "web/proxy.h"

#define TEXT yk_devtools_text
#define SILENCE_LIMIT (14 * YK_SECOND) /* two in a row fit into a load */
/* Even a dialog that is dismissed at once would be seen. */
#define NO_DIALOGS "alert = print = () => {}; confirm = () => false; prompt = () => null;"
/* For page/web/inspect.js. */
#define RECORD_SHADOWS                                                                   \
    "Element.prototype.attachShadow = new Proxy(Element.prototype.attachShadow, {apply:" \
    " (attach, host, options) => host[Symbol.for('yoke.shadow')] = attach.apply(host, options)});"

static bool is_equal(const char *a, const char *b)
{
    return strcmp(a, b) == 0;
}

static void command(struct yk_tab *tab, const char *session, const char *method, const char *params)
{
    yk_devtools_send(&tab->devtools, session, method, json_loads(params, 0, NULL));
}

/* Network events are on only during a load: they copy every message of a live feed, and the
 * browser keeps a record of each request until they are turned off. */
static void begin_load(struct yk_tab *tab)
{
    tab->before_load();
    tab->is_loading = true;
    tab->has_stopped = tab->is_parsed = tab->has_content = false;
    command(tab, tab->session, "Network.enable",
            "{\"maxTotalBufferSize\": 1, \"maxResourceBufferSize\": 1, \"maxPostDataSize\": 1}");
    /* A service worker would answer for a dead server. */
    command(tab, tab->session, "Network.setBypassServiceWorker", "{\"bypass\": true}");
}

void yk_tab_end_load(struct yk_tab *tab)
{
    tab->is_loading = false;
    json_object_clear(tab->silent);
    command(tab, tab->session, "Network.disable", "{}");
}

/* A page that reloads itself waits here until the picture is held. */
static void on_top_request(struct yk_tab *tab, json_t *params)
{
    const struct yk_page_address *page = tab->requests.page;
    bool is_own_redirect = tab->is_blank && is_equal(tab->requested.origin, page->origin);

    begin_load(tab);
    json_object_clear(tab->awaited);
    json_object_clear(tab->silent);
    if (json_object_get(params, "networkId") != NULL) {
        yk_devtools_note(&tab->awaited, TEXT(params, "networkId"), json_true());
    }
    yk_page_address_parse(&tab->requested, TEXT(params, "request.url"));
    if (is_own_redirect && !page->is_secure && tab->requested.is_secure &&
        is_equal(tab->requested.host, page->host)) {
        yk_proxy_upgrade(tab->requested.port);
    }
}

static void on_request(struct yk_tab *tab, json_t *params)
{
    bool is_top_document = is_equal(TEXT(params, "resourceType"), "Document") &&
                           is_equal(TEXT(params, "frameId"), tab->frame);

    if (is_top_document) {
        on_top_request(tab, params);
    }
    yk_devtools_send(&tab->devtools, NULL, "Fetch.continueRequest",
                     yk_requests_continue(&tab->requests, params, is_top_document));
}

static void on_challenge(struct yk_tab *tab, json_t *params)
{
    yk_devtools_send(&tab->devtools, NULL, "Fetch.continueWithAuth",
                     yk_requests_authenticate(&tab->requests, params));
}

/* A request has begun, was redirected, or has ended and so names no URL. Those for data may never
 * end. */
static void on_progress(struct yk_tab *tab, json_t *params)
{
    const char *type = TEXT(params, "type");
    bool is_own = yk_page_has_origin(&tab->requested, TEXT(params, "request.url"));
    bool can_block = is_equal(type, "Script") || is_equal(type, "Stylesheet");
    bool is_awaited =
        is_own && (can_block || is_equal(type, "Document") || is_equal(type, "Image"));
    uint64_t deadline = yk_now() + SILENCE_LIMIT;
    json_t *request = json_pack("{s:O, s:I}", "url", yk_devtools_member(params, "request.url"),
                                "deadline", (json_int_t)deadline);

    yk_devtools_note(&tab->awaited, TEXT(params, "requestId"), is_awaited ? json_true() : NULL);
    yk_devtools_note(&tab->silent, TEXT(params, "requestId"),
                     can_block && !is_own ? request : NULL);
    json_decref(request);
}

static void on_response(struct yk_tab *tab, json_t *params)
{
    bool has_failed =
        is_equal(TEXT(params, "type"), "Document") &&
        is_equal(TEXT(params, "frameId"), tab->frame) &&
        yk_retry_after_applies(json_integer_value(yk_devtools_member(params, "response.status")));
    const char *name;
    json_t *value;

    json_object_del(tab->silent, TEXT(params, "requestId"));
    json_object_foreach (yk_devtools_member(params, "response.headers"), name, value) {
        if (has_failed && strcasecmp(name, "Retry-After") == 0 && json_is_string(value)) {
            tab->retry_at = yk_now() + (uint64_t)yk_retry_after(json_string_value(value)) * YK_MS;
        }
    }
}

bool yk_tab_abandon_silent(struct yk_tab *tab)
{
    struct yk_page_address server;
    const char *id;
    json_t *request;
    bool has_abandoned = false;

    json_object_foreach (tab->silent, id, request) {
        if (yk_now() >= (uint64_t)json_integer_value(json_object_get(request, "deadline")) &&
            yk_page_address_parse(&server, TEXT(request, "url"))) {
            has_abandoned = true;
            yk_proxy_disconnect(&server);
        }
    }
    return has_abandoned;
}

/* The tab needs this, and so does each frame that runs in another process. */
static void prepare_session(struct yk_tab *tab, const char *session)
{
    command(tab, session, "Page.enable", "{}");
    command(tab, session, "Page.addScriptToEvaluateOnNewDocument",
            "{\"source\": \"" NO_DIALOGS RECORD_SHADOWS "\"}");
    if (tab->language[0] != '\0') {
        yk_devtools_send(&tab->devtools, session, "Emulation.setLocaleOverride",
                         json_pack("{s:s}", "locale", tab->language));
    }
    command(tab, session, "Target.setAutoAttach",
            "{\"autoAttach\": true, \"waitForDebuggerOnStart\": true, \"flatten\": true}");
}

static void on_attached(struct yk_tab *tab, json_t *params)
{
    if (is_equal(TEXT(params, "targetInfo.type"), "iframe")) {
        yk_devtools_note(&tab->sessions, TEXT(params, "targetInfo.targetId"),
                         json_object_get(params, "sessionId"));
        prepare_session(tab, TEXT(params, "sessionId"));
    }
    command(tab, TEXT(params, "sessionId"), "Runtime.runIfWaitingForDebugger", "{}");
}

static void on_new_frame(struct yk_tab *tab, json_t *params)
{
    yk_requests_add_frame(&tab->requests, TEXT(params, "frameId"), TEXT(params, "parentFrameId"));
}

/* A document such as about:blank had no request. */
static void on_navigated(struct yk_tab *tab, json_t *params)
{
    if (is_equal(TEXT(params, "frame.id"), tab->frame)) {
        begin_load(tab);
        snprintf(tab->loader, sizeof tab->loader, "%s", TEXT(params, "frame.loaderId"));
        tab->is_blank = is_equal(TEXT(params, "frame.url"), "about:blank");
        tab->is_idle = false;
    }
}

static void on_stopped(struct yk_tab *tab, json_t *params)
{
    tab->has_stopped |= is_equal(TEXT(params, "frameId"), tab->frame);
}

static void on_lifecycle(struct yk_tab *tab, json_t *params)
{
    const char *name = TEXT(params, "name");

    if (is_equal(TEXT(params, "loaderId"), tab->loader)) {
        tab->is_idle |= is_equal(name, "networkIdle");
        tab->is_parsed |= is_equal(name, "DOMContentLoaded");
        tab->has_content |= is_equal(name, "firstContentfulPaint");
    }
}

static void on_dialog(struct yk_tab *tab, json_t *params)
{
    yk_devtools_send(&tab->devtools, tab->session, "Page.handleJavaScriptDialog",
                     json_pack("{s:b}", "accept", is_equal(TEXT(params, "type"), "beforeunload")));
}

static void on_crash(struct yk_tab *tab, json_t *params)
{
    (void)params;
    tab->has_crashed = true;
}

static bool on_event(void *owner, const char *method, json_t *params)
{
    static const struct {
        const char *method;
        void (*handle)(struct yk_tab *tab, json_t *params);
    } handlers[] = {
        {"Fetch.requestPaused", on_request},        {"Fetch.authRequired", on_challenge},
        {"Page.frameNavigated", on_navigated},      {"Page.frameStoppedLoading", on_stopped},
        {"Page.lifecycleEvent", on_lifecycle},      {"Page.javascriptDialogOpening", on_dialog},
        {"Network.requestWillBeSent", on_progress}, {"Network.loadingFinished", on_progress},
        {"Network.loadingFailed", on_progress},     {"Target.attachedToTarget", on_attached},
        {"Network.responseReceived", on_response},  {"Page.frameAttached", on_new_frame},
        {"Target.targetCrashed", on_crash}, /* also for a frame from another site */
    };
    struct yk_tab *tab = owner;
    bool was_loading = tab->is_loading, had_crashed = tab->has_crashed;

    for (size_t i = 0; i < sizeof handlers / sizeof *handlers; i++) {
        if (is_equal(method, handlers[i].method)) {
            handlers[i].handle(tab, params);
        }
    }
    if (tab->frame[0] == '\0' && is_equal(TEXT(params, "targetInfo.type"), "page")) {
        snprintf(tab->frame, sizeof tab->frame, "%s", TEXT(params, "targetInfo.targetId"));
    }
    return tab->is_loading == was_loading && tab->has_crashed == had_crashed;
}

bool yk_tab_attach(struct yk_tab *tab, int width, int height, uint64_t deadline)
{
    static const char *const commands[][2] = {
        {"Page.setLifecycleEventsEnabled", "{\"enabled\": true}"},
        {"Emulation.setScrollbarsHidden", "{\"hidden\": true}"},
        {"Input.setIgnoreInputEvents", "{\"ignore\": true}"}, /* the pointer rests on the page */
    };
    struct yk_devtools *devtools = &tab->devtools;
    json_t *reply;

    devtools->on_event = on_event;
    devtools->owner = tab;
    tab->is_loading = tab->is_blank = true;
    command(tab, NULL, "Fetch.enable", "{\"handleAuthRequests\": true}");
    yk_devtools_send(devtools, NULL, "Target.setDiscoverTargets",
                     json_pack("{s:b}", "discover", true));
    while (tab->frame[0] == '\0' && yk_devtools_wait(devtools, deadline)) {}
    reply = yk_devtools_call(devtools, NULL, "Target.attachToTarget",
                             json_pack("{s:s, s:b}", "targetId", tab->frame, "flatten", true),
                             deadline);
    snprintf(tab->session, sizeof tab->session, "%s", TEXT(reply, "result.sessionId"));
    prepare_session(tab, tab->session);
    /* The window is larger than the screen, and never narrower than 500 pixels. */
    yk_devtools_send(devtools, tab->session, "Emulation.setDeviceMetricsOverride",
                     json_pack("{s:i, s:i, s:i, s:b}", "width", width, "height", height,
                               "deviceScaleFactor", 0, "mobile", false));
    for (size_t i = 0; i < sizeof commands / sizeof *commands; i++) {
        reply = yk_devtools_call(devtools, tab->session, commands[i][0],
                                 json_loads(commands[i][1], 0, NULL), deadline);
        if (json_object_get(reply, "result") == NULL) {
            return false;
        }
    }
    return true;
}

json_t *yk_tab_navigate(struct yk_tab *tab, const char *url, uint64_t deadline)
{
    begin_load(tab);
    tab->has_crashed = false;
    return yk_devtools_call(&tab->devtools, tab->session, "Page.navigate",
                            json_pack("{s:s}", "url", url), deadline);
}
