/* feed.h - the recent events of one account, as server-sent events (docs/reference/control-api.md#events).
 * All its streams read the same texts, each at its own speed. Every account has numbers of its own,
 * so they tell nothing about other rooms. */
#pragma once

#include <jansson.h>
#include <sys/queue.h>

#include "http/http.h"

struct yk_feed {
    LIST_ENTRY(yk_feed) link;
    char *account;
    unsigned watches;         /* that the core counts for it */
    unsigned idle_heartbeats; /* since it was last used */
    char life[17];
    json_t *messages; /* strings; the last has the number `newest` */
    size_t bytes;     /* of these */
    uint64_t newest;
    uint64_t rights_from; /* no new stream begins before this number */
    json_t *heartbeat;
    uint64_t heartbeats;
};

/* Where a stream is. Zeroed at first; the owner releases `message`. */
struct yk_feed_reader {
    struct yk_http_cursor cursor;
    json_t *message; /* that it is in the middle of */
    size_t offset;
};

/* `life` is a random number. */
struct yk_feed *yk_feed_new(const char *account, uint64_t life);
void yk_feed_free(struct yk_feed *feed);
/* Returns a new string with the id of the newest event. */
json_t *yk_feed_id(const struct yk_feed *feed);
/* Adds a change, and drops the oldest beyond 1 MiB. */
void yk_feed_add(struct yk_feed *feed, json_t *change);
/* Makes the heartbeat that readers get next, and owns `notes`. Raising `heartbeats` gives it to all. */
void yk_feed_heartbeat(struct yk_feed *feed, json_t *notes);

/* Starts a reader after the event with this id; NULL: after the newest. */
void yk_feed_follow(const struct yk_feed *feed, struct yk_feed_reader *reader, const char *after);
/* Writes its next bytes, YK_HTTP_MESSAGE_MAX at most, and returns their number. */
size_t yk_feed_read_events(const struct yk_feed *feed, struct yk_feed_reader *reader, char *out);
