/* probe.h - queries many devices at once, with GET requests only. */
#pragma once

#include "base/refusal.h"
#include "drivers/probe.h"

/* Fills in each probe, and returns when all are finished. False and `why` on a local error. */
bool yk_jap_probe(struct yk_probe *probes, size_t count, yk_probe_progress *progress,
                  struct yk_refusal *why);
