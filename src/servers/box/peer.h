/* peer.h - serves one connection to a box's port, in a thread. */
#pragma once

#include "box/link/request.h"

struct yk_box_peer {
    int fd; /* does not block */
    struct sockaddr_in address;

    /* Results. */
    bool has_proved;
    enum yk_box_verb verb;     /* 0: there was no valid request */
    struct yk_box_reply reply; /* the caller clears it */
};

/* Takes a struct yk_box_peer, and leaves its descriptor open. */
void yk_box_peer_serve(void *owner);
