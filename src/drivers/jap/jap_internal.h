/* jap_internal.h - the driver's state, shared by jap.c and describe.c. */
#pragma once

#include "drivers/driver.h"
#include "drivers/jap/client.h"
#include "drivers/jap/controls.h"
#include "drivers/jap/settings.h"
#include "drivers/jap/tuner.h"

struct jap {
    struct yk_jap_settings settings;
    struct yk_driver_facts site;
    struct yk_driver_env env;
    int announced; /* a producer's configured channel; -1: not configured */
    uint64_t generation;
    struct yk_jap_tuner tuner;
    struct yk_jap_controls controls;
    yk_time control_sent; /* when the controls' request in progress was sent; 0: there is none */
    bool has_rotation;    /* the last output had one */
    bool has_bezel;       /* one was set since the start, so that a reset has to be written */
    bool awaits_tile;     /* the last report was pending only because of the layout */
    bool owes_power;      /* the host waits for `power_done` */
    struct yk_driver_traits described;       /* kept ready, because the shell asks very often */
    struct yk_jap_client *client;            /* from open to close */
    uv_timer_t timer;                        /* fires when the next request is due */
    char known_as[2 * YK_JAP_WORD_MAX + 16]; /* model and firmware, as last logged */
    uint8_t raw_lines[YK_JAP_ASK_END];       /* answers that were logged */
    void (*closed)(void *host);
};

static inline enum yk_jap_progress progress_of(const struct jap *self, enum yk_jap_control control)
{
    return self->controls.jobs[control].progress;
}

/* Fills in `described` when the driver opens. */
void yk_jap_describe_device(struct jap *self);
/* The driver's `describe`. */
void yk_jap_describe(void *context, struct yk_driver_traits *out);
/* Updates the faults and abilities in `described`, and tells the host if they have changed. */
void yk_jap_note_changes(struct jap *self);
