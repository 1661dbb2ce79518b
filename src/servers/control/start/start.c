#include "control/start/start.h"

#include <signal.h>
#include <string.h>
#include <unistd.h>

#include "base/file.h"
#include "base/run.h"
#include "cli/control/client.h"
#include "command/print.h"
#include "config/site_file.h"
#include "control/authority.h"
#include "control/core/model/values.h"
#include "control/start/web_address.h"
#include "control/web.h"

#define UNIT "yoke-control.service"
#define SYSTEMCTL_LIMIT_S 240 /* systemd allows 90 s each for the stop and the start */
#define JOURNAL "see \"journalctl -u yoke-control -n 20\""

static bool check_host(struct yk_refusal *why)
{
    if (geteuid() != 0) {
        return yk_refuse(why, YK_EXIT_CANNOT_MAKE,
                         "--start: user %u cannot start services; run this as root (sudo)",
                         (unsigned)geteuid());
    }
    return yk_file_is_there("/run/systemd/system") ||
           yk_refuse(
               why, YK_EXIT_CONFIG,
               "--start: systemd does not manage this host; set http.listen in " YK_CONTROL_FILE
               ", run \"yoke control --make-certificate\" unless you have a certificate, and have "
               "your init system run \"yoke control\"");
}

/* Without a site, the server would run unsigned and hear no node. */
static bool check_site(const struct yk_control_config *config, struct yk_refusal *why)
{
    return yk_file_is_there(YK_SITE_FILE) || yk_file_is_there(YK_SITE_KEY) ||
           json_object_get(config->document, "psk_file") != NULL ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     YK_SITE_FILE ": does not exist, so this host is in no site; run \"yoke join\" "
                                  "to join one, or \"yoke keygen\" to start a new one");
}

static bool systemctl(const char *verb, struct yk_refusal *why)
{
    struct yk_run run = {
        .argv = {"systemctl", verb, "--quiet", UNIT}, .shares_stderr = true, .is_detached = true};

    if (!yk_run(&run, SYSTEMCTL_LIMIT_S) && run.error != 0) {
        return yk_refuse(why, YK_EXIT_CONFIG, "systemctl: cannot run: %s; check PATH",
                         strerror(run.error));
    }
    return run.status == 0 ||
           yk_refuse(why, YK_EXIT_CONFIG, "\"systemctl %s " UNIT "\" failed; " JOURNAL, verb);
}

/* systemd completes a start even if this command ends, and that server would not return after a
 * power cut. Enabling comes second, because a box takes an enabled unit for a working server. */
static bool start_and_enable(struct yk_refusal *why)
{
    sighandler_t on_ctrl_c = signal(SIGINT, yk_run_print_waiting),
                 on_hangup = signal(SIGHUP, SIG_IGN);
    bool good = systemctl("restart", why) && systemctl("enable", why);

    signal(SIGINT, on_ctrl_c);
    signal(SIGHUP, on_hangup);
    return good;
}

/* The web UI's entry in the running server's `state`, which may be NULL. */
static const json_t *web_surface(const json_t *state)
{
    const json_t *surfaces = json_object_get(state, "surfaces");

    for (size_t i = 0; i < json_array_size(surfaces); i++) {
        if (yk_text_is(yk_text_of(json_array_get(surfaces, i), "name"), "http")) {
            return json_array_get(surfaces, i);
        }
    }
    return NULL;
}

/* The running server gives up its port when it is restarted. */
static bool has_port(const json_t *state, uint16_t port)
{
    const json_t *surface = web_surface(state);
    struct yk_endpoint at;
    struct yk_refusal ignored;

    return yk_flag_of(surface, "open") &&
           yk_endpoint_parse(&at, yk_client_text(surface, "listen", ""), "", YK_EXIT_NO,
                             &ignored) &&
           at.port == port;
}

static bool provide_certificate(struct yk_certificate *certificate, const struct yk_web_config *web,
                                struct yk_refusal *why)
{
    bool good = true;

    if (web->has_tls && !yk_certificate_has_files(web)) {
        struct yk_ca_files ca;

        yk_ca_read(&ca, web);
        good = yk_certificate_make(&ca, why);
        yk_ca_free(&ca);
    }
    return good && (!web->has_tls || yk_certificate_load(certificate, web, why));
}

static bool runs_open(const json_t *state)
{
    const json_t *notes = json_object_get(state, "notes");

    for (size_t i = 0; i < json_array_size(notes); i++) {
        if (yk_text_is(yk_text_of(json_array_get(notes, i), "what"), "open")) {
            return true;
        }
    }
    return false;
}

static bool check_served(const struct yk_control_config *config, struct yk_refusal *why)
{
    json_t *state = yk_client_ask("GET", "/state", NULL, why);
    const json_t *surface = web_surface(state);
    bool good = yk_flag_of(surface, "open") ||
                yk_refuse(why, YK_EXIT_CONFIG, "the web UI has not started: %s",
                          yk_client_text(surface, "why", JOURNAL));

    if (config->shared.psk_file[0] != 0 && runs_open(state)) {
        good = yk_refuse(why, YK_EXIT_CONFIG,
                         "the server has started without the site key, because systemd has not "
                         "passed it on; look for a drop-in that clears LoadCredential=, as in LXC "
                         "(see docs/install/containers.md#lxc)");
    }
    json_decref(state);
    return good;
}

static bool print_link(const struct yk_web_config *web, struct yk_refusal *why)
{
    json_t *answer = yk_client_ask("POST", "/link", json_object(), why);
    const char *link = yk_text_of(answer, "link");
    char text[YK_REFUSAL_MAX];

    if (link != NULL) {
        yk_print(stdout, "started: the control server listens on %s%s, and starts at each boot",
                 yk_endpoint_text(text, &web->listen), web->has_tls ? " with TLS" : "");
        puts("\nTo sign in as admin, open this link (single use, valid for one hour):");
        yk_print(stdout, "  %s", link);
        if (yk_web_tunnel(text, link)) {
            yk_print(stdout, "  %s", text);
        }
    } else if (answer != NULL) {
        yk_refuse(why, YK_EXIT_NO, "no admin link: %s", yk_client_text(answer, "text", JOURNAL));
    }
    json_decref(answer);
    return link != NULL;
}

static void print_advice(const struct yk_certificate *certificate, const struct yk_web_config *web)
{
    struct yk_refusal problem = {.text = ""};
    char listen[YK_ENDPOINT_TEXT_MAX];

    if (web->has_tls) {
        yk_authority_print_steps(web, certificate);
        if (yk_certificate_check_host(certificate, web, &problem)) {
            yk_certificate_is_renewed(certificate, web, &problem);
        }
    }
    (void)fflush(stdout);
    if (problem.text[0] != 0) {
        yk_print_error("warning: %s", problem.text);
    }
    if (web->listen_from == YK_ADDRESS_CONFIGURED && !web->has_proxy &&
        yk_endpoint_is_loopback(&web->listen)) {
        yk_print_error("warning: " YK_CONTROL_FILE ": http.listen: tablets cannot reach %s; remove "
                       "the setting and run this command again",
                       yk_endpoint_text(listen, &web->listen));
    }
}

/* A running server knows how this host's clock compares with the nodes'. */
static bool choose_address(struct yk_endpoint *chosen, const struct yk_control_config *config,
                           const char *listen, int64_t built_s, struct yk_refusal *why)
{
    json_t *state = yk_client_ask("GET", "/state", NULL, why);
    json_int_t ahead_ms = yk_integer_of(json_object_get(state, "site"), "clock_ahead_ms");
    bool good = (yk_certificate_has_files(&config->web) ||
                 yk_certificate_check_clock(built_s, ahead_ms, why)) &&
                yk_web_address_choose(chosen, config, listen, why) &&
                yk_web_address_check(chosen, config, has_port(state, chosen->port), why);

    json_decref(state);
    return good;
}

/* The address may be missing only for now, and tablets depend on it. A first box follows its own. */
static void warn_of_lost_address(const struct yk_web_config *web)
{
    char saved[YK_ENDPOINT_TEXT_MAX];

    if (web->listen_from == YK_ADDRESS_SAVED && web->follows == NULL) {
        yk_endpoint_text(saved, &web->listen);
        yk_print_error(
            "warning: this host does not have the saved address %s now, so the web UI moves; "
            "if the address returns, run \"yoke control --start --listen %s\"",
            saved, saved);
    }
}

/* Afterwards `config` is what the service will read. The address is saved last: without a
 * certificate, it would stop the web UI at the next restart. */
static bool prepare(struct yk_control_config *config, struct yk_certificate *certificate,
                    const char *listen, int64_t built_s, struct yk_refusal *why)
{
    struct yk_endpoint chosen;

    if (!choose_address(&chosen, config, listen, built_s, why)) {
        return false;
    }
    if (listen == NULL && yk_endpoint_equal(&chosen, &config->web.listen)) {
        return provide_certificate(certificate, &config->web, why);
    }
    if (listen == NULL) {
        warn_of_lost_address(&config->web);
    }
    return yk_control_config_move_web(config, &chosen, why) &&
           provide_certificate(certificate, &config->web, why) && yk_web_address_save(&chosen, why);
}

bool yk_control_start(const char *listen, int64_t built_s, struct yk_refusal *why)
{
    static struct yk_control_config config; /* both are too large for the stack */
    static struct yk_certificate certificate;
    bool good = check_host(why) && yk_control_config_load(&config, NULL, why) &&
                check_site(&config, why) && prepare(&config, &certificate, listen, built_s, why) &&
                start_and_enable(why) && check_served(&config, why) && print_link(&config.web, why);

    if (good) {
        print_advice(&certificate, &config.web);
    }
    json_decref(config.document);
    return good;
}
