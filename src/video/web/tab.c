#include "web/tab.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>

#define TEXT yk_devtools_text
/* Even a dialog that is dismissed at once would be seen. */
#define NO_DIALOGS "alert = print = () => {}; confirm = () => false; prompt = () => null;"

static bool is_equal(const char *a, const char *b)
{
    return strcmp(a, b) == 0;
}

static void begin_load(struct yk_tab *tab)
{
    tab->before_load();
    tab->is_loading = true;
    tab->has_stopped = false;
}

static bool is_for_origin(const struct yk_tab *tab, json_t *params)
{
    const char *url = TEXT(params, "request.url");
    size_t size = strlen(tab->page->origin);

    return strncmp(url, tab->page->origin, size) == 0 && url[size] == '/';
}

/* The browser does not carry these over to the target of a redirect. */
static json_t *headers_with_token(const struct yk_tab *tab, json_t *params)
{
    json_t *headers =
        json_pack("[{s:s, s:s+}]", "name", "Authorization", "value", "Bearer ", tab->token);
    const char *name;
    json_t *value;

    json_object_foreach (yk_devtools_member(params, "request.headers"), name, value) {
        if (strcasecmp(name, "Authorization") != 0) {
            json_array_append_new(headers, json_pack("{s:s, s:O}", "name", name, "value", value));
        }
    }
    return headers;
}

/* A page that reloads itself waits here until the picture is held. */
static void on_request(struct yk_tab *tab, json_t *params)
{
    bool gets_token = tab->token[0] != '\0' && is_for_origin(tab, params);

    if (is_equal(TEXT(params, "resourceType"), "Document") &&
        is_equal(TEXT(params, "frameId"), tab->frame)) {
        begin_load(tab);
        yk_page_address_parse(&tab->requested, TEXT(params, "request.url"));
    }
    yk_devtools_send(&tab->devtools, "Fetch.continueRequest",
                     json_pack("{s:s, s:o*}", "requestId", TEXT(params, "requestId"), "headers",
                               gets_token ? headers_with_token(tab, params) : NULL));
}

/* A second challenge for one request means that the login is wrong. */
static void on_challenge(struct yk_tab *tab, json_t *params)
{
    const char *request = TEXT(params, "requestId");
    json_t *response = NULL;

    if (tab->page->user[0] != '\0' && is_for_origin(tab, params) &&
        !is_equal(request, tab->challenged)) {
        snprintf(tab->challenged, sizeof tab->challenged, "%s", request);
        response = json_pack("{s:s, s:s, s:s}", "response", "ProvideCredentials", "username",
                             tab->page->user, "password", tab->page->password);
    }
    yk_devtools_send(
        &tab->devtools, "Fetch.continueWithAuth",
        json_pack("{s:s, s:o}", "requestId", request, "authChallengeResponse",
                  response != NULL ? response : json_pack("{s:s}", "response", "CancelAuth")));
}

/* A document that a service worker provides had no request. */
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
    tab->is_idle |= is_equal(TEXT(params, "name"), "networkIdle") &&
                    is_equal(TEXT(params, "loaderId"), tab->loader);
}

static void on_dialog(struct yk_tab *tab, json_t *params)
{
    yk_devtools_send(&tab->devtools, "Page.handleJavaScriptDialog",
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
        {"Fetch.requestPaused", on_request},   {"Fetch.authRequired", on_challenge},
        {"Page.frameNavigated", on_navigated}, {"Page.frameStoppedLoading", on_stopped},
        {"Page.lifecycleEvent", on_lifecycle}, {"Page.javascriptDialogOpening", on_dialog},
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
        {"Page.enable", "{}"},
        {"Page.setLifecycleEventsEnabled", "{\"enabled\": true}"},
        {"Page.addScriptToEvaluateOnNewDocument", "{\"source\": \"" NO_DIALOGS "\"}"},
        {"Emulation.setScrollbarsHidden", "{\"hidden\": true}"},
        {"Input.setIgnoreInputEvents", "{\"ignore\": true}"}, /* the pointer rests on the page */
        {"Fetch.enable", "{\"handleAuthRequests\": true}"},
    };
    struct yk_devtools *devtools = &tab->devtools;
    json_t *reply;

    devtools->on_event = on_event;
    devtools->owner = tab;
    tab->is_loading = true;
    yk_devtools_send(devtools, "Target.setDiscoverTargets", json_pack("{s:b}", "discover", true));
    while (tab->frame[0] == '\0' && yk_devtools_wait(devtools, deadline)) {}
    reply = yk_devtools_call(devtools, "Target.attachToTarget",
                             json_pack("{s:s, s:b}", "targetId", tab->frame, "flatten", true),
                             deadline);
    snprintf(devtools->session, sizeof devtools->session, "%s", TEXT(reply, "result.sessionId"));
    /* The window is larger than the screen, and never narrower than 500 pixels. */
    yk_devtools_send(devtools, "Emulation.setDeviceMetricsOverride",
                     json_pack("{s:i, s:i, s:i, s:b}", "width", width, "height", height,
                               "deviceScaleFactor", 0, "mobile", false));
    for (size_t i = 0; i < sizeof commands / sizeof *commands; i++) {
        reply = yk_devtools_call(devtools, commands[i][0], json_loads(commands[i][1], 0, NULL),
                                 deadline);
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
    return yk_devtools_call(&tab->devtools, "Page.navigate", json_pack("{s:s}", "url", url),
                            deadline);
}
