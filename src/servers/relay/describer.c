#include "relay/describer.h"

#include <assert.h>
#include <stdio.h>

static void renew_origin(struct yk_describer *describer, const struct yk_id *network,
                         uint64_t wall_ns)
{
    char text[YK_ID_MAX + 1];

    snprintf(text, sizeof text, "relay-%.30s-%.16s-%u", network->text, describer->instance,
             ++describer->origins);
    yk_id_parse(&describer->origin, yk_slice_of(text));
    describer->seq = wall_ns;
}

size_t yk_describer_next(struct yk_describer *describer, const struct yk_describer_input *input,
                         uint8_t out[YK_FRAME_MAX])
{
    const struct yk_relay_settings *settings = input->settings;
    /* Once begun, the events continue, so that a filter's removal is known at once. */
    bool is_needed = describer->due != 0 || settings->filter.count > 0 || input->is_unheard;
    uint64_t wall_ns = input->wall_ns > 0 ? (uint64_t)input->wall_ns : 0;
    struct yk_frame frame = {.type = YK_TYPE_EVT, .as.evt.event = YK_EVENT_NETWORK};
    uint8_t detail[YK_NETWORK_DETAIL_MAX];
    size_t size;

    if (!is_needed || input->now < describer->due) {
        return 0;
    }
    /* After the clock was set back, receivers could reject the old origin's numbers. */
    if (describer->origins == 0 || describer->seq > wall_ns) {
        renew_origin(describer, &settings->name, wall_ns);
    }
    describer->due = input->now + YK_ANN_INTERVAL;
    frame.origin = describer->origin;
    frame.seq = ++describer->seq;
    frame.ts_ms = (int64_t)(wall_ns / YK_MS);
    frame.as.evt.detail = (struct yk_slice){
        detail, yk_network_event_write(&settings->name, &settings->filter, detail)};
    size = yk_frame_encode(&frame, input->auth, out);
    assert(size > 0);
    return size;
}
