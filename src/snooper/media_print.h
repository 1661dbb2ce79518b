/* media_print.h - prints what is known of a stream, as a line for people or for programs. */
#pragma once

#include "snooper/snoop.h"
#include "snooper/stream_socket.h"

/* One producer whose stream is measured. */
struct yk_stream {
    struct yk_id id; /* empty: this entry is free */
    struct yk_stream_address target;
    bool is_encrypted; /* as announced */
    struct yk_stream_socket socket;
    struct yk_meter meter;
    struct yk_meter_rates rates;  /* the rates in the last report */
    uint64_t lost;                /* datagrams lost on its earlier sockets */
    char problem[YK_REFUSAL_MAX]; /* why it is not measured; "": it is measured */
};

/* Returns the name of its state: "waiting", "present", "silent" or "unmeasured". */
const char *yk_stream_name(const struct yk_stream *stream);

/* Prints a line about a stream. `what` is the event, or "rate" for a regular report; `words`
 * describes it. With `json` the line is one JSON object. */
void yk_stream_print(const struct yk_stream *stream, bool json, struct yk_timestamp at,
                     const char *what, const char *words);
/* Writes a text like "200 packets/s, 1.6 Mb/s, 2 gaps (longest 1.2 s)" to `out` and returns
 * `out`. */
const char *yk_stream_rate_text(char out[160], const struct yk_stream *stream, yk_time now);
/* The same for the whole time of measuring: "812 packets, 0.8 MB, no gap". */
const char *yk_stream_sum_text(char out[160], const struct yk_stream *stream, yk_time now);
