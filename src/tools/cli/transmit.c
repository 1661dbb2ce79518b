#include "cli/transmit.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "core/wire/node_event.h"
#include "core/wire/times.h"

#define RANDOM_BYTES 8 /* in an id that we make: 16 hex digits */
#define ASK_TIMES 3

bool yk_make_id(struct yk_id *id, const char *prefix, struct yk_refusal *why)
{
    uint8_t random[RANDOM_BYTES];
    char text[YK_ID_MAX + 1];

    snprintf(text, sizeof text - 2 * RANDOM_BYTES, "%s-", prefix);
    if (!yk_random(random, sizeof random, why)) {
        return false;
    }
    yk_hex(text + strlen(text), random, sizeof random);
    yk_id_parse(id, yk_slice_of(text));
    return true;
}

/* Makes an origin, cli-HOST-HEX. */
static bool make_origin(struct yk_id *origin, struct yk_refusal *why)
{
    /* The host's name is cut so that the dash and the digits fit. */
    char prefix[YK_ID_MAX - 2 * RANDOM_BYTES] = "cli-";

    yk_host_for_origin(prefix + 4, sizeof prefix - 4);
    return yk_make_id(origin, prefix, why);
}

bool yk_transmitter_init(struct yk_transmitter *transmitter, struct yk_context *context,
                         struct yk_refusal *why)
{
    *transmitter = (struct yk_transmitter){
        .context = context, .seq = (uint64_t)yk_wall_now(), .asks_left = ASK_TIMES};
    return make_origin(&context->observer->site.self, why) &&
           yk_random(&transmitter->token, sizeof transmitter->token, why);
}

void yk_transmitter_send(struct yk_transmitter *transmitter, struct yk_frame *frame)
{
    struct yk_context *context = transmitter->context;
    uint8_t bytes[YK_FRAME_MAX];
    size_t size;

    frame->origin = context->observer->site.self;
    frame->seq = ++transmitter->seq;
    frame->ts_ms = yk_wall_now() / 1000000;
    size = yk_frame_encode(frame, &context->access.auth, bytes);
    transmitter->error = yk_socket_send(&context->socket, (struct yk_slice){bytes, size});
}

void yk_transmitter_send_settings(struct yk_transmitter *transmitter, const struct yk_id *node,
                                  const struct yk_settings *settings)
{
    struct yk_frame frame = {.type = YK_TYPE_EVT, .as.evt.event = YK_EVENT_SET};
    uint8_t detail[YK_FRAME_MAX];
    struct yk_settings rest = *settings;

    do {
        frame.as.evt.detail = (struct yk_slice){detail, yk_set_event_next(node, &rest, detail)};
        yk_transmitter_send(transmitter, &frame);
    } while (yk_settings_written(&rest) != 0);
}

void yk_transmitter_send_request(struct yk_transmitter *transmitter, const struct yk_id *node,
                                 const char *token)
{
    struct yk_frame frame = {.type = YK_TYPE_EVT, .as.evt.event = YK_EVENT_ANNOUNCE};
    uint8_t detail[YK_FRAME_MAX];

    frame.as.evt.detail = yk_node_event_write(node, nullptr, token, detail);
    yk_transmitter_send(transmitter, &frame);
}

yk_time yk_transmitter_ask(struct yk_transmitter *transmitter, const char *const *words,
                           size_t count, yk_time until)
{
    const struct yk_context *context = transmitter->context;
    bool has_asked = false;
    struct yk_id id;

    if (context->is_complete || transmitter->asks_left == 0) {
        return until;
    }
    if (yk_now() >= transmitter->ask_at) {
        for (size_t i = 0; i < count; i++) {
            if (yk_id_parse(&id, yk_slice_of(words[i])) &&
                !yk_peers_is_live(&context->observer->site.peers, &id)) {
                yk_transmitter_send_request(transmitter, &id, nullptr);
                has_asked = true;
            }
        }
        if (!has_asked) {
            return until;
        }
        transmitter->asks_left--;
        transmitter->ask_at = yk_now() + YK_ASK_APART;
    }
    return yk_earlier(transmitter->ask_at, until);
}
