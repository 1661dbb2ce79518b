/* desk_wake.h - wakes a desk's computers with Wake-on-LAN. Their MAC addresses are saved, because a
 * computer may be asleep when the desk starts. */
#pragma once

#include <jansson.h>

#include "base/saver.h"
#include "core/site/peers.h"
#include "net/socket.h"
#include "service/log.h"

struct yk_desk_wake {
    json_t *macs; /* by the computer's ID; the owner releases it */
    struct yk_saver saver;
    const struct yk_log_source *log;
};

void yk_desk_wake_open(struct yk_desk_wake *wake, const char *state_file,
                       const struct yk_log_source *log);
/* Saves the address that the computer's port announces, if it is new. */
void yk_desk_wake_learn(struct yk_desk_wake *wake, uv_loop_t *loop, const struct yk_peers *peers,
                        const struct yk_id *computer);
/* Does nothing if the computer's port is online, or its address is not known. */
void yk_desk_wake_send(const struct yk_desk_wake *wake, const struct yk_socket *control,
                       const struct yk_peers *peers, const struct yk_id *computer);
