#include "web/session.h"

#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/packet.h"
#include "core/wire/types.h"
#include "web/jail.h"
#include "web/proxy.h"
#include "web/tab.h"

#define ENCODER STDIN_FILENO
#define START_LIMIT (60 * YK_SECOND)
#define IDLE_LIMIT (10 * YK_SECOND)  /* a page with a live feed is never idle */
#define FRAMES_LIMIT (3 * YK_SECOND) /* a page may forbid scripts */
#define PAINT_TIME (300 * YK_MS)     /* from a frame to the X server */
#define CHECK_INTERVAL (5 * YK_SECOND)
#define ANSWER_LIMIT (15 * YK_SECOND)
#define RETRY_FIRST (2 * YK_SECOND)
#define RETRY_MAX (32 * YK_SECOND)
#define FINE ((struct yk_web_report){.event = YK_WEB_SHOW})

#define TWO_FRAMES "new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))"
#define INSPECTION                                                            \
    "({location: location.href.slice(0, 2000),"                               \
    " status: performance.getEntriesByType('navigation')[0]?.responseStatus," \
    " has_password: [...document.querySelectorAll('input[type=password]')]"   \
    ".some((field) => field.checkVisibility({visibilityProperty: true}))})"

enum { HTTP_BAD_REQUEST = 400, HTTP_UNAUTHORIZED = 401, HTTP_FORBIDDEN = 403 };

static struct yk_page_address page;
static struct yk_tab tab;
static struct yk_web_report reported;
static bool was_without_password; /* the page has been shown without such a field */

static uint64_t after(uint64_t duration)
{
    return yk_now() + duration;
}

static struct yk_web_report failure(enum yk_web_event event, const char *detail)
{
    struct yk_web_report report = {.event = event};

    snprintf(report.detail, sizeof report.detail, "%s", detail);
    return report;
}

/* ---- the encoder */

static void report(struct yk_web_report now)
{
    if (now.event != reported.event || strcmp(now.detail, reported.detail) != 0) {
        reported = now;
        yk_packet_send(ENCODER, &reported, sizeof reported, -1, 0);
    }
}

static void hold_picture(void)
{
    if (reported.event == YK_WEB_SHOW) {
        report((struct yk_web_report){.event = YK_WEB_HOLD});
        (void)!recv(ENCODER, &(char){0}, 1, 0);
    }
}

/* ---- checking the page */

/* The verdict on a wait that has ended without its result. */
static struct yk_web_report unanswered(enum yk_web_event otherwise)
{
    return failure(tab.has_crashed ? YK_WEB_CRASHED : otherwise, "");
}

/* `error` is Chromium's name for it, if that is known. */
static struct yk_web_report explain_error(const char *error)
{
    struct yk_web_report refusal = yk_proxy_failure(&tab.requested);

    return refusal.event != 0                       ? refusal
           : strstr(error, "ERR_CERT") != NULL      ? failure(YK_WEB_UNTRUSTED, error)
           : strcmp(error, "net::ERR_ABORTED") == 0 ? failure(YK_WEB_NOT_A_PAGE, "")
                                                    : failure(YK_WEB_SERVER_ERROR, error);
}

static struct yk_web_report check_facts(json_t *facts)
{
    const char *location = yk_devtools_text(facts, "location");
    int status = (int)json_integer_value(json_object_get(facts, "status"));
    bool has_password = json_is_true(json_object_get(facts, "has_password"));
    char text[32];

    if (status >= HTTP_BAD_REQUEST) {
        snprintf(text, sizeof text, "HTTP %d", status);
        return failure(status == HTTP_UNAUTHORIZED || status == HTTP_FORBIDDEN
                           ? YK_WEB_LOGIN_REFUSED
                           : YK_WEB_SERVER_ERROR,
                       text);
    }
    if (facts != NULL && strncmp(location, "http", strlen("http")) != 0) {
        return explain_error("");
    }
    if (has_password && (was_without_password || !yk_page_is_at(&page, location))) {
        return failure(YK_WEB_LOGIN_FORM, "");
    }
    was_without_password |= facts != NULL && !has_password;
    return FINE;
}

static json_t *evaluate(const char *expression, uint64_t limit)
{
    return yk_devtools_call(&tab.devtools, "Runtime.evaluate",
                            json_pack("{s:s, s:b, s:b}", "expression", expression, "returnByValue",
                                      true, "awaitPromise", true),
                            after(limit));
}

static struct yk_web_report inspect(void)
{
    json_t *reply = tab.is_loading || tab.has_crashed ? NULL : evaluate(INSPECTION, ANSWER_LIMIT);

    return reply != NULL    ? check_facts(yk_devtools_member(reply, "result.result.value"))
           : tab.is_loading ? FINE
                            : unanswered(YK_WEB_HUNG);
}

/* ---- loading */

/* False if the page has crashed or begun to load. */
static bool pass_time(uint64_t duration)
{
    for (uint64_t end = after(duration); yk_devtools_wait(&tab.devtools, end);) {}
    return !tab.has_crashed && !tab.is_loading;
}

/* A page may load several documents in a row. All of them share the deadline. */
static struct yk_web_report await_page(uint64_t deadline)
{
    uint64_t idle_by = deadline;

    while (!tab.has_crashed && !tab.devtools.is_closed) {
        bool has_loaded = tab.has_stopped && !tab.is_blank;

        if (has_loaded && idle_by > after(IDLE_LIMIT)) {
            idle_by = after(IDLE_LIMIT);
        }

        bool is_drawing = !tab.is_idle && yk_now() < idle_by;
        bool is_complete = has_loaded && !is_drawing;

        if (is_complete) {
            tab.is_loading = false;
            evaluate(TWO_FRAMES, FRAMES_LIMIT);

            struct yk_web_report verdict = inspect();

            if (verdict.event != YK_WEB_SHOW || pass_time(PAINT_TIME)) {
                return verdict;
            }
        }
        if (yk_now() >= deadline) {
            break;
        }
        if (!is_complete) {
            yk_devtools_wait(&tab.devtools, is_drawing ? idle_by : deadline);
        }
    }
    return unanswered(YK_WEB_STALLED);
}

static struct yk_web_report load(void)
{
    uint64_t deadline = after(YK_WEB_LOAD_SECONDS * YK_SECOND);
    char url[sizeof page.origin + sizeof page.path];

    /* A cached page would hide both a change and a dead server. */
    yk_devtools_call(&tab.devtools, "Network.clearBrowserCache", NULL, deadline);
    yk_devtools_send(&tab.devtools, "Page.resetNavigationHistory", NULL);
    yk_proxy_forget();
    snprintf(url, sizeof url, "%s%s", page.origin, page.path);

    json_t *reply = yk_tab_navigate(&tab, url, deadline);
    const char *error = yk_devtools_text(reply, "result.errorText");
    bool has_status = strstr(error, "ERR_HTTP_RESPONSE_CODE") || strstr(error, "ERR_INVALID_AUTH");

    if (json_object_get(reply, "error") != NULL) {
        return failure(YK_WEB_NOT_A_PAGE, "");
    }
    return error[0] == '\0' || has_status ? await_page(deadline) : explain_error(error);
}

/* Stops whatever the page does. Without this, an address with a fragment would not be loaded again. */
static bool unload(bool is_hung)
{
    uint64_t deadline = after(ANSWER_LIMIT);

    hold_picture();
    tab.is_loading = true;
    if (is_hung) {
        yk_devtools_send(&tab.devtools, "Page.crash", NULL);
        while (!tab.has_crashed && yk_devtools_wait(&tab.devtools, deadline)) {}
    }
    tab.is_blank = false;
    yk_tab_navigate(&tab, "about:blank", deadline);
    while (!tab.is_blank && !tab.devtools.is_closed && yk_now() < deadline) {
        yk_devtools_wait(&tab.devtools, deadline);
    }
    tab.has_crashed = false; /* its frames may have crashed one after another */
    return tab.is_blank;
}

/* Returns when the page has failed, or should be loaded again. */
static struct yk_web_report show(uint64_t reload_at)
{
    struct yk_web_report verdict = FINE;

    for (uint64_t now; verdict.event == YK_WEB_SHOW && (now = yk_now()) < reload_at;) {
        if (!tab.is_loading) {
            yk_proxy_denied(verdict.detail);
            report(verdict);
        }
        if (!tab.is_loading &&
            pass_time(reload_at - now < CHECK_INTERVAL ? reload_at - now : CHECK_INTERVAL)) {
            verdict = inspect();
        } else {
            verdict = await_page(after(YK_WEB_LOAD_SECONDS * YK_SECOND));
        }
        if (yk_proxy_failure(&page).event != 0) {
            break; /* the page cannot update itself, and a load tells whether that lasts */
        }
    }
    return verdict;
}

/* ---- the session */

static time_t browser_date(void)
{
    struct stat facts;

    return stat(YK_WEB_BROWSER, &facts) == 0 ? facts.st_mtime : 0;
}

/* The browser is replaced after an upgrade, which usually has security fixes. */
static void keep_showing(uint64_t reload_interval)
{
    const time_t date = browser_date();

    for (uint64_t retry = RETRY_FIRST; browser_date() == date;) {
        struct yk_web_report verdict = load();
        uint64_t loaded_at = yk_now();

        if (verdict.event == YK_WEB_SHOW) {
            verdict = show(loaded_at + reload_interval);
        }
        if (tab.devtools.is_closed || (verdict.event != YK_WEB_SHOW && yk_proxy_has_moved())) {
            return;
        }
        if (verdict.event == YK_WEB_SHOW || yk_now() - loaded_at > RETRY_MAX) {
            retry = RETRY_FIRST;
        }
        if (verdict.event != YK_WEB_SHOW) {
            report(verdict);
        }
        if (!unload(verdict.event == YK_WEB_HUNG) && !unload(true)) {
            return;
        }
        if (verdict.event != YK_WEB_SHOW) {
            pass_time(retry);
            retry = retry < RETRY_MAX ? 2 * retry : retry;
        }
    }
}

void yk_session_run(const struct yk_encoder_settings *settings)
{
    const int zoom = settings->page.zoom;
    struct yk_page_rules rules;
    struct yk_jail jail = {.log = -1};
    const bool is_installed = access(YK_WEB_BROWSER, F_OK) == 0;
    bool has_started =
        is_installed && yk_page_address_parse(&page, settings->source) &&
        yk_page_rules_parse(&rules, settings->page.allow, "", &(struct yk_refusal){0}) &&
        yk_jail_start(&jail, settings) && yk_proxy_start(jail.listener, &page, &rules) &&
        yk_packet_send(ENCODER, &(struct yk_web_report){.event = YK_WEB_DISPLAY}, sizeof reported,
                       jail.display, 0);

    tab = (struct yk_tab){.devtools = {.socket = jail.devtools, .client = ENCODER},
                          .page = &page,
                          .token = settings->page.token,
                          .before_load = hold_picture};
    if (has_started &&
        yk_tab_attach(&tab, (100 * settings->width + zoom - 1) / zoom,
                      (100 * settings->height + zoom - 1) / zoom, after(START_LIMIT))) {
        keep_showing((uint64_t)settings->seconds * YK_SECOND);
        return;
    }
    yk_jail_print_log(&jail);
    report(failure(is_installed ? YK_WEB_NO_BROWSER : YK_WEB_NOT_INSTALLED, ""));
    poll(&(struct pollfd){ENCODER, POLLRDHUP, 0}, 1, RETRY_MAX / YK_MS);
}
