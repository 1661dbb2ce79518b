/* client.h - sends HTTP requests to one device from the agent's loop, one request at a time.
 * Each uses a new connection, because the devices close theirs. There is no proxy, no redirect
 * is followed, and sizes and times are limited. Every command passes through here, and is sent
 * only directly after the device has described itself and was accepted. */
#pragma once

#include <uv.h>

#include "base/refusal.h"
#include "drivers/jap/answer.h"

/* A healthy device can take over 2 s to answer; for an address without a device the kernel needs
 * 3 s to find out. */
#define YK_JAP_CONNECT_MS 4000
#define YK_JAP_TOTAL_MS 8000
#define YK_JAP_HEADERS_MAX 16384 /* bytes of all headers of one answer */

struct yk_jap_client;

/* Creates a client. `answered` is called from the loop once for each request; the answer is
 * valid during that call. NULL and `why` without memory. */
struct yk_jap_client *
yk_jap_client_open(uv_loop_t *loop, const char *host, uint16_t port, void *owner,
                   void (*answered)(void *owner, const struct yk_jap_answer *answer),
                   struct yk_refusal *why);
/* Allows commands. Before each one, the client sends ASK_DEVICE and passes the device to
 * `may_command`. If that request fails or `may_command` returns false, the command is not sent,
 * and `answered` gets the answer to ASK_DEVICE instead. `may_command` must not call the client. */
typedef bool yk_jap_may_command(void *owner, const struct yk_jap_device *device,
                                enum yk_jap_ask command, const char *body);
void yk_jap_client_allow_commands(struct yk_jap_client *client, yk_jap_may_command *may_command);
/* Sends a request; none may be in progress. `channel` is used by a switch. False without
 * memory; nothing was sent then. */
bool yk_jap_client_ask(struct yk_jap_client *client, enum yk_jap_ask ask, uint16_t channel);
/* The same with any body, which is copied; a read ignores it. Not for command/cli. */
bool yk_jap_client_send(struct yk_jap_client *client, enum yk_jap_ask ask, const char *body);
/* Such as "details/channel" or "channel -v". */
const char *yk_jap_request_name(enum yk_jap_ask ask);
/* Abandons the request in progress, without a call of `answered`. */
void yk_jap_client_cancel(struct yk_jap_client *client);
/* Cancels a request in progress. `closed` is called later from the loop; the client is then
 * freed. */
void yk_jap_client_close(struct yk_jap_client *client, void (*closed)(void *owner));
