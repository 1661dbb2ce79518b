/* clients.h - the API as the accounts see it, and the law "hidden-names-stay-hidden". */
#pragma once

#include "venue.h"

/* These wait for the answer, and return it. */
#define ASK(...) bar_wait(clients_call(__VA_ARGS__))
#define MUST(...) clients_require(ASK(__VA_ARGS__))

/* `on_schedule` gets each view of a schedule that root receives. */
void clients_begin(void (*on_schedule)(const json_t *view));
/* Opens the event streams, after each start of the server. */
void clients_connect(void);
/* Reads the events that have arrived. */
void clients_receive(void);

/* Like bar_call. */
__attribute__((format(printf, 1, 2))) uint64_t clients_call(const char *format, ...);
bool clients_is_accepted(const json_t *answer);
const json_t *clients_require(const json_t *answer);
