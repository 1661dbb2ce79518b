/* backend.h - a simulated driver: what it really holds, how slow it is, and how it fails or
 * reports wrongly. It answers each call once (driver.h) and reports later what changes without a
 * call. */
#pragma once

#include "core/wire/report.h"
#include "core/wire/types.h"
#include "sim/dice.h"

struct world;
struct agent;

enum backend_call { BACKEND_NOTHING, BACKEND_ATTACH, BACKEND_DETACH, BACKEND_POLL };

struct backend {
    /* the real state */
    bool holds;
    size_t media_size;
    uint8_t media[YK_FRAME_MAX];
    /* What it holds remains when the process ends (an import, an appliance's channel). */
    bool sticky;
    /* It releases the old route only with the next attach; only an unpair releases at once. */
    bool lazy;
    bool let_go; /* it has confirmed a release since the last attach */

    enum backend_call call; /* the call that is running */
    uint64_t token;         /* identifies the running call */
    uint64_t generation;    /* of the last call */
    enum yk_detach_reason reason;
    size_t asked_size;
    uint8_t asked[YK_FRAME_MAX];
    bool said_pending; /* it has answered "pending" and reports the result later */

    /* active faults */
    uint64_t slow_ms;
    bool fail_attach, fail_detach, lies, late;
    struct dice dice;
};

void backend_attach(struct world *world, struct agent *agent, uint64_t generation,
                    struct yk_slice media);
void backend_detach(struct world *world, struct agent *agent, uint64_t generation,
                    enum yk_detach_reason reason);
void backend_poll(struct world *world, struct agent *agent);
/* Ends the call with that token. */
void backend_end(struct world *world, struct agent *agent, uint64_t token);
/* The driver loses what it holds. `how` it reports that: not at all, as pending, or as an error. */
void backend_lose(struct world *world, struct agent *agent, unsigned how);
/* The agent's process has ended, `orderly` or not. */
void backend_orphan(struct backend *backend, bool orderly, bool power_cut);
/* True when the driver holds this media. */
bool backend_serves(const struct backend *backend, struct yk_slice media);
