#include "drivers/usbip/source/producer_daemon.h"

#include <stdio.h>

void yk_usbip_daemon_init(struct yk_usbip_daemon *daemon, const struct yk_driver_env *env,
                          uint16_t port, void *owner, void (*changed)(void *owner))
{
    *daemon =
        (struct yk_usbip_daemon){.env = env, .owner = owner, .changed = changed, .port = port};
}

static void on_end(struct yk_usbip_daemon *daemon)
{
    char text[YK_PROCESS_HOW_MAX];

    yk_process_with_last_line(text, daemon->process, false);
    daemon->env->log(daemon->env->host, daemon->stopping ? YK_LOG_INFO : YK_LOG_WARNING, "%s",
                     text);
    if (yk_process_end(daemon->process)->way == YK_PROCESS_UNSTARTED) {
        snprintf(daemon->end, sizeof daemon->end, "%.180s; run apt install usbip", text);
    } else {
        snprintf(daemon->end, sizeof daemon->end, "%.180s; is port %u in use? see ss -ltnp", text,
                 daemon->port);
    }
    daemon->process = NULL;
}

/* The agent's own polls would exhaust the log's rate limit, which counts each format separately. */
static void log_output(const struct yk_driver_env *env, const char *text)
{
    static const char *const of_polls[] = {"connection from 127.0.0.1:", "request: 0x8005(",
                                           "request 0x8005(", "exportable devices: "};

    for (size_t i = 0; i < sizeof of_polls / sizeof *of_polls; i++) {
        if (strstr(text, of_polls[i]) != NULL) {
            env->log(env->host, YK_LOG_DEBUG, "poll of usbipd: %s", text);
            return;
        }
    }
    env->log(env->host, YK_LOG_INFO, "usbipd: %s", text);
}

static void on_process(void *owner, enum yk_process_event event, const char *text)
{
    struct yk_usbip_daemon *daemon = owner;

    if (event == YK_PROCESS_ENDED) {
        on_end(daemon);
    } else if (event == YK_PROCESS_OUTPUT) {
        log_output(daemon->env, text);
        return;
    } else if (event == YK_PROCESS_OVERDUE && daemon->closing) {
        yk_process_abandon(daemon->process);
        return;
    }
    daemon->changed(daemon->owner);
}

void yk_usbip_daemon_start(struct yk_usbip_daemon *daemon, const char *program)
{
    char port[8];
    const char *argv[] = {program, "--tcp-port", port, NULL};
    struct yk_refusal why;

    daemon->stopping = false;
    if (daemon->process != NULL) {
        return;
    }
    snprintf(port, sizeof port, "%u", daemon->port);
    daemon->process =
        yk_process_start(daemon->env->loop, argv, &YK_SPAWN_SERVER, daemon, on_process, &why);
    if (daemon->process == NULL) {
        snprintf(daemon->end, sizeof daemon->end, "%.*s", YK_USBIP_MESSAGE_MAX - 1, why.text);
    }
}

void yk_usbip_daemon_stop(struct yk_usbip_daemon *daemon)
{
    daemon->stopping = true;
    if (daemon->process != NULL) {
        yk_process_stop(daemon->process);
    }
}
