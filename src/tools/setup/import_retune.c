#include "setup/import_retune.h"

#include "command/print.h"
#include "setup/appliance.h"

/* Returns the number of rows if no row has this ID. */
static size_t find_row(const struct yk_import *import, const struct yk_id *id)
{
    size_t i = 0;

    while (i < import->roster.count && !yk_id_equal(&import->items[i].row->id, id)) {
        i++;
    }
    return i;
}

static bool changes_channel(const struct yk_import *import, const struct yk_id *source)
{
    size_t i = find_row(import, source);

    return i < import->roster.count && import->items[i].place == YK_IMPORT_LOCAL &&
           import->changes[i].changes_channel;
}

/* The channel of a source after the import, or YK_NO_CHANNEL. */
static int channel_of(const struct yk_import *import, const struct yk_id *source)
{
    const struct yk_known_node *node = yk_inventory_find_id(&import->inventory, source->text);
    size_t i = find_row(import, source);

    if (i < import->roster.count) {
        return import->items[i].channel;
    }
    return node != NULL ? node->channel : YK_NO_CHANNEL;
}

static int park_channel_of(const struct yk_import_change *change)
{
    const json_t *channel =
        json_object_get(json_object_get(change->file.document, "driver"), "park_channel");

    return json_is_integer(channel) ? (int)json_integer_value(channel) : YK_JAP_PARK_CHANNEL;
}

/* Returns whether there was anything to report. */
static bool report(const struct yk_import *import, const struct yk_id *screen, int from, int to,
                   const struct yk_id *source)
{
    char origin[32] = "";

    if (to == YK_NO_CHANNEL || to == from) {
        return false;
    }
    if (from != YK_NO_CHANNEL) {
        snprintf(origin, sizeof origin, " from channel %d", from);
    }
    yk_print(stdout, "%s: %s%s to channel %d (%s)",
             import->options->dry_run ? "would retune" : "retuning", screen->text, origin, to,
             source->size > 0 ? source->text : "no source");
    return true;
}

static bool report_local(const struct yk_import *import, size_t i)
{
    const struct yk_import_item *item = &import->items[i];
    const struct yk_import_change *change = &import->changes[i];
    const struct yk_id *source = &change->pairing.producer;

    /* A receiver that was never paired keeps its channel. */
    if (item->role != YK_ROLE_CONSUMER || change->needs_state || change->pairing.version.n == 0 ||
        (!change->changes_address && !change->changes_device && !changes_channel(import, source))) {
        return false;
    }
    return report(import, &item->row->id, item->channel,
                  source->size > 0 ? channel_of(import, source) : park_channel_of(change), source);
}

/* For a screen that is not in the file, or that another host runs. */
static bool report_other(const struct yk_import *import, const struct yk_peer *peer)
{
    const struct yk_id *source = &peer->pairing.producer;
    size_t i = find_row(import, &peer->entry.id);
    bool has_row = i < import->roster.count;

    return peer->role == YK_ROLE_CONSUMER && changes_channel(import, source) &&
           (!has_row || import->items[i].place == YK_IMPORT_ELSEWHERE) &&
           report(import, &peer->entry.id, has_row ? import->items[i].channel : YK_NO_CHANNEL,
                  channel_of(import, source), source);
}

void yk_import_report_retuning(const struct yk_import *import)
{
    const struct yk_peer *peer = NULL;
    size_t count = 0;

    for (size_t i = 0; i < import->roster.count; i++) {
        count += import->items[i].place == YK_IMPORT_LOCAL && report_local(import, i);
    }
    while ((peer = yk_peers_next(&import->context->observer->site.peers, peer)) != NULL) {
        count += report_other(import, peer);
    }
    if (count > 0) {
        yk_print_error("warning: %zu screen%s %s channel, because an address or a transmitter's "
                       "channel has changed",
                       count, count == 1 ? "" : "s",
                       import->options->dry_run ? "would change" : "will change");
    }
}
