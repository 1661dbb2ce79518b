#include "web/browser.h"

#include <errno.h>
#include <fcntl.h>
#include <math.h>
#include <seccomp.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/un.h>
#include <unistd.h>

#include "base/listen.h"
#include "base/packet.h"
#include "media/web.h"

#define DISPLAY_SOCKET "\0/tmp/.X11-unix/X0" /* abstract, so only this network namespace has it */

/* Nobody can answer a prompt. The address list keeps out file: and other programs' schemes. */
static const char policies[] =
    "{\"URLBlocklist\": [\"*\"], \"URLAllowlist\": [\"http://*\", \"https://*\", \"ws://*\", "
    "\"wss://*\", \"about:*\", \"blob:*\", \"data:*\"], \"DownloadRestrictions\": 3, "
    "\"DefaultPopupsSetting\": 2, \"PrintingEnabled\": false, \"TranslateEnabled\": false, "
    "\"PasswordManagerEnabled\": false, \"BrowserSignin\": 0, \"SafeBrowsingProtectionLevel\": 0, "
    "\"ComponentUpdatesEnabled\": false, \"BrowserNetworkTimeQueriesEnabled\": false, "
    "\"DefaultSearchProviderEnabled\": false, \"NetworkPredictionOptions\": 2, "
    "\"HttpsUpgradesEnabled\": false, \"HttpsOnlyMode\": \"disallowed\", "
    "\"SavingBrowserHistoryDisabled\": true, \"CommandLineFlagSecurityWarningsEnabled\": false}";

static bool write_policies(void)
{
    FILE *file = fopen(YK_BROWSER_POLICIES "/yoke.json", "we");

    return file != NULL && (fputs(policies, file) >= 0) + (fclose(file) == 0) == 2;
}

static bool hand_over(int socket)
{
    return socket >= 0 && yk_packet_send(YK_BROWSER_HANDOVER, "", 1, socket, 0) &&
           close(socket) == 0;
}

/* Returns a connection to it, or -1. */
static int start_x_server(int width, int height)
{
    static const struct sockaddr_un address = {AF_UNIX, DISPLAY_SOCKET};
    char screen[32];
    int ready[2], display;

    snprintf(screen, sizeof screen, "%dx%dx24", width, height);
    if (pipe2(ready, O_CLOEXEC) != 0) {
        return -1;
    }
    if (fork() == 0) {
        prctl(PR_SET_PDEATHSIG, SIGKILL);
        dup2(ready[1], STDOUT_FILENO);
        closefrom(STDERR_FILENO + 1);
        execl("/usr/bin/Xvfb", "Xvfb", ":0", "-displayfd", "1", "-screen", "0", screen, "-nolisten",
              "tcp", "-nolisten", "unix", "-noreset", "-nocursor", "-s", "0", "-extension", "GLX",
              (char *)NULL);
        perror("Xvfb");
        _exit(EXIT_FAILURE);
    }
    close(ready[1]);
    for (char byte = 0; byte != '\n';) { /* it prints its number once it accepts clients */
        if (read(ready[0], &byte, 1) != 1) {
            return -1;
        }
    }
    display = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    return connect(display, (const struct sockaddr *)&address,
                   sizeof address.sun_family + sizeof DISPLAY_SOCKET - 1) == 0
               ? display
               : -1;
}

/* Chromium tells pages that they are offline if it finds only a loopback interface. If it cannot
 * look, it assumes that they are online. */
static bool hide_interfaces(void)
{
    scmp_filter_ctx filter = seccomp_init(SCMP_ACT_ALLOW);
    bool is_loaded = filter != NULL &&
                     seccomp_rule_add(filter, SCMP_ACT_ERRNO(EAFNOSUPPORT), SCMP_SYS(socket), 1,
                                      SCMP_A0(SCMP_CMP_EQ, AF_NETLINK, 0)) == 0 &&
                     seccomp_load(filter) == 0;

    seccomp_release(filter);
    return is_loaded;
}

/* Debian's wrapper script is left out: it adds extensions and the host's options. */
static void run_chromium(int width, int height, double scale, int proxy_port, const char *language,
                         const char *key_hash)
{
    char window[64], factor[64], proxy[64], languages[64], key[128];

    /* A window of exactly the screen's size is made one pixel smaller. */
    snprintf(window, sizeof window, "--window-size=%.0f,%.0f", ceil((width + 1) / scale),
             ceil((height + 1) / scale));
    snprintf(factor, sizeof factor, "--force-device-scale-factor=%.2f", scale);
    snprintf(proxy, sizeof proxy, "--proxy-server=socks5://127.0.0.1:%d", proxy_port);
    snprintf(languages, sizeof languages, "--accept-lang=%s",
             language[0] != '\0' ? language : "en-US,en");
    snprintf(key, sizeof key, "--ignore-certificate-errors-spki-list=%s", key_hash);
    setenv("DISPLAY", ":0", 1);
    execl(
        YK_WEB_BROWSER, YK_WEB_BROWSER, "--remote-debugging-pipe", "--user-data-dir=/tmp/profile",
        proxy, "--proxy-bypass-list=<-loopback>", "--kiosk", "--window-position=0,0", window,
        factor, languages, key, "--disable-gpu", "--no-first-run", "--noerrdialogs",
        "--deny-permission-prompts", "--disable-background-networking", "--disable-extensions",
        "--disable-sync", "--disable-component-extensions-with-background-pages",
        "--disable-hang-monitor", "--disable-back-forward-cache", "--password-store=basic",
        "--disk-cache-size=33554432", "--mute-audio", "--autoplay-policy=no-user-gesture-required",
        "--js-flags=--max-old-space-size=512",
        "--disable-features=SpareRendererForSitePerProcess,OptimizationHints,MediaRouter,"
        "AutofillServerCommunication,WebUIOmniboxPopup,WebUIOmniboxAimPopup,PreloadTopChromeWebUI",
        "about:blank", (char *)NULL);
}

void yk_browser_run(const char *size, const char *zoom, const char *language, const char *key_hash)
{
    struct yk_endpoint proxy = {.ip = {127, 0, 0, 1}};
    int listener = yk_listen_with(&proxy, &(struct yk_listen_options){.backlog = SOMAXCONN});
    char *rest = NULL;
    int width = (int)strtol(size, &rest, 10), height = (int)strtol(rest + (*rest == 'x'), NULL, 10);

    if (fcntl(listener, F_SETFL, 0) == 0 && write_policies() && hand_over(listener) &&
        hand_over(start_x_server(width, height)) && close(YK_BROWSER_HANDOVER) == 0 &&
        hide_interfaces()) {
        run_chromium(width, height, strtod(zoom, NULL) / 100, proxy.port, language, key_hash);
    }
    perror("cannot start Xvfb and " YK_WEB_BROWSER);
}
