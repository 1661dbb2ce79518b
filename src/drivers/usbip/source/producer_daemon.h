/* producer_daemon.h - runs a producer's own usbipd, when the configuration asks for one. */
#pragma once

#include "base/process.h"
#include "drivers/driver.h"
#include "drivers/usbip/source/producer_words.h"

struct yk_usbip_daemon {
    const struct yk_driver_env *env;
    void *owner;
    void (*changed)(void *owner);
    uint16_t port;
    struct yk_process *process;     /* NULL: it does not run */
    bool stopping;                  /* its end is expected */
    bool closing;                   /* the driver does not wait for a process that hangs */
    char end[YK_USBIP_MESSAGE_MAX]; /* how the last one ended, and what to do; "": it did not */
};

/* `env` is borrowed. `changed` is called from the loop after usbipd has started, ended or failed to
 * end in time. */
void yk_usbip_daemon_init(struct yk_usbip_daemon *daemon, const struct yk_driver_env *env,
                          uint16_t port, void *owner, void (*changed)(void *owner));
/* Starts `program` (searched in PATH) unless it runs already. On failure `end` has the reason. */
void yk_usbip_daemon_start(struct yk_usbip_daemon *daemon, const char *program);
/* Asks usbipd to end; `process` is NULL when it has. */
void yk_usbip_daemon_stop(struct yk_usbip_daemon *daemon);
