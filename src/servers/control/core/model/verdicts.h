/* verdicts.h - verdicts and remedies as the API shows them: for a node on a box, without a shell.
 * It implements yk_control_locate. */
#pragma once

#include "control/core/model/rights.h"
#include "diagnosis/condition.h"

/* JSON null when healthy. */
json_t *yk_verdict_value(const struct yk_control *control, struct yk_node_verdict verdict);
/* The same with a remedy that this account can follow. */
json_t *yk_verdict_view(const struct yk_rights *rights, struct yk_node_verdict verdict);
/* The fault table's remedy where this node runs. With nullptr, that for a shell. */
const char *yk_general_remedy(const struct yk_control *control, enum yk_fault fault,
                              const char *node);
/* Sets the member "caution", unless that is YK_FAULT_NONE. */
void yk_add_caution(json_t *view, enum yk_fault caution);
/* What its label reports as offline; see struct yk_fault_info. */
const char *yk_verdict_offline(const struct yk_node_verdict *verdict);
/* Returns a new string "DETAIL; REMEDY" for a fault of this node itself. */
json_t *yk_fault_text(const struct yk_control *control, const struct yk_peer *peer,
                      enum yk_fault fault);
