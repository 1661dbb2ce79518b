/* igmp_internal.h - what the files of the igmp driver share: igmp.c takes the shell's calls,
 * route.c establishes the route, evidence.c reports what is there. */
#pragma once

#include "base/process.h"
#include "drivers/driver.h"
#include "drivers/igmp/arrival.h"
#include "drivers/igmp/encoder.h"
#include "drivers/igmp/membership.h"
#include "drivers/igmp/screen.h"
#include "drivers/igmp/sealing.h"
#include "drivers/igmp/settings.h"
#include "drivers/igmp/standby.h"
#include "drivers/igmp/tv_channel.h"
#include "drivers/run_log.h"
#include "media/multicast.h"

struct yk_igmp {
    struct yk_igmp_settings settings;
    struct yk_driver_env env;
    struct yk_igmp_sealing sealing;
    struct yk_igmp_tv_channel tv;
    uint8_t control_group[4];
    enum yk_role role;
    bool interface_given; /* false: the control network's interface is used */
    uint64_t generation;
    bool wanted;
    struct yk_igmp_media media;           /* valid while `wanted` */
    struct yk_igmp_interface at;          /* index 0: not needed or not found yet */
    struct yk_igmp_membership membership; /* used by consumers */
    bool lacks_network;              /* the last attempt failed at the interface or the group */
    uint32_t carrier_changes;        /* of the interface, at the time of joining */
    struct yk_igmp_screen *screen;   /* NULL: yoke-screen is not the player */
    struct yk_igmp_standby *standby; /* set with `screen` */
    struct yk_igmp_arrival *arrival; /* set while a group is joined for another player */
    struct yk_igmp_encoder *encoder; /* NULL: the process is not yoke-encoder */
    struct yk_process *process;      /* NULL: no process, not even one that is ending */
    bool is_retrying;                /* the encoder is restarted until its input returns */
    struct {
        struct yk_process_end end; /* of the last process */
        bool has_failed;           /* it had not been asked to stop */
        bool has_failed_young;     /* and had not recovered, so the next one is a retry */
        yk_time started_at;
        struct yk_run_log log;
    } runs;
    bool ending;                /* the process has been asked to stop */
    struct yk_refusal failure;  /* why the last attempt failed; text "": it did not */
    enum yk_fault fault;        /* the code of `failure` */
    void (*closed)(void *host); /* called when closed; NULL until close is called */
};

/* Establishes what is missing, leaves everything else alone, and reports the result. */
void yk_igmp_converge(struct yk_igmp *self);
void yk_igmp_release_route(struct yk_igmp *self);
/* Renews the membership when that is due. True when the route has to be established again. */
bool yk_igmp_needs_repair(struct yk_igmp *self);
/* For each poll while yoke-encoder has a process. */
void yk_igmp_replace_hung_encoder(struct yk_igmp *self);
/* The driver's `last_line`. */
void yk_igmp_last_line(void *self, char line[YK_PROCESS_QUOTE_MAX]);
/* The callback of the screen, the standby and the arrival check. */
void yk_igmp_stream_changed(void *self);
/* The screen's callback: gives the player another key, if there is a better one. */
void yk_igmp_decryption_failed(void *self, const char *notice);

/* Whether this route depends on an interface. */
bool yk_igmp_needs_interface(const struct yk_igmp *self);
/* True while the process is being ended, by us or because the command itself has ended. */
bool yk_igmp_is_ending(const struct yk_igmp *self);

/* Sets `why` to "ffplay pid 4711 WHAT"; always returns false. */
bool yk_igmp_refuse_process(const struct yk_igmp *self, const char *what, struct yk_refusal *why);

void yk_igmp_report(struct yk_igmp *self, enum yk_report status, yk_faults faults,
                    const char *detail);
/* Checks the route, and reports what is there. */
void yk_igmp_report_state(struct yk_igmp *self);
