/* driver_rig.h - runs a driver on a real loop, and keeps its reports and log lines. */
#pragma once

#include "drivers/driver.h"
#include "lib/suite.h"

#define RIG_WAIT_MS (20000 * (unsigned)suite_margin())

struct driver_rig {
    uv_loop_t loop;
    const struct yk_driver_ops *ops;
    void *self;
    uint64_t generation; /* of the driver's last call */
    unsigned reports;    /* number of reports */
    enum yk_report status;
    yk_faults faults;
    char detail[YK_REFUSAL_MAX]; /* of the last report */
    bool was_active;             /* one of the reports was ACTIVE */
    char log[4096];
    bool closed;
    /* What the driver finds in its environment. */
    const char *source; /* the paired one; NULL: none */
    bool is_source_live, is_restarting;
    struct yk_auth auth;
    struct yk_driver_port other_port; /* if it is live */
};

extern const struct yk_driver_facts rig_consumer, rig_producer;

/* Parses `config` (JSON) and opens the driver; fails when either does. */
void rig_open(struct driver_rig *rig, const struct yk_driver_ops *ops, const char *config,
              const struct yk_driver_facts *site);
/* Closes the driver, checks that no handle is left on the loop, and frees everything. */
void rig_close(struct driver_rig *rig);

/* Each call uses a new generation. */
void rig_attach(struct driver_rig *rig, const char *media);
void rig_detach(struct driver_rig *rig, enum yk_detach_reason reason);

/* Runs the loop until the last report is `status`; fails when it is not in time. */
void rig_wait(struct driver_rig *rig, enum yk_report status);
/* Runs the loop for that long or until a new report; true when there was one. */
bool rig_wait_report(struct driver_rig *rig, unsigned ms);
/* Polls the driver and returns the status that it reports. */
enum yk_report rig_poll(struct driver_rig *rig);

/* Returns the refusal of an invalid configuration. */
const char *rig_refusal(const struct yk_driver_ops *ops, const char *config);

/* Returns the number of open descriptors of this process. */
unsigned rig_descriptors(void);
