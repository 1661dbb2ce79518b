/* The source "page:URL": the screen on which yoke-web draws a web page (media/web.h). */
#include <errno.h>
#include <signal.h>
#include <sys/un.h>

#include "base/packet.h"
#include "encoder/desktop/desktop_loop.h"
#include "media/web.h"

#define INSTALL_UPDATE "install the update with web pages (-web.update)"
#define CHECK_PAGE "check that the page works on a computer"
#define TRUST "check the address, and trust the certificate only if the server is yours"
#define ALLOW "if you trust the page, add that address to the source's allowed addresses"
#define NOT_LOADED "the page did not finish loading in " AV_STRINGIFY(YK_WEB_LOAD_SECONDS) " s"
/* Both remedies of a fault that is only a guess. The web UI may show the first one too. */
#define OR_AS_IS(remedy) remedy ", or turn on show-as-is", remedy ", or select Show as is"

/* A process has one source. */
static struct yk_desktop_loop loop = {.name = "web page"};
static int service;

static const struct yk_failure_type causes[YK_WEB_EVENT_END] = {
    [YK_WEB_NO_BROWSER] =
        {YK_FAULT_PROCESS_FAILED, "the browser did not start",
         "allow unprivileged user namespaces, and read journalctl -u 'yoke-web@*'",
         "restart the box"},
    [YK_WEB_NOT_INSTALLED] = {YK_FAULT_PROCESS_FAILED, YK_WEB_BROWSER " is missing",
                              "install Debian's package chromium; Ubuntu's snap does not work",
                              INSTALL_UPDATE},
    [YK_WEB_ENDED] = {YK_FAULT_PAGE_FAILED, "the browser has ended", "wait while it restarts",
                      NULL},
    [YK_WEB_UNKNOWN_HOST] = {YK_FAULT_SERVER_UNREACHABLE, "cannot find the server's name",
                             "check the DNS server, and use the full name or the IP address, "
                             "not a short or .local name",
                             NULL},
    [YK_WEB_UNREACHABLE] = {YK_FAULT_SERVER_UNREACHABLE, "cannot connect to the server",
                            "check its power, network and address", NULL},
    [YK_WEB_DENIED] = {YK_FAULT_PAGE_FAILED, "the page leads to a private address", ALLOW, NULL},
    [YK_WEB_UNTRUSTED] = {YK_FAULT_SERVER_ERROR, "the server's certificate is not trusted",
                          "check this host's date", TRUST},
    [YK_WEB_OTHER_CERTIFICATE] = {YK_FAULT_SERVER_ERROR,
                                  "the server's certificate is not the trusted one",
                                  "find out why it has changed", TRUST},
    [YK_WEB_UNTRUSTED_ELSEWHERE] =
        {YK_FAULT_SERVER_ERROR,
         "the page leads to another server, whose certificate is not trusted",
         "use the address that it leads to", NULL},
    [YK_WEB_FRAME_FAILED] = {YK_FAULT_SERVER_ERROR, "the frame that fills the page did not load",
                             OR_AS_IS("check the frame's server, use the frame's own address")},
    [YK_WEB_FRAME_REFUSED] = {YK_FAULT_LOGIN_REFUSED, "the server refused access to a frame",
                              OR_AS_IS("correct the login or token")},
    [YK_WEB_SERVER_ERROR] = {YK_FAULT_SERVER_ERROR, "the server did not provide the page",
                             "check the address and the server", NULL},
    [YK_WEB_LOGIN_REFUSED] = {YK_FAULT_LOGIN_REFUSED, "the server refused access",
                              "correct the login or token", NULL},
    [YK_WEB_LOGIN_FORM] = {YK_FAULT_LOGIN_REFUSED,
                           "the page shows a login form, which yoke cannot fill in",
                           OR_AS_IS("use its public link, an HTTP login or a valid token")},
    [YK_WEB_NOT_A_PAGE] = {YK_FAULT_SERVER_ERROR, "the address is a download or has no content",
                           "use the address of a web page", NULL},
    [YK_WEB_STALLED] = {YK_FAULT_SERVER_STALLED, NOT_LOADED, CHECK_PAGE, NULL},
    [YK_WEB_PART_STALLED] = {YK_FAULT_SERVER_STALLED, NOT_LOADED,
                             OR_AS_IS("check the servers of its scripts and frames")},
    [YK_WEB_HUNG] = {YK_FAULT_PAGE_FAILED, "the page stopped responding", CHECK_PAGE, NULL},
    [YK_WEB_CRASHED] = {YK_FAULT_PAGE_FAILED, "the page crashed or ran out of memory", CHECK_PAGE,
                        NULL},
};

static bool describe(struct yk_failure *failure, const struct yk_source *source,
                     const struct yk_failure_type *type, const char *detail)
{
    char fingerprint[YK_TLS_FINGERPRINT_SIZE];

    yk_fail_as(failure, YK_URL_REDACTED(source->settings->source), type);
    if (yk_fingerprint_parse(fingerprint, detail)) {
        memcpy(failure->certificate, fingerprint, sizeof fingerprint);
    } else if (detail[0] != '\0') {
        yk_append(failure->cause, sizeof failure->cause, " ", "(%s)", detail);
    }
    failure->needs_restart = type == &causes[YK_WEB_ENDED]; /* the sandbox forbids connecting */
    return false;
}

/* False if there is no report yet. */
static bool receive(struct yk_web_report *report, int *display, int flags)
{
    ssize_t size = yk_packet_receive(service, report, sizeof *report, display, flags);

    if (size < 0 && errno == EAGAIN) {
        return false;
    }
    if (size != sizeof *report || report->event >= YK_WEB_EVENT_END ||
        report->event < (display != NULL ? YK_WEB_DISPLAY : YK_WEB_SHOW)) {
        *report = (struct yk_web_report){.event = YK_WEB_ENDED};
    }
    report->detail[sizeof report->detail - 1] = '\0';
    return true;
}

static bool prepare(struct yk_source *source, struct yk_failure *failure)
{
    static const struct sockaddr_un address = {AF_UNIX, YK_WEB_SOCKET};
    char packet[YK_SOURCE_PACKET_MAX];
    struct yk_web_report report;
    int display = -1;

    signal(SIGPIPE, SIG_IGN);
    yk_encoder_settings_write_source(packet, source->settings);
    service = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0);
    if (connect(service, (const struct sockaddr *)&address, sizeof address) != 0) {
        yk_fail(failure, YK_FAULT_PROCESS_FAILED, YK_WEB_INSTALL,
                "this host has no web browser (" YK_WEB_SOCKET ": %s)", strerror(errno));
        failure->box_remedy = INSTALL_UPDATE;
        return false;
    }
    (void)!send(service, packet, strlen(packet), 0);
    receive(&report, &display, 0);
    if (report.event == YK_WEB_NOT_INSTALLED) {
        return describe(failure, source, &causes[report.event], "");
    }
    if (display < 0 || yk_grabber_open(&loop.grabber, display) < 0) {
        return describe(failure, source, &causes[YK_WEB_NO_BROWSER], report.detail);
    }
    loop.grabber.draws_pointer = false;
    yk_source_confine(YK_SANDBOX_ENCODER, (const char *const[]){NULL});
    return true;
}

/* False if the report is a failure. */
static bool follow(const struct yk_source *source, const struct yk_web_report *report,
                   struct yk_failure *failure)
{
    static const struct yk_failure_type denied = {
        YK_FAULT_PAGE_INCOMPLETE, .cause = "the page was denied access to a private address",
        ALLOW};
    struct yk_failure warning;

    loop.is_held = report->event == YK_WEB_HOLD;
    if (report->event == YK_WEB_SHOW) {
        describe(&warning, source, &denied, report->detail);
        yk_status_set(YK_CONCERN_PICTURE, report->detail[0] != '\0' ? &warning : NULL);
    } else if (report->event == YK_WEB_HOLD) {
        (void)!send(service, "", 1, 0);
    } else {
        return describe(failure, source, &causes[report->event], report->detail);
    }
    return true;
}

static void run(struct yk_source *source, struct yk_failure *failure)
{
    struct yk_web_report report;
    int error;

    do {
        receive(&report, NULL, 0);
        if (!follow(source, &report, failure)) {
            return;
        }
    } while (loop.is_held);
    error = yk_desktop_loop_start(&loop, source);
    while (error >= 0 && (error = yk_desktop_loop_step(&loop, source)) >= 0) {
        if (receive(&report, NULL, MSG_DONTWAIT) && !follow(source, &report, failure)) {
            return;
        }
    }
    if (error == AVERROR(ECONNRESET)) {
        describe(failure, source, &causes[YK_WEB_ENDED], "");
    } else {
        yk_fail_encoding(failure, error);
        failure->needs_restart = true;
    }
}

const struct yk_source_ops yk_page_source = {prepare, run};
