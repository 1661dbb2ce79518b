/* status_readers.h - the connections to the status socket. Together they get a limited share of
 * the agent's time (base/turns.h), and a reader that does not read blocks nobody. */
#pragma once

#include <stdbool.h>
#include <stdio.h>
#include <sys/types.h>

#include "base/turns.h"
#include "monitor/status.h"

struct yk_status_text {
    char *bytes; /* NULL: this slot is free */
    size_t size;
    unsigned readers;
    uint64_t made;
};

struct yk_status_reader {
    int fd; /* -1: this slot is free */
    pid_t process;
    uid_t user;
    struct yk_status_text *text; /* NULL: it waits for a text */
    size_t sent;
    uint64_t came;
};

struct yk_status_readers {
    struct yk_turns turns; /* the loop watches turns.descriptor */
    int listener, epoll;
    void *owner;
    bool (*write)(void *owner, FILE *out);
    uint64_t rest_until; /* no text is made before; sending does not wait for it */
    struct yk_status_text texts[YK_STATUS_TEXTS_MAX];
    struct yk_status_reader list[YK_STATUS_READERS_MAX];
};

/* Takes ownership of the listening socket, which must be non-blocking. False, with errno, on
 * failure; yk_status_readers_close must be called then too. */
bool yk_status_readers_open(struct yk_status_readers *readers, int listener, void *owner,
                            bool (*write)(void *owner, FILE *out));
void yk_status_readers_close(struct yk_status_readers *readers);
/* Call this when turns.descriptor is readable. */
void yk_status_readers_run(struct yk_status_readers *readers);
