/* The call that has screens show their names. */
#include "control/core/access/names.h"
#include "control/core/calls/handlers.h"
#include "control/core/switching/switching.h"
#include "core/wire/identify_event.h"

#define IDENTIFY_SECONDS 60
#define IDENTIFY_COPIES 2

static void send_identify(struct yk_control *control, const struct yk_id *screens, size_t count)
{
    uint8_t detail[YK_FRAME_MAX];
    struct yk_frame frame = {
        .type = YK_TYPE_EVT,
        .as.evt = {
            .event = YK_EVENT_IDENTIFY,
            .detail = {detail, yk_identify_write(screens, count, IDENTIFY_SECONDS, detail)}}};

    for (int i = 0; i < IDENTIFY_COPIES; i++) {
        yk_control_send(control, &frame);
    }
}

void yk_post_identify(struct yk_call *call)
{
    json_t *all = json_pack("[s]", "*"), *words = json_object_get(call->body, "screens"),
           *asked = json_array(), *value;
    json_t *screens = yk_check_network(call)
                          ? yk_call_screens(call, words != NULL ? words : all, YK_KIND_HDMI)
                          : NULL;
    struct yk_id batch[YK_IDENTIFY_SCREENS_MAX];
    size_t count = 0;
    const char *id;

    json_object_foreach (screens, id, value) {
        batch[count++] = yk_id_from(id);
        json_array_append_new(asked, json_string(id));
        if (count == YK_IDENTIFY_SCREENS_MAX ||
            json_array_size(asked) == json_object_size(screens)) {
            send_identify(call->control, batch, count);
            count = 0;
        }
    }
    if (screens != NULL) {
        yk_call_answer(call, "identify", json_pack("{s:O}", "asked", asked));
    }
    json_decref(asked);
    json_decref(screens);
    json_decref(all);
}
