/* arrival.h - finds out whether the datagrams of a stream arrive, for players that do not report
 * it. It receives one datagram a second and has no socket in between, so a fast stream costs no
 * more than a slow one. It joins no group: the kernel passes it what others on this host have
 * joined. */
#pragma once

#include <stdbool.h>
#include <uv.h>

#include "core/wire/fault.h"
#include "drivers/igmp/interface.h"
#include "media/multicast.h"
#include "media/stream.h"

/* Why a screen is dark while its encoder sends nothing, or the network loses it. */
extern const char yk_igmp_nothing_arrives[];

struct yk_igmp_arrival;

/* Starts to wait for datagrams to `media` on that interface. `changed` is called from the loop when
 * the answer of yk_igmp_stream_arrives has changed. NULL when there is no memory. */
struct yk_igmp_arrival *yk_igmp_arrival_start(uv_loop_t *loop, const struct yk_igmp_media *media,
                                              const struct yk_igmp_interface *interface,
                                              void *owner, void (*changed)(void *owner));
/* NULL is allowed. The loop has to run once more, to free the memory. */
void yk_igmp_arrival_stop(struct yk_igmp_arrival *arrival);

/* True while datagrams of one encoder arrive, and when that cannot be checked because the player
 * does not share the port. `text` describes the result. */
bool yk_igmp_stream_arrives(const struct yk_igmp_arrival *arrival, yk_faults *faults,
                            char text[YK_REFUSAL_MAX]);
/* Fills in whether datagrams arrive, if that is known. */
void yk_igmp_arrival_see(const struct yk_igmp_arrival *arrival, struct yk_stream_seen *stream);
