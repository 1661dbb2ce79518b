/* warnings.h - the warnings of a node: those that it announces, and tuner-standby, which a screen
 * that is on shares with the source that it shows. No I/O, no clock. */
#pragma once

#include "core/site/peers.h"
#include "core/wire/report.h"

/* `peer` may be NULL. */
yk_faults yk_warnings_of(const struct yk_peers *peers, const struct yk_peer *peer);
/* Writes the node's own text, if that replaces the warning's detail and remedy. */
bool yk_warning_report(char out[YK_REPORT_DETAIL_MAX + 1], const struct yk_peer *peer,
                       enum yk_fault warning);

/* The first caution among these warnings, or YK_FAULT_NONE. A screen's own caution comes before its
 * source's. */
enum yk_fault yk_caution_in(yk_faults warnings);
/* The caution of a screen once it shows `source`, or YK_FAULT_NONE. Either may be NULL. */
enum yk_fault yk_caution_with(const struct yk_peer *screen, const struct yk_peer *source);
