/* child.h - starts the sandboxed process that makes one picture, and reads its reports. */
#pragma once

#include <sys/types.h>

#include "preview/report.h"

struct yk_preview_child {
    pid_t pid; /* 0: none */
    int pipe;
    yk_time started_at, heard_at;
    uint64_t bits_per_s; /* of its stream; 0: not measured yet */
    unsigned reports;
    size_t size; /* bytes in `message` */
    struct {
        struct yk_preview_report report;
        struct yk_preview_image image;
    } message;
};

/* False and errno when no process could be started. */
bool yk_preview_child_start(struct yk_preview_child *child,
                            const struct yk_preview_request *request, unsigned mbits_per_s);
/* Reads the pipe without waiting, and checks the time limits. Returns true when the child has
 * ended; it has then left its group, and `answer` has the result and either a reason or none. */
bool yk_preview_child_poll(struct yk_preview_child *child, struct yk_preview_answer *answer);
/* Kills the child and waits for it. Returns its wait status. */
int yk_preview_child_stop(struct yk_preview_child *child);
