#include "screen/output.h"

#include <stdlib.h>
#include <xcb/dpms.h>
#include <xcb/xcb.h>

/* The player first has to stop keeping the screen on: that would switch the output on again, and
 * the server would not know. */
#define BLACK_TIME (2 * YK_SECOND)

void yk_output_open(struct yk_output *output, yk_time after, yk_time now)
{
    const xcb_query_extension_reply_t *extension;
    xcb_dpms_info_reply_t *info = NULL;

    *output = (struct yk_output){.after = after, .used_at = now};
    if (after == 0) {
        return;
    }
    output->server = xcb_connect(NULL, NULL);
    extension = xcb_connection_has_error(output->server) != 0
                    ? NULL
                    : xcb_get_extension_data(output->server, &xcb_dpms_id);
    if (extension != NULL && extension->present) {
        info = xcb_dpms_info_reply(output->server, xcb_dpms_info(output->server), NULL);
    }
    if (info == NULL) {
        xcb_disconnect(output->server);
        output->server = NULL;
        return;
    }
    output->kept_timers = info->state;
    free(info);
}

static void switch_output(struct yk_output *output, bool is_off)
{
    xcb_generic_event_t *event;

    output->is_off = is_off;
    if (output->server == NULL) {
        return;
    }
    xcb_dpms_enable(output->server); /* otherwise the next request is refused */
    xcb_dpms_force_level(output->server, is_off ? XCB_DPMS_DPMS_MODE_OFF : XCB_DPMS_DPMS_MODE_ON);
    if (!is_off && !output->kept_timers) {
        xcb_dpms_disable(output->server);
    }
    xcb_flush(output->server);
    while ((event = xcb_poll_for_event(output->server)) != NULL) {
        free(event); /* errors, which change nothing */
    }
}

bool yk_output_turn(struct yk_output *output, bool is_used, yk_time now)
{
    yk_time unused;

    if (is_used) {
        output->used_at = now;
    }
    unused = now - output->used_at;
    if (output->after != 0 && (unused >= output->after + BLACK_TIME) != output->is_off) {
        switch_output(output, !output->is_off);
    }
    return output->after != 0 && unused >= output->after;
}
