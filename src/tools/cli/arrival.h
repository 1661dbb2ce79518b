/* arrival.h - checks whether a multicast stream arrives at this host, without joining the group:
 * the program that shows the stream has joined already, and a join of ours would make the
 * network send the stream even where that program had failed. */
#pragma once

#include <sys/types.h>

#include "diagnosis/path.h"

#define YK_ARRIVAL_TIME YK_SECOND /* the longest time to listen */
#define YK_ARRIVAL_ENOUGH 20      /* datagrams after which the stream counts as arriving */

#define YK_ANY_USER ((uid_t)-1)

/* Listens for the stream of the consumer in `facts`, which runs on this host, and fills in the
 * members on arrival. They stay unchanged where there is no stream to listen for. `cause`
 * (`capacity` bytes) is the memory of the text that `arrival_why` points to. `player`: the user as
 * whom the stream is shown. */
void yk_arrival_check(struct yk_path_facts *facts, uid_t player, char *cause, size_t capacity);
