/* reception.h - how well this host receives the control group, and what is wrong with that. */
#pragma once

#include "core/site/observer.h"
#include "diagnosis/diagnosis.h"
#include "net/join.h"

/* One point in time on both clocks. */
struct yk_timestamp {
    yk_time now;
    int64_t unix_ns;
};

struct yk_reception {
    const struct yk_network *network;
    yk_time listening_since;   /* 0: a capture is read */
    uint64_t received;         /* datagrams */
    uint64_t kernel_drops;     /* datagrams that the kernel dropped before we read them */
    uint64_t filtered;         /* packets that the kernel's reverse path filter dropped recently */
    int receive_buffer;        /* bytes of the socket's receive buffer; 0: a capture is read */
    int receive_error;         /* errno of the last read; 0: it succeeded */
    struct yk_address blocked; /* see yk_socket_blocked */
    /* Why the group is not joined or that the cable is unplugged; "": all is well. */
    const char *network_problem;
    bool is_loopback;
    struct yk_interface_move move;
};

/* Takes over what `join` and its socket know now. `network_problem` points into `join` then. */
void yk_reception_update(struct yk_reception *reception, const struct yk_join *join);
/* Fills `findings` with the problems that a program can see which runs no node. */
void yk_reception_diagnose(const struct yk_reception *reception, const struct yk_site *site,
                           yk_time now, struct yk_findings *findings);
