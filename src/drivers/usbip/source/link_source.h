/* link_source.h - serves an encrypted source's devices in place of usbipd. It accepts connections,
 * leaves each to a link process, and gives the kernel those that ask for a free device of this
 * source. */
#pragma once

#include "drivers/driver.h"
#include "drivers/link/link_listener.h"
#include "drivers/usbip/places.h"
#include "drivers/usbip/source/binder.h"

struct yk_link_source {
    const struct yk_driver_env *env;
    const struct yk_usbip_paths *paths;
    struct yk_usbip_binder *binder;
    void *owner;
    void (*changed)(void *owner); /* a link was granted or has ended */
    struct yk_link_listener listener;
    struct yk_refusal obstacle; /* why no device may be bound; text "": there is none */
};

/* All pointers are borrowed. */
void yk_link_source_open(struct yk_link_source *source, const struct yk_driver_env *env,
                         const struct yk_usbip_paths *paths, struct yk_usbip_binder *binder,
                         void *owner, void (*changed)(void *owner));
/* Listens at `port` if it does not yet, and updates `obstacle`: no site key, a usbipd on this host,
 * or a port that is taken. Returns true when there is none. */
bool yk_link_source_check(struct yk_link_source *source, uint16_t port);
/* `source` must stay valid until the loop has closed its handles. */
void yk_link_source_close(struct yk_link_source *source);

/* Returns the process ID of a usbipd on this host, or 0. */
pid_t yk_usbip_find_usbipd(const struct yk_usbip_paths *paths);
