/* writer.h - prints results: one interface with a text form for people and a JSON form for
 * programs. */
#pragma once

#include <stdio.h>

#include "cli/context.h"
#include "cli/local.h"
#include "cli/request.h"
#include "diagnosis/path.h"
#include "diagnosis/problems.h"

/* All nodes that `yoke list` shows, sorted by id. */
struct yk_roster {
    const struct yk_context *context;
    const struct yk_local *local; /* what the agents of this host know; NULL: none was asked */
    const struct yk_peer **peers;
    size_t count;
    struct yk_problems problems;
    yk_time now;
    bool own_clock_is_wrong; /* the clocks of several nodes agree on another time */
};

/* A component's name and version; the program itself is the first. "": no version. */
struct yk_part {
    const char *name, *version;
};

/* Each function writes whole lines. The caller checks the stream for errors. */
struct yk_writer {
    void (*result)(FILE *out, const struct yk_request *operation);
    void (*roster)(FILE *out, const struct yk_roster *roster);
    void (*check)(FILE *out, const struct yk_id *node, const struct yk_check *check);
    /* `problems` tells which other screens have the same cause. */
    void (*checks)(FILE *out, const struct yk_id *consumer, const struct yk_path_checks *checks,
                   const struct yk_problems *problems);
    /* A screen that was asked to show its name, and whether it does. */
    void (*screen)(FILE *out, const struct yk_peers *peers, const struct yk_id *id, bool is_shown);
    void (*version)(FILE *out, const struct yk_part *parts, size_t count);
};

const struct yk_writer *yk_writer(bool json);

extern const struct yk_writer yk_writer_text;
extern const struct yk_writer yk_writer_json;
