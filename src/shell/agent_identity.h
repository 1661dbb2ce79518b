/* agent_identity.h - keeps the record of a node's appliance, and tells its driver whose device has
 * answered. */
#pragma once

#include "base/saver.h"
#include "drivers/identity.h"

struct yk_agent_node;

struct yk_agent_identity {
    struct yk_identity_checker checker;
    struct yk_saver saver;
    bool has_save_failed; /* and that was logged */
};

/* Loads the record, if the node's driver has appliances. Call it when the driver is open. */
void yk_agent_identity_open(struct yk_agent_node *node);
