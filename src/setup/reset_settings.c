#include "setup/reset_settings.h"

#include "cli/local.h"
#include "cli/transmit.h"
#include "command/print.h"

#define COPIES 3
#define COPIES_APART (100 * YK_MS)

static bool send_copies(struct yk_context *context, const struct yk_id *node,
                        const struct yk_settings *resets, struct yk_refusal *why)
{
    struct yk_transmitter transmitter;
    struct yk_local local = {.agents = 0};

    if (!yk_transmitter_init(&transmitter, context, why)) {
        return false;
    }
    yk_local_learn(&local, context); /* for the interface */
    if (!yk_context_join(context, why)) {
        return false;
    }
    for (int i = 0; i < COPIES; i++) {
        yk_time next = yk_now() + COPIES_APART;

        yk_transmitter_send_settings(&transmitter, node, resets);
        while (yk_now() < next) {
            yk_context_listen(context, next, NULL, NULL);
        }
    }
    return transmitter.error == 0 ||
           yk_refuse(why, YK_EXIT_CONFIG, "cannot send to %s: %s", yk_context_network(context),
                     strerror(transmitter.error));
}

void yk_reset_settings(const struct yk_id *node, const struct yk_settings *saved)
{
    const struct yk_options defaults = {.words = {node->text}, .may_lack_key = true};
    struct yk_settings resets = {0};
    struct yk_context *context;
    struct yk_refusal why;

    if (saved->has_value == 0) {
        return;
    }
    for (enum yk_setting key = 0; key < YK_SETTING_END; key++) {
        resets.stamps[key] =
            yk_setting_next_stamp(saved->stamps[key], yk_wall_now() / (int64_t)YK_MS);
    }
    context = yk_context_open(&defaults, &why);
    if (context == NULL || !send_copies(context, node, &resets, &why)) {
        yk_print_error("warning: %s; a new node %s may inherit the old settings, so check them "
                       "with \"yoke set %s\"",
                       why.text, node->text, node->text);
    }
    if (context != NULL) {
        yk_context_close(context);
    }
}
