#include "setup/removal_notice.h"

#include "cli/local.h"
#include "cli/transmit.h"
#include "command/print.h"
#include "core/wire/node_event.h"
#include "setup/memory.h"

#define COPIES 3
#define COPIES_APART (150 * YK_MS) /* they outlast the 200 ms that a host may need to rejoin */

struct yk_context *yk_removal_notice_open(const char *id)
{
    const struct yk_options defaults = {.words = {id}, .may_lack_key = true};
    struct yk_refusal ignored;
    struct yk_context *context = yk_context_open(&defaults, &ignored);

    if (context != NULL) {
        struct yk_local *local = yk_array_new(1, sizeof *local);

        yk_local_learn(local, context);
        free(local);
    }
    return context;
}

static bool send_copies(struct yk_context *context, const struct yk_id *node,
                        struct yk_refusal *why)
{
    struct yk_frame frame = {.type = YK_TYPE_EVT, .as.evt.event = YK_EVENT_REMOVED};
    struct yk_transmitter transmitter;
    uint8_t detail[YK_FRAME_MAX];

    if (!yk_transmitter_init(&transmitter, context, why) || !yk_context_join(context, why)) {
        return false;
    }
    frame.as.evt.detail = yk_node_event_write(node, nullptr, nullptr, detail);
    for (int i = 0; i < COPIES; i++) {
        yk_time next = yk_now() + COPIES_APART;

        yk_transmitter_send(&transmitter, &frame);
        while (yk_now() < next) {
            yk_context_listen(context, next, NULL, NULL);
        }
    }
    return transmitter.error == 0 ||
           yk_refuse(why, YK_EXIT_CONFIG, "cannot send to %s: %s", yk_context_network(context),
                     strerror(transmitter.error));
}

void yk_removal_notice_send(struct yk_context *context, const struct yk_id *node)
{
    struct yk_refusal why;

    if (!send_copies(context, node, &why)) {
        yk_print_error("warning: %s; other hosts will report %s as offline, and a new node with "
                       "that ID may inherit its settings (see \"yoke set %s\")",
                       why.text, node->text, node->text);
    }
}
