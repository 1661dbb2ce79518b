#include "web/session.h"

#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/packet.h"
#include "core/wire/types.h"
#include "web/inspect.h"
#include "web/jail.h"
#include "web/pin.h"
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
#define REPORT(what) ((struct yk_web_report){.event = (what)})
#define FINE REPORT(YK_WEB_SHOW)

#define TWO_FRAMES "new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))"

static struct yk_page_address page;
static struct yk_tab tab;
static struct yk_web_report reported;

static uint64_t after(uint64_t duration)
{
    return yk_now() + duration;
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
    return REPORT(tab.has_crashed ? YK_WEB_CRASHED : otherwise);
}

/* False while the browser draws nothing, as when it waits for a style sheet. */
static bool await_frames(void)
{
    return yk_devtools_call(&tab.devtools, tab.session, "Runtime.evaluate",
                            json_pack("{s:s, s:b}", "expression", TWO_FRAMES, "awaitPromise", true),
                            after(FRAMES_LIMIT)) != NULL;
}

static struct yk_web_report inspect(void)
{
    struct yk_web_report verdict =
        tab.is_loading || tab.has_crashed ? FINE : yk_inspect(&tab, after(ANSWER_LIMIT));

    return tab.is_loading ? FINE : tab.has_crashed ? REPORT(YK_WEB_CRASHED) : verdict;
}

/* ---- loading */

/* False if the page has crashed or begun to load. */
static bool pass_time(uint64_t duration)
{
    for (uint64_t end = after(duration); yk_devtools_wait(&tab.devtools, end);) {}
    return !tab.has_crashed && !tab.is_loading;
}

/* A page may load several documents in a row. All of them share the deadline.
 *
 * If a page is empty without the scripts that were abandoned, it needed them. */
static struct yk_web_report await_page(uint64_t deadline)
{
    uint64_t idle_by = deadline;
    enum yk_web_event stall = YK_WEB_STALLED;
    bool needs_content = false;

    while (!tab.has_crashed && !tab.devtools.is_closed) {
        needs_content |= !tab.shows_as_is && yk_tab_abandon_silent(&tab) && !tab.is_parsed;

        bool has_body = json_object_size(tab.silent) == 0 ? tab.is_parsed || tab.has_content
                                                          : tab.is_parsed && tab.has_content;
        bool has_own_parts = has_body && json_object_size(tab.awaited) == 0;
        bool has_loaded = (tab.has_stopped || has_own_parts) && !tab.is_blank &&
                          (tab.has_content || !needs_content);

        if (has_loaded && idle_by > after(IDLE_LIMIT)) {
            idle_by = after(IDLE_LIMIT);
        }

        bool is_drawing = !(tab.has_stopped && tab.is_idle) && yk_now() < idle_by;
        bool is_complete = has_loaded && !is_drawing;

        if (is_complete) {
            yk_tab_end_load(&tab);

            struct yk_web_report verdict =
                await_frames() || tab.has_stopped ? inspect() : REPORT(YK_WEB_STALLED);

            if (verdict.event == YK_WEB_STALLED || verdict.event == YK_WEB_PART_STALLED) {
                stall = verdict.event;
                pass_time(PAINT_TIME);
            } else if (verdict.event != YK_WEB_SHOW || pass_time(PAINT_TIME)) {
                return verdict;
            }
        }
        if (yk_now() >= deadline) {
            break;
        }
        if (!is_complete) {
            yk_devtools_wait(&tab.devtools, after(PAINT_TIME));
        }
    }
    return unanswered(needs_content ? YK_WEB_PART_STALLED : stall);
}

static struct yk_web_report load(void)
{
    uint64_t deadline = after(YK_WEB_LOAD_SECONDS * YK_SECOND);
    char url[sizeof page.origin + sizeof page.path];

    /* A cached page would hide both a change and a dead server. */
    yk_devtools_call(&tab.devtools, tab.session, "Network.clearBrowserCache", NULL, deadline);
    yk_devtools_send(&tab.devtools, tab.session, "Page.resetNavigationHistory", NULL);
    yk_proxy_forget();
    yk_requests_reset(&tab.requests);
    snprintf(url, sizeof url, "%s%s", page.origin, page.path);

    json_t *reply = yk_tab_navigate(&tab, url, deadline);
    const char *error = yk_devtools_text(reply, "result.errorText");
    bool has_status = strstr(error, "ERR_HTTP_RESPONSE_CODE") || strstr(error, "ERR_INVALID_AUTH");

    if (json_object_get(reply, "error") != NULL) {
        return REPORT(YK_WEB_NOT_A_PAGE);
    }
    return error[0] == '\0' || has_status ? await_page(deadline) : yk_inspect_error(&tab, error);
}

/* Stops whatever the page does. Without this, an address with a fragment would not be loaded again. */
static bool unload(bool is_hung)
{
    uint64_t deadline = after(ANSWER_LIMIT);

    tab.is_loading = true;
    if (is_hung) {
        yk_devtools_send(&tab.devtools, tab.session, "Page.crash", NULL);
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
static struct yk_web_report watch(uint64_t reload_at, bool is_shown)
{
    struct yk_web_report verdict = FINE;

    for (uint64_t now; verdict.event == YK_WEB_SHOW && (now = yk_now()) < reload_at;) {
        if (is_shown && !tab.is_loading) {
            yk_proxy_denied(verdict.detail);
            report(verdict);
        }
        if (!tab.is_loading &&
            pass_time(reload_at - now < CHECK_INTERVAL ? reload_at - now : CHECK_INTERVAL)) {
            verdict = inspect();
            verdict = verdict.event == YK_WEB_PART_STALLED ? FINE : verdict; /* between slides */
        } else {
            verdict = await_page(after(YK_WEB_LOAD_SECONDS * YK_SECOND));
        }
        if (yk_proxy_failure(&page).event != 0 || yk_proxy_failure(&tab.requested).event != 0) {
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

/* The browser is replaced after an upgrade, which usually has security fixes.
 *
 * After a fault, one load is a trial that is not shown. It lasts as long as the fault took to
 * appear. So a page that fails late, or at every other load, has one steady fault. */
static void keep_showing(uint64_t reload_interval)
{
    const time_t date = browser_date();
    bool is_trial = false;

    for (uint64_t retry = RETRY_FIRST, trial_time = 0; browser_date() == date;) {
        struct yk_web_report verdict = load();
        uint64_t loaded_at = yk_now();

        if (verdict.event == YK_WEB_SHOW) {
            verdict = watch(loaded_at + (is_trial ? trial_time : reload_interval), !is_trial);

            uint64_t lasted = yk_now() - loaded_at;

            trial_time =
                verdict.event != YK_WEB_SHOW && lasted <= RETRY_MAX ? lasted + CHECK_INTERVAL : 0;
        }
        if (tab.devtools.is_closed || (verdict.event != YK_WEB_SHOW && yk_proxy_has_moved())) {
            return;
        }
        if (!is_trial && (verdict.event == YK_WEB_SHOW || yk_now() - loaded_at > RETRY_MAX)) {
            retry = RETRY_FIRST;
        }
        is_trial = verdict.event != YK_WEB_SHOW;
        hold_picture(); /* the encoder may grab one more frame before it reads a fault */
        if (verdict.event != YK_WEB_SHOW) {
            report(verdict);
        }
        if (!unload(verdict.event == YK_WEB_HUNG) && !unload(true)) {
            return;
        }
        if (verdict.event != YK_WEB_SHOW) {
            pass_time(tab.retry_at > after(retry) ? tab.retry_at - yk_now() : retry);
            retry = retry < RETRY_MAX ? 2 * retry : retry;
        }
    }
}

void yk_session_run(const struct yk_encoder_settings *settings)
{
    const int zoom = settings->page.zoom;
    const bool is_exclusive = settings->certificate[0] != '\0';
    const char *certificate = is_exclusive ? settings->certificate : settings->former_certificate;
    struct yk_page_rules rules;
    char key_hash[YK_PIN_KEY_HASH_SIZE] = "";
    struct yk_jail jail = {.log = -1};
    const bool is_installed = access(YK_WEB_BROWSER, F_OK) == 0;
    bool has_started =
        is_installed && yk_page_address_parse(&page, settings->source) &&
        yk_page_rules_parse(&rules, settings->page.allow, "", &(struct yk_refusal){0}) &&
        (certificate[0] == '\0' || yk_pin_init(key_hash)) &&
        yk_jail_start(&jail, settings, key_hash) &&
        yk_proxy_start(jail.listener, &page, &rules, certificate, is_exclusive) &&
        yk_packet_send(ENCODER, &(struct yk_web_report){.event = YK_WEB_DISPLAY}, sizeof reported,
                       jail.display, 0);

    tab = (struct yk_tab){.devtools = {.socket = jail.devtools, .client = ENCODER},
                          .requests = {.page = &page, .token = settings->page.token},
                          .language = settings->language,
                          .shows_as_is = settings->page.shows_as_is,
                          .before_load = hold_picture};
    if (has_started &&
        yk_tab_attach(&tab, (100 * settings->width + zoom - 1) / zoom,
                      (100 * settings->height + zoom - 1) / zoom, after(START_LIMIT))) {
        keep_showing((uint64_t)settings->seconds * YK_SECOND);
        return;
    }
    yk_jail_print_log(&jail);
    report(REPORT(is_installed ? YK_WEB_NO_BROWSER : YK_WEB_NOT_INSTALLED));
    poll(&(struct pollfd){ENCODER, POLLRDHUP, 0}, 1, RETRY_MAX / YK_MS);
}
