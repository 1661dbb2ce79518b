#include "web/inspect.h"

#include <stdio.h>
#include <string.h>

#include "page/embed.h"
#include "web/proxy.h"

#define TEXT yk_devtools_text
#define GROUP "yoke" /* of the objects that the browser keeps for an inspection */
#define DEPTH_MAX 4
#define FULL_SHARE 0.66 /* of the picture */

enum { HTTP_BAD_REQUEST = 400, HTTP_UNAUTHORIZED = 401, HTTP_FORBIDDEN = 403 };

YK_PAGE_EMBED(inspect, "inspect.js");

/* The document that is being inspected. */
struct place {
    struct yk_tab *tab;
    uint64_t deadline;
    char session[YK_DEVTOOLS_ID_SIZE];
    double share;                  /* of the picture */
    bool is_all_content;           /* the documents around it have none of their own */
    struct yk_page_address server; /* of a frame; the port is 0 if it has none */
};

struct yk_web_report yk_inspect_error(const struct yk_tab *tab, const char *error)
{
    struct yk_web_report report = yk_proxy_failure(&tab->requested);

    if (report.event != 0) {
        return report;
    }
    if (strcmp(error, "net::ERR_ABORTED") == 0) {
        return (struct yk_web_report){.event = YK_WEB_NOT_A_PAGE};
    }
    if (strstr(error, "ERR_CERT") == NULL) {
        report.event = YK_WEB_SERVER_ERROR;
    } else if (strcmp(tab->requested.host, tab->requests.page->host) != 0) {
        report.event = YK_WEB_UNTRUSTED_ELSEWHERE;
    } else {
        return yk_proxy_untrusted(tab->requested.port);
    }
    snprintf(report.detail, sizeof report.detail, "%s", error);
    return report;
}

static struct yk_web_report check(const struct place *at, json_t *facts, bool is_frame)
{
    const char *scheme = TEXT(facts, "scheme");
    int status = (int)json_integer_value(json_object_get(facts, "status"));
    bool fills = at->share >= FULL_SHARE;
    struct yk_web_report report = {.event = YK_WEB_SHOW};

    if (fills && status >= HTTP_BAD_REQUEST) {
        snprintf(report.detail, sizeof report.detail, "HTTP %d", status);
        if (status == HTTP_UNAUTHORIZED || status == HTTP_FORBIDDEN) {
            report.event = is_frame ? YK_WEB_FRAME_REFUSED : YK_WEB_LOGIN_REFUSED;
        } else {
            report.event = is_frame ? YK_WEB_FRAME_FAILED : YK_WEB_SERVER_ERROR;
        }
    } else if (!is_frame && facts != NULL && strncmp(scheme, "http", strlen("http")) != 0) {
        report = yk_inspect_error(at->tab, TEXT(facts, "error"));
    } else if (fills && strcmp(scheme, "chrome-error:") == 0) {
        report = yk_proxy_failure(&at->server);
        report.event = report.event == YK_WEB_DENIED ? YK_WEB_DENIED : YK_WEB_FRAME_FAILED;
    } else if (fills && strcmp(scheme, "about:") == 0 && at->server.port != 0) {
        report.event = YK_WEB_PART_STALLED;
    } else if ((fills || at->is_all_content) && !at->tab->shows_as_is &&
               json_is_true(json_object_get(facts, "isLogin"))) {
        report.event = YK_WEB_LOGIN_FORM;
    }
    return report;
}

/* Returns a member of the reply, valid until the next call. After a failure, `params` is NULL. */
static json_t *call(const struct place *at, const char *method, json_t *params, const char *member)
{
    if (params == NULL) {
        return NULL;
    }
    return yk_devtools_member(
        yk_devtools_call(&at->tab->devtools, at->session, method, params, at->deadline), member);
}

/* Returns the ID of the session's top document. */
static json_t *find_document(const struct place *at)
{
    yk_devtools_send(&at->tab->devtools, at->session, "Runtime.releaseObjectGroup",
                     json_pack("{s:s}", "objectGroup", GROUP));
    return call(at, "Runtime.evaluate",
                json_pack("{s:s, s:s}", "expression", "document", "objectGroup", GROUP),
                "result.result.objectId");
}

/* Returns the function's result, or the ID of that. */
static json_t *apply(const struct place *at, const char *function, json_t *object, bool by_value)
{
    return call(at, "Runtime.callFunctionOn",
                json_pack("{s:s, s:O, s:b}", "functionDeclaration", function, "objectId", object,
                          "returnByValue", by_value),
                by_value ? "result.result.value" : "result.result.objectId");
}

/* Moves to the frame that the script has found, and returns the ID of its document. NULL if the
 * frame cannot matter. */
static json_t *enter_frame(struct place *at, json_t *found, json_t *facts)
{
    at->share *= json_number_value(json_object_get(facts, "share"));
    at->is_all_content &= json_is_true(json_object_get(facts, "isAllContent"));
    if (at->share < FULL_SHARE && !at->is_all_content) {
        return NULL;
    }
    if (!yk_page_address_parse(&at->server, TEXT(facts, "origin"))) {
        at->server.port = 0;
    }

    json_t *element = apply(at, "function () { return this.element }", found, false);
    json_t *node =
        call(at, "DOM.describeNode", json_pack("{s:O}", "objectId", element), "result.node");
    json_t *document = yk_devtools_member(node, "contentDocument.backendNodeId");
    json_t *session = json_object_get(at->tab->sessions, TEXT(node, "frameId"));

    if (document == NULL && session != NULL) {
        snprintf(at->session, sizeof at->session, "%s", json_string_value(session));
        return find_document(at);
    }
    return call(at, "DOM.resolveNode",
                json_pack("{s:O, s:s}", "backendNodeId", document, "objectGroup", GROUP),
                "result.object.objectId");
}

struct yk_web_report yk_inspect(struct yk_tab *tab, uint64_t deadline)
{
    struct place at = {tab, deadline, .share = 1, .is_all_content = true};
    struct yk_web_report report = {.event = YK_WEB_SHOW};

    memcpy(at.session, tab->session, sizeof at.session);

    json_t *document = find_document(&at);

    for (int depth = 0; document != NULL && depth < DEPTH_MAX; depth++) {
        json_t *found = json_incref(apply(&at, page_inspect, document, false));
        json_t *facts = apply(&at, "function () { return this.facts }", found, true);
        json_t *frame = json_object_get(facts, "frame");

        report = check(&at, facts, depth > 0);
        document = report.event == YK_WEB_SHOW && frame != NULL && !tab->shows_as_is
                       ? enter_frame(&at, found, frame)
                       : NULL;
        json_decref(found);
    }
    if (tab->devtools.reply == NULL && strcmp(at.session, tab->session) == 0) {
        report.event = YK_WEB_HUNG;
    }
    return report;
}
