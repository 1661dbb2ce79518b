/* event_log.h - the last changes with their numbers, for clients that follow them over HTTP.
 * Each client reads at its own speed and is told how many it missed. All clients share one log,
 * so that a client costs no memory. Messages have the form of server-sent events
 * (docs/reference/monitoring-api.md). */
#pragma once

#include <stdio.h>

#include "core/wire/types.h"
#include "http/http.h"

#define YK_EVENT_LOG_MAX 512 /* a client can read this many of the latest events */
/* The length of a list. This many notable events are kept, however many others follow. */
#define YK_EVENT_LOG_LISTED 64
/* More changes in one second are counted but not kept, so that a flood of changes cannot stop us
 * from receiving. */
#define YK_EVENT_LOG_PER_SECOND 1000
#define YK_EVENT_LOG_ID_MAX 40 /* "LIFE-NUMBER" */

enum yk_event_list { YK_ALL_EVENTS, YK_NOTABLE_EVENTS };

struct yk_event_log {
    char life[17];   /* random hex digits, new at each start */
    uint64_t newest; /* number of the newest event; 0: none */
    struct yk_kept_event {
        uint64_t number;
        char *text; /* JSON on one line, owned by the log */
        size_t size;
        bool is_notable;
    } kept[YK_EVENT_LOG_MAX + YK_EVENT_LOG_LISTED]; /* oldest first */
    size_t count, notable_count;
    uint64_t heartbeat_number;
    char *heartbeat; /* JSON on one line, owned by the log; NULL: none yet */
    yk_time second_end;
    unsigned in_second;
};

/* `life` must be a random number. yk_event_log_fini frees what the log owns. */
void yk_event_log_init(struct yk_event_log *event_log, uint64_t life);
void yk_event_log_fini(struct yk_event_log *event_log);

void yk_event_log_id(char out[YK_EVENT_LOG_ID_MAX], const struct yk_event_log *event_log,
                     uint64_t number);
/* Counts a new event. Returns true when the caller has to add its JSON with yk_event_log_add;
 * false when there are too many events and this one is not kept. */
bool yk_event_log_begin(struct yk_event_log *event_log, yk_time now);
/* Stores a copy of the newest event's JSON. */
void yk_event_log_add(struct yk_event_log *event_log, struct yk_slice json, bool is_notable);
/* Stores a copy of the JSON for the next heartbeat. */
void yk_event_log_heartbeat(struct yk_event_log *event_log, struct yk_slice json);
/* Writes the latest events, oldest first, with commas between them. */
void yk_event_log_list(const struct yk_event_log *event_log, enum yk_event_list list, FILE *out);

/* The functions for the stream of struct yk_http_content. An event whose message would be larger
 * than YK_HTTP_MESSAGE_MAX bytes is reported as missed. */
void yk_event_log_follow(const struct yk_event_log *event_log, struct yk_http_cursor *cursor,
                         const char *after);
size_t yk_event_log_read(const struct yk_event_log *event_log, struct yk_http_cursor *cursor,
                         char *out);
