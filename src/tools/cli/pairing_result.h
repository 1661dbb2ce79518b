/* pairing_result.h - the state of a screen after a request has ended, for text and JSON alike. */
#pragma once

#include "cli/request.h"
#include "diagnosis/condition.h"

/* True after a successful `yoke pair`. */
bool yk_is_paired(const struct yk_request *operation);
/* The fault of a screen that has saved the pairing, but none of its new or previous source. */
struct yk_node_verdict yk_pairing_verdict(const struct yk_request *operation);
/* The caution of a screen that was paired, or YK_FAULT_NONE. */
enum yk_fault yk_pairing_caution(const struct yk_request *operation);
/* True when the consumer's TV is off and a pairing does not switch it on. */
bool yk_is_left_off(const struct yk_request *operation);
