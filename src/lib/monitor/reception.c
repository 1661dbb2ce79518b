#include "monitor/reception.h"

/* Long enough for a switch that starts with its spanning tree. */
#define SETTLED_AFTER (40 * YK_SECOND)

void yk_reception_update(struct yk_reception *reception, const struct yk_join *join)
{
    reception->kernel_drops = join->socket->kernel_drops;
    reception->receive_buffer = join->socket->granted;
    reception->receive_error = join->socket->read_error;
    reception->blocked = yk_socket_blocked(join->socket);
    reception->network_problem = join->problem;
    reception->is_loopback = join->is_loopback;
    reception->move = join->move;
}

void yk_reception_diagnose(const struct yk_reception *reception, const struct yk_site *site,
                           yk_time now, struct yk_findings *findings)
{
    struct yk_evidence evidence = {.site = site,
                                   .key = site->receiver.auth->key.fingerprint,
                                   .now = now,
                                   .is_settled = reception->listening_since != 0 &&
                                                 now >= reception->listening_since + SETTLED_AFTER,
                                   .interface = reception->network->interface,
                                   .network_problem = reception->network_problem,
                                   .is_loopback = reception->is_loopback,
                                   .move = reception->move,
                                   .receive_error = reception->receive_error,
                                   .blocked = reception->blocked,
                                   .send_failure = "",
                                   .save_failure = "",
                                   .filtered = reception->filtered,
                                   .kernel_drops = reception->kernel_drops,
                                   .receive_buffer = reception->receive_buffer};

    yk_diagnose(findings, &evidence);
}
