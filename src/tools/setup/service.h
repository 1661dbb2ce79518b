/* service.h - what systemd needs to run a node, as steps of a plan. */
#pragma once

#include "setup/plan.h"

/* What a node needs besides the plain unit of its agent. NULL: nothing of that kind. */
struct yk_service {
    const char *drop_in; /* one that is installed, such as "stream" */
    const char *module;  /* of the kernel, with "_" for "-" */
    const char *display; /* the X server of its player, or else of its encoder */
    bool sets_display;   /* in a change: `display` replaces the node's, even if it is NULL */
    bool has_cec;        /* the agent of a screen needs the CEC device */
    bool has_screen;     /* yoke-screen@ID runs too */
    bool has_gateway;    /* yoke-gateway is its player */
};

/* True when systemd manages this host. */
bool yk_has_systemd(void);
/* True when the agent of this node starts at each boot. */
bool yk_service_is_enabled(const char *id);
bool yk_service_is_unit_enabled(const char *unit);
/* Refuses a word that cannot be the id of a node with a file in /etc/yoke. */
bool yk_service_check_id(const char *id, struct yk_refusal *why);
/* Fails when a unit that the node needs is not in systemd's search path. */
bool yk_service_check_units(const struct yk_service *service, struct yk_refusal *why);

/* Appends the steps that enable and start the services of a node. */
void yk_service_add(struct yk_plan *plan, const char *id, const struct yk_service *service);
/* Appends the steps that stop and disable them. The undo starts only those that were enabled. */
void yk_service_stop(struct yk_plan *plan, const char *id);
void yk_service_remove_drop_ins(struct yk_plan *plan, const char *id);

/* ---- agents whose files change */

#define YK_UNIT_MAX 128

/* Writes the name of the unit that runs this node file. True if systemd starts it at each boot. */
bool yk_service_find_unit(char unit[YK_UNIT_MAX], const char *file);
/* Fails when the unit of the appliance folder is not in systemd's search path. */
bool yk_service_check_folder_unit(struct yk_refusal *why);

/* These two surround the steps that change a unit's files, so that an undo stops the unit, restores
 * the files and starts it again. `verb` is one of systemctl that starts it, with its options. */
void yk_service_begin_change(struct yk_plan *plan, const char *unit);
void yk_service_end_change(struct yk_plan *plan, const char *unit, const char *verb);
/* Appends the step that enables the unit of the appliance folder, unless it is enabled. */
void yk_service_enable_folder(struct yk_plan *plan);

/* Drop-ins are granted before a node's file changes, and revoked after it. Whichever file a power
 * cut leaves then has what it needs. */
enum yk_service_phase { YK_SERVICE_GRANT, YK_SERVICE_REVOKE };
/* Appends the steps of one phase. False if there are none. */
bool yk_service_change(struct yk_plan *plan, const char *id, const struct yk_service *before,
                       const struct yk_service *after, enum yk_service_phase phase);
