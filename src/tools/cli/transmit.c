#include "cli/transmit.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define RANDOM_BYTES 8 /* in an id that we make: 16 hex digits */

bool yk_make_id(struct yk_id *id, const char *prefix, struct yk_refusal *why)
{
    uint8_t random[RANDOM_BYTES];
    char text[YK_ID_MAX + 1];
    int size = snprintf(text, sizeof text - 2 * RANDOM_BYTES, "%s-", prefix);

    if (!yk_random(random, sizeof random, why)) {
        return false;
    }
    for (size_t i = 0; i < RANDOM_BYTES; i++) {
        size += snprintf(text + size, 3, "%02x", random[i]);
    }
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
    *transmitter = (struct yk_transmitter){.context = context, .seq = (uint64_t)yk_wall_now()};
    return make_origin(&context->observer->site.self, why);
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
