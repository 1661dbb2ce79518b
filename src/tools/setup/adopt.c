#include "setup/adopt.h"

#include <unistd.h>

#include "base/atomic.h"
#include "base/owner.h"
#include "cli/transmit.h"
#include "command/print.h"
#include "config/store.h"
#include "core/site/resend.h"
#include "setup/appliance.h"
#include "setup/memory.h"

/* Sorts before other authors, so that a switch with the same counter wins over an adoption. */
#define AUTHOR YK_ADOPT_AUTHOR

struct adoption {
    const struct yk_known_node *screen;
    struct yk_pairing pairing; /* zeroed: there is nothing to adopt */
    bool is_saved;
};

bool yk_adopt_pairing(struct yk_pairing *pairing, const struct yk_context *context,
                      const struct yk_id *screen, const struct yk_id *source,
                      struct yk_refusal *why)
{
    uint64_t known = yk_observer_version(context->observer, screen, NULL).n;

    pairing->producer = *source;
    pairing->version.n = known < YK_INT_MAX ? known + 1 : known;
    return yk_make_id(&pairing->version.author, AUTHOR, why);
}

void yk_adopt_warn_unknown(const char *id, int channel, bool is_flexible)
{
    if (channel != YK_JAP_PARK_CHANNEL && channel != YK_NO_CHANNEL) {
        yk_print_error("warning: %s is on channel %d, which no known source uses; it stays there "
                       "and is listed without a source until you %s",
                       id, channel, is_flexible ? "switch it" : "add that transmitter");
    }
}

/* ---- receivers that were added before their transmitter */

static bool load_unpaired_state(const struct yk_known_node *node, struct yk_durable *state)
{
    struct yk_refusal ignored; /* its agent reports that */

    return yk_statefile_load(node->state_file, node->file, state, &ignored) &&
           state->pairing.version.n == 0;
}

static bool is_waiting(const struct yk_context *context, const struct yk_known_node *node)
{
    struct yk_durable state;
    bool is_unpaired = !node->is_offline;

    if (node->role != YK_ROLE_CONSUMER || node->address.port == 0 || node->is_flexible ||
        yk_observer_version(context->observer, &node->id, NULL).n > 0) {
        return false;
    }
    if (node->file != NULL) {
        yk_owner_begin();
        is_unpaired = load_unpaired_state(node, &state);
        yk_owner_end();
    }
    return is_unpaired;
}

/* For a node of this host whose agent is stopped. The lease proves that. */
static bool save_directly(const struct adoption *adoption)
{
    const struct yk_known_node *node = adoption->screen;
    struct yk_refusal ignored;
    struct yk_durable state;
    char text[YK_STATE_MAX];
    const char *step;
    bool is_saved = false;
    int lease;

    yk_owner_begin();
    lease = yk_lease_acquire(node->state_file, &ignored);
    if (lease >= 0 && load_unpaired_state(node, &state)) {
        state.pairing = adoption->pairing;
        is_saved = yk_atomic_write(node->state_file, text, yk_statefile_encode(&state, text),
                                   YK_ATOMIC_EDIT, &step) == 0;
    }
    if (lease >= 0) {
        close(lease);
    }
    yk_owner_end();
    return is_saved;
}

/* Sends the intent unless the screen has announced a pairing. True if it was sent. */
static bool send_unless_saved(struct yk_transmitter *transmitter, struct adoption *adoption)
{
    const struct yk_id *id = &adoption->screen->id;
    const struct yk_peer *peer = yk_peers_find(&transmitter->context->observer->site.peers, id);
    struct yk_frame frame = {.type = YK_TYPE_INTENT,
                             .as.intent = {.op = YK_OP_PAIR,
                                           .consumer = *id,
                                           .producer = adoption->pairing.producer,
                                           .version = adoption->pairing.version}};

    adoption->is_saved = adoption->is_saved || (peer != NULL && peer->pairing.version.n > 0);
    if (adoption->is_saved || adoption->pairing.version.n == 0) {
        return false;
    }
    yk_transmitter_send(transmitter, &frame);
    return true;
}

static void send_all(struct yk_transmitter *transmitter, struct adoption *adoptions, size_t count)
{
    yk_time until = yk_now() + YK_TIMEOUT_DEFAULT;
    bool has_sent = true;

    while (has_sent && yk_now() < until) {
        yk_time next = yk_now() + YK_RESEND_MAX;

        has_sent = false;
        for (size_t i = 0; i < count; i++) {
            has_sent |= send_unless_saved(transmitter, &adoptions[i]);
        }
        while (has_sent && yk_now() < next) {
            yk_context_listen(transmitter->context, next, NULL, NULL);
        }
    }
}

static void report(const struct adoption *adoption)
{
    const char *screen = adoption->screen->id.text, *source = adoption->pairing.producer.text;

    if (adoption->is_saved) {
        yk_print(stdout, "adopted: %s is showing %s", screen, source);
    } else if (source[0] != '\0') {
        yk_print_error("warning: %s is showing %s, but its agent did not respond; run \"yoke pair "
                       "%s %s\"",
                       screen, source, screen, source);
    }
}

/* Another node's receiver says nothing about what this screen shows. */
static bool is_own_receiver(const struct yk_known_node *screen, const struct yk_probe *probe)
{
    return yk_mac_is_set(screen->record.device.mac) ? yk_known_node_has_device(screen, probe)
                                                    : probe->role == YK_ROLE_CONSUMER;
}

static bool adopt_all(struct yk_context *context, const struct yk_inventory *inventory,
                      struct adoption *adoptions, const struct yk_probe *probes, size_t count,
                      struct yk_refusal *why)
{
    struct yk_transmitter transmitter;

    for (size_t i = 0; i < count; i++) {
        const struct yk_known_node *source =
            yk_inventory_find_channel(inventory, probes[i].channel);
        const struct yk_known_node *screen = adoptions[i].screen;

        if (source == NULL || !is_own_receiver(screen, &probes[i])) {
            continue;
        }
        /* Always version 1: if somebody has switched the screen since, that must stay. */
        adoptions[i].pairing = (struct yk_pairing){.producer = source->id, .version.n = 1};
        if (!yk_make_id(&adoptions[i].pairing.version.author, AUTHOR, why)) {
            return false;
        }
        adoptions[i].is_saved = screen->file != NULL &&
                                !yk_peers_is_live(&context->observer->site.peers, &screen->id) &&
                                save_directly(&adoptions[i]);
    }
    if (!yk_transmitter_init(&transmitter, context, why)) {
        return false;
    }
    send_all(&transmitter, adoptions, count);
    for (size_t i = 0; i < count; i++) {
        report(&adoptions[i]);
    }
    return true;
}

void yk_adopt_waiting(struct yk_context *context)
{
    struct yk_inventory inventory;
    struct yk_refusal why;
    bool good = yk_inventory_load(&inventory, &context->observer->site.peers, &why);
    struct adoption *adoptions = yk_array_new(inventory.count, sizeof *adoptions);
    struct yk_probe *probes = yk_array_new(inventory.count, sizeof *probes);
    size_t count = 0;

    for (size_t i = 0; good && i < inventory.count; i++) {
        if (is_waiting(context, &inventory.nodes[i])) {
            probes[count].address = inventory.nodes[i].address;
            adoptions[count++].screen = &inventory.nodes[i];
        }
    }
    if (!good || (count > 0 && (!yk_appliance_probe_all(probes, count, &why) ||
                                !adopt_all(context, &inventory, adoptions, probes, count, &why)))) {
        yk_print_error("warning: existing routes were not adopted: %s", why.text);
    }
    free(probes);
    free(adoptions);
    yk_inventory_free(&inventory);
}
