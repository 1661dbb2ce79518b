/* host.h - simulates the driver host of the shell: one call at a time, the latest wanted route
 * waits, a detach between two attaches is never dropped, and the latest report is kept until the
 * core takes it. */
#pragma once

#include "core/wire/report.h"
#include "core/wire/types.h"

struct world;
struct agent;

struct host_report {
    uint64_t generation;
    enum yk_report status;
    size_t detail_size;
    uint8_t detail[2 * YK_REPORT_DETAIL_MAX];
};

struct host {
    bool in_flight;
    bool detaching;
    uint64_t generation; /* of the driver's last call */
    struct {
        bool wanted;
        uint64_t generation;
        enum yk_detach_reason reason;
    } detach;
    struct {
        bool wanted;
        uint64_t generation;
        size_t media_size;
        uint8_t media[YK_FRAME_MAX];
    } attach;
    bool has_report;
    struct host_report report;
};

void host_attach(struct world *world, struct agent *agent, uint64_t generation,
                 struct yk_slice media);
void host_detach(struct world *world, struct agent *agent, uint64_t generation,
                 enum yk_detach_reason reason);
void host_poll(struct world *world, struct agent *agent);
/* Handles a report of the driver. */
void host_report(struct world *world, struct agent *agent, const struct host_report *report);
bool host_take(struct agent *agent, struct host_report *report);
/* Starts the waiting call if the driver is free. */
void host_go_on(struct world *world, struct agent *agent);
