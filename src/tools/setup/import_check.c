#include "setup/import_check.h"

#include "base/name.h"
#include "base/owner.h"
#include "command/print.h"
#include "config/config.h"
#include "drivers/remote_devices.h"
#include "setup/address.h"
#include "setup/appliance.h"
#include "setup/memory.h"

/* ---- a row and its node */

/* A retired node may still be given a new device of its own. */
static bool is_replaced(const struct yk_known_node *node, const struct yk_roster_row *row,
                        const struct yk_inventory *inventory)
{
    return yk_inventory_is_successor_at(inventory, node, &row->address) ||
           (node->is_retired && (yk_address_equal(&node->address, &row->address) ||
                                 yk_inventory_find_address(inventory, &row->address) != NULL));
}

static void refuse_replaced(const struct yk_known_node *node, const struct yk_roster_row *row,
                            struct yk_setup_roster *roster, const struct yk_inventory *inventory)
{
    const struct yk_known_node *successor =
        node->successor.size > 0 ? yk_inventory_find_id(inventory, node->successor.text) : NULL;

    if (successor != NULL && successor->address.port != 0) {
        yk_roster_refuse(roster, row, YK_FIELD_ID,
                         "%s was replaced by %s in the web UI; run \"yoke remove %s\", and change "
                         "this row to id %s and host %s",
                         node->id.text, successor->id.text, node->id.text, successor->id.text,
                         YK_ADDRESS_TEXT(&successor->address));
    } else {
        yk_roster_refuse(roster, row, YK_FIELD_ID,
                         "%s was replaced or removed in the web UI; run \"yoke remove %s\", and "
                         "delete this row or give it the replacement's id and host",
                         node->id.text, node->id.text);
    }
}

static void find_node(struct yk_import_item *item, struct yk_setup_roster *roster,
                      struct yk_inventory *inventory)
{
    const struct yk_roster_row *row = item->row;
    struct yk_known_node *node = yk_inventory_find_id(inventory, row->id.text);

    if (row->id.size == 0) {
        return;
    }
    if (node == NULL || node->is_offline) { /* this host may be replacing a dead one */
        item->place = YK_IMPORT_NEW;
    } else if (is_replaced(node, row, inventory)) {
        item->is_replaced = true;
        refuse_replaced(node, row, roster, inventory);
    } else if (node->file != NULL && node->role == YK_ROLE_NONE) {
        yk_roster_refuse(
            roster, row, YK_FIELD_ID,
            "%s is invalid; repair it (\"yoke agent --config %s --check\" shows the error)",
            node->file, node->file);
    } else if (node->file != NULL && node->address.port == 0) {
        yk_roster_refuse(roster, row, YK_FIELD_ID,
                         "%s exists and is not an appliance; choose another ID",
                         YK_KNOWN_LABEL(node));
    } else if (node->file == NULL && !yk_address_equal(&node->address, &row->address)) {
        yk_roster_refuse(roster, row, YK_FIELD_ID,
                         "%s exists already; choose another ID, or change the node on its host",
                         YK_KNOWN_LABEL(node));
    } else {
        item->place = node->file != NULL ? YK_IMPORT_LOCAL : YK_IMPORT_ELSEWHERE;
        item->node = node;
        item->role = node->role;
        item->channel = node->channel;
    }
    if (node != NULL && (item->node != NULL || node->is_offline)) {
        node->is_excluded = true;
    }
}

static bool keeps_address(const struct yk_import_item *item)
{
    return item->node != NULL && yk_address_equal(&item->node->address, &item->row->address);
}

/* ---- a row and its device */

static bool is_flexible(const struct yk_import_item *item)
{
    return item->row->mode != YK_JAP_MODE_AUTO ? item->row->mode == YK_JAP_FLEXIBLE
                                               : item->node != NULL && item->node->is_flexible;
}

static void check_channel(const struct yk_import_item *item, struct yk_setup_roster *roster)
{
    const struct yk_roster_row *row = item->row;

    if (is_flexible(item) && item->place == YK_IMPORT_NEW && row->channel != item->channel) {
        yk_print_error("warning: row %zu: %s reports channel %d, which may be an old number; it "
                       "keeps its picture, and is listed without a source until you switch it",
                       row->line, row->id.text, row->channel);
    }
    if (row->channel == YK_NO_CHANNEL || row->channel == item->channel ||
        item->channel == YK_NO_CHANNEL) {
        return;
    }
    if (item->role == YK_ROLE_PRODUCER) {
        yk_roster_refuse(roster, row, YK_FIELD_CHANNEL,
                         "the transmitter is on channel %d, not %d; correct the cell, or change "
                         "the channel in the device's web interface, or if it is in Flexible "
                         "mode, enter flexible in the column \"switching\"",
                         item->channel, row->channel);
    } else if (item->place == YK_IMPORT_NEW) {
        yk_print_error("warning: row %zu: %s stays on channel %d, not %d; an import never switches "
                       "a screen",
                       row->line, row->id.text, item->channel, row->channel);
    }
}

/* Returns the node whose device the probe has found, also if it has a row; NULL: there is none. */
static const struct yk_known_node *find_owner(const struct yk_import_item *item,
                                              const struct yk_probe *probe,
                                              const struct yk_inventory *inventory)
{
    if (yk_known_node_has_device(item->node, probe)) {
        return item->node;
    }
    for (size_t i = 0; i < inventory->count; i++) {
        const struct yk_known_node *node = &inventory->nodes[i];

        if (!node->is_offline && yk_known_node_has_device(node, probe)) {
            return node;
        }
    }
    return NULL;
}

/* The agent tunes a Flexible receiver to the route that it adopts. So an old number must not count,
 * even if a scan has copied it into the row. */
static int flexible_receiver_channel(const struct yk_import_item *item,
                                     const struct yk_probe *probe)
{
    return item->place == YK_IMPORT_NEW && item->row->channel != probe->channel ? item->row->channel
                                                                                : YK_NO_CHANNEL;
}

/* A transmitter without a reliable reading has the row's channel, or keeps that of its node. */
static int channel_of(const struct yk_import_item *item, const struct yk_probe *probe)
{
    if (probe->role != YK_ROLE_PRODUCER) {
        return is_flexible(item) ? flexible_receiver_channel(item, probe) : probe->channel;
    }
    if (probe->channel != YK_NO_CHANNEL && !is_flexible(item)) {
        return probe->channel;
    }
    if (item->row->channel != YK_NO_CHANNEL) {
        return item->row->channel;
    }
    return keeps_address(item) || yk_known_node_has_device(item->node, probe) ? item->channel
                                                                              : YK_NO_CHANNEL;
}

/* One dead TV must not block changes to the others, so a known device need not respond. */
static void check_device(struct yk_import_item *item, struct yk_setup_roster *roster,
                         const struct yk_probe *probe)
{
    const struct yk_roster_row *row = item->row;
    const char *address = YK_ADDRESS_TEXT(&row->address);

    if (probe->outcome != YK_PROBE_USABLE && !keeps_address(item)) {
        yk_roster_refuse(roster, row, YK_FIELD_HOST, "%s %s", address, probe->problem)
            ->has_plain_remedy = probe->outcome != YK_PROBE_UNUSABLE || probe->role != YK_ROLE_NONE;
        return;
    }
    if (probe->outcome == YK_PROBE_USABLE && probe->role == YK_ROLE_PRODUCER &&
        item->role != YK_ROLE_CONSUMER && channel_of(item, probe) == YK_NO_CHANNEL) {
        yk_mark_plain(yk_roster_refuse(
            roster, row, YK_FIELD_CHANNEL,
            "the transmitter %s; enter the video channel from its web interface",
            probe->channel == YK_NO_CHANNEL ? "does not report its channel"
                                            : "may report an old channel in Flexible mode"));
        return;
    }
    if (probe->problem[0] != '\0') {
        yk_print_error("warning: row %zu: %s %s", row->line, address, probe->problem);
    }
    if (probe->outcome == YK_PROBE_USABLE && item->node != NULL && probe->role != item->role) {
        yk_mark_plain(yk_roster_refuse(
            roster, row, YK_FIELD_HOST, "%s is a %s, but %s is a %s; check the address", address,
            yk_appliance_noun(probe->role), row->id.text, yk_appliance_role_word(item->role)));
        return;
    }
    if (probe->outcome == YK_PROBE_USABLE) {
        item->role = probe->role;
        item->channel = channel_of(item, probe);
        item->device = (struct yk_identity){probe->role, probe->parsed_mac};
        item->is_role_assumed = probe->is_role_assumed;
    }
    if (row->role != YK_ROLE_NONE && row->role != item->role) {
        yk_mark_plain(yk_roster_refuse(
            roster, row, YK_FIELD_ROLE,
            "%s is a %s, so it cannot be a %s; correct the role or the address", address,
            yk_appliance_noun(item->role), yk_appliance_role_word(row->role)));
    } else {
        check_channel(item, roster);
    }
}

/* True when a row gives this node another address, and with it another device. */
static bool gives_up_device(const struct yk_known_node *node, const struct yk_import_item *items,
                            const struct yk_probe *probes, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (items[i].node == node) {
            return !keeps_address(&items[i]) && !yk_known_node_has_device(node, &probes[i]);
        }
    }
    return false;
}

static bool is_mac_listed(const struct yk_setup_roster *roster, struct yk_mac mac)
{
    for (size_t i = 0; i < roster->count; i++) {
        if (yk_mac_matches(roster->rows[i].mac, mac)) {
            return true;
        }
    }
    return false;
}

/* A new node may take the device of a node whose host is down, since this host may be replacing that
 * one. A node that has a device of its own may not. */
static bool check_absent_owner(const struct yk_import_item *item, struct yk_setup_roster *roster,
                               struct yk_mac mac)
{
    const struct yk_roster_row *row = item->row;
    const char *address = YK_ADDRESS_TEXT(&row->address);
    const char *state_file = item->node != NULL ? item->node->state_file : NULL;
    struct yk_id owner;
    bool is_owned;

    yk_owner_begin();
    is_owned = yk_remote_devices_find_saved(
                   state_file != NULL ? state_file : YK_STATE_DIRECTORY "/", mac, &owner) &&
               !yk_id_equal(&owner, &row->id);
    yk_owner_end();
    if (is_owned && item->node != NULL) {
        yk_roster_refuse(roster, row, YK_FIELD_HOST,
                         "the device at %s belongs to %s, whose host is down; correct the "
                         "address, or to reassign the device, run \"yoke replace %s --host %s\"",
                         address, owner.text, row->id.text, address);
        return false;
    }
    if (is_owned) {
        yk_print_error("warning: row %zu: the device at %s belongs to %s, whose host is down; if "
                       "that host returns, remove one of the two nodes",
                       row->line, address, owner.text);
    }
    return true;
}

/* Refuses a row whose address has gone to another node's or row's device. A row takes such a device
 * only on purpose: by a new address, while its owner gets another. */
static bool check_identity(const struct yk_import_item *items, size_t at,
                           struct yk_setup_roster *roster, const struct yk_probe *probes,
                           const struct yk_known_node *owner)
{
    const struct yk_roster_row *row = items[at].row;
    const char *address = YK_ADDRESS_TEXT(&row->address);
    struct yk_mac mac = probes[at].parsed_mac;
    bool is_outdated =
        yk_mac_is_set(row->mac) && yk_mac_is_set(mac) && !yk_mac_equal(row->mac, mac);

    if (items[at].place == YK_IMPORT_ELSEWHERE || (owner != NULL && owner == items[at].node)) {
        return true;
    }
    if (owner == NULL && !check_absent_owner(&items[at], roster, mac)) {
        return false;
    }
    if (owner != NULL && owner->file == NULL) {
        yk_roster_refuse(roster, row, YK_FIELD_HOST,
                         "the device at %s belongs to %s; delete this row, and if addresses have "
                         "changed, import a new \"yoke scan\" on that host",
                         address, YK_KNOWN_LABEL(owner));
        return false;
    }
    if (owner != NULL && (is_outdated || keeps_address(&items[at]) ||
                          !gives_up_device(owner, items, probes, roster->count))) {
        yk_roster_refuse(roster, row, YK_FIELD_HOST,
                         "the device at %s belongs to %s; if addresses have changed, run \"yoke "
                         "scan\" as root and import its file",
                         address, YK_KNOWN_LABEL(owner));
        return false;
    }
    if (owner != NULL && owner->record.has_moved && !yk_mac_equal(row->mac, mac)) {
        yk_roster_refuse(roster, row, YK_FIELD_HOST,
                         "the device at %s belongs to %s, whose address has changed; use the "
                         "addresses of a new \"yoke scan\", or to reassign the device, write %s "
                         "in this row's mac column",
                         address, YK_KNOWN_LABEL(owner), YK_MAC_TEXT(mac));
        return false;
    }
    if (is_outdated && is_mac_listed(roster, mac)) {
        yk_mark_plain(
            yk_roster_refuse(roster, row, YK_FIELD_HOST,
                             "%s has the MAC address %s, which is in another row; correct the "
                             "addresses, or scan again",
                             address, YK_MAC_TEXT(mac)));
        return false;
    }
    if (is_outdated) {
        yk_print_error("warning: row %zu: %s has the MAC address %s, not %s; it is used as a "
                       "replacement",
                       row->line, address, YK_MAC_TEXT(mac), YK_MAC_TEXT(row->mac));
    }
    return true;
}

/* ---- a row and the other rows */

/* Names as yk_name_fold compares them. */
struct keys {
    char *id, *name;
};

static const char *final_name(const struct yk_import_item *item)
{
    return item->row->name[0] != '\0' || item->node == NULL ? item->row->name : item->node->name;
}

static bool changes_name(const struct yk_import_item *item)
{
    return item->node == NULL || strcmp(final_name(item), item->node->name) != 0;
}

/* As in the control server, each room may have its own "TV 1". */
static bool may_share_name(const struct yk_import_item *a, const struct yk_import_item *b)
{
    return (!changes_name(a) && !changes_name(b)) ||
           (a->role != YK_ROLE_PRODUCER && b->role != YK_ROLE_PRODUCER && a->row->room[0] != '\0' &&
            b->row->room[0] != '\0' && !yk_name_equal(a->row->room, b->row->room));
}

static bool is_same_key(const char *a, const char *b)
{
    return a[0] != '\0' && strcmp(a, b) == 0;
}

static void compare_names(struct yk_setup_roster *roster, const struct yk_import_item *items,
                          const struct keys *keys, size_t at, size_t other)
{
    const struct yk_roster_row *row = items[at].row;
    const char *place = items[other].row->place;

    if (is_same_key(keys[at].id, keys[other].id)) {
        if (other < at) {
            yk_roster_refuse(roster, row, YK_FIELD_ID, "%s is also %s; use each ID once",
                             row->id.text, place);
        }
    } else if (is_same_key(keys[at].name, keys[other].id)) {
        yk_roster_refuse(roster, row, YK_FIELD_NAME, "\"%s\" is the ID %s; choose another name",
                         final_name(&items[at]), place);
    } else if (other < at && is_same_key(keys[at].name, keys[other].name) &&
               !may_share_name(&items[at], &items[other])) {
        yk_roster_refuse(roster, row, YK_FIELD_NAME,
                         "\"%s\" is also the name %s; only screens in different rooms can "
                         "share a name",
                         final_name(&items[at]), place);
    }
}

/* The role is only a claim while the device cannot be read. */
static enum yk_role likely_role(const struct yk_import_item *item)
{
    return item->role != YK_ROLE_NONE ? item->role : item->row->role;
}

static void compare_devices(struct yk_setup_roster *roster, const struct yk_import_item *item,
                            const struct yk_import_item *earlier)
{
    const struct yk_roster_row *row = item->row;
    size_t line = earlier->row->line;

    if (yk_address_equal(&row->address, &earlier->row->address)) {
        yk_mark_plain(yk_roster_refuse(roster, row, YK_FIELD_HOST,
                                       "%s is also %s; list each device once",
                                       YK_ADDRESS_TEXT(&row->address), earlier->row->place));
    } else if (item->role == YK_ROLE_PRODUCER && earlier->role == YK_ROLE_PRODUCER &&
               item->channel == earlier->channel) {
        yk_roster_refuse(
            roster, row, YK_FIELD_CHANNEL,
            "the transmitter %s also uses channel %d; change one in its web "
            "interface, or if one replaces the other, keep one row with the old ID and "
            "the new address",
            earlier->row->place, item->channel);
    }
    if (yk_mac_matches(item->device.mac, earlier->device.mac) &&
        !yk_address_equal(&row->address, &earlier->row->address)) {
        yk_print_error("warning: row %zu: the device in row %zu also has the MAC address %s, so "
                       "yoke cannot tell them apart; if it is the same device, remove one node",
                       row->line, line, YK_MAC_TEXT(item->device.mac));
    }
    if (row->number != 0 && row->number == earlier->row->number &&
        likely_role(item) != YK_ROLE_NONE && likely_role(item) == likely_role(earlier)) {
        yk_roster_refuse(roster, row, YK_FIELD_NUMBER,
                         "%d is also the number of the %s in row %zu; use each number once",
                         row->number, yk_appliance_role_word(likely_role(item)), line);
    }
}

static void compare_rows(struct yk_setup_roster *roster, const struct yk_import_item *items)
{
    size_t count = roster->count;
    struct keys *keys = yk_array_new(count, sizeof *keys);

    for (size_t i = 0; i < count; i++) {
        keys[i] =
            (struct keys){yk_name_fold(items[i].row->id.text), yk_name_fold(final_name(&items[i]))};
    }
    for (size_t i = 0; i < count; i++) {
        for (size_t j = 0; j < count; j++) {
            compare_names(roster, items, keys, i, j);
            if (j < i) {
                compare_devices(roster, &items[i], &items[j]);
            }
        }
    }
    for (size_t i = 0; i < count; i++) {
        free(keys[i].id);
        free(keys[i].name);
    }
    free(keys);
}

/* ---- a row and the nodes that are not in the file */

static void check_address(const struct yk_import_item *item, struct yk_setup_roster *roster,
                          const struct yk_probe *probe, const struct yk_inventory *inventory)
{
    const struct yk_known_node *other = yk_inventory_find_address(inventory, &item->row->address);

    if (other != NULL && other->is_offline) {
        yk_known_node_warn_offline(other);
    } else if (other != NULL && yk_known_node_displaces(item->node, probe, other)) {
        yk_print_error("warning: row %zu: %s was the address of %s%s", item->row->line,
                       YK_ADDRESS_TEXT(&other->address), YK_KNOWN_LABEL(other),
                       other->file == NULL ? "; scan and import on that host too"
                                           : ", whose device is not in the file; scan and import "
                                             "again when it is connected");
    } else if (other != NULL && strcmp(other->id.text, item->row->id.text) != 0) {
        yk_roster_refuse(roster, item->row, YK_FIELD_HOST,
                         "%s already belongs to %s; use that ID, or remove that node first",
                         YK_ADDRESS_TEXT(&other->address), YK_KNOWN_LABEL(other));
    }
}

static void refuse_name(const struct yk_roster_row *row, struct yk_setup_roster *roster,
                        const struct yk_known_node *holder)
{
    if (holder->new_name[0] != '\0' && !yk_name_equal(row->name, holder->new_name) &&
        !yk_name_equal(row->name, holder->id.text)) {
        yk_roster_refuse(roster, row, YK_FIELD_NAME,
                         "\"%s\" is still the name in the file of %s \"%s\"; choose another name, "
                         "or change node.name in %s",
                         row->name, holder->id.text, holder->new_name, holder->file);
    } else {
        yk_roster_refuse(roster, row, YK_FIELD_NAME, "\"%s\" is used by %s; choose another name",
                         row->name, YK_KNOWN_LABEL(holder));
    }
}

static void check_unused(const struct yk_import_item *item, struct yk_setup_roster *roster,
                         const struct yk_inventory *inventory)
{
    const struct yk_roster_row *row = item->row;
    const struct yk_known_node *other;

    if (item->place == YK_IMPORT_NEW &&
        (other = yk_inventory_find_name(inventory, row->id.text)) != NULL && !other->is_offline) {
        yk_roster_refuse(roster, row, YK_FIELD_ID, "%s looks like %s; choose another ID",
                         row->id.text, YK_KNOWN_LABEL(other));
    }
    if (row->name[0] != '\0' && changes_name(item) &&
        (other = yk_inventory_find_name(inventory, row->name)) != NULL && !other->is_offline) {
        refuse_name(row, roster, other);
    }
    if (item->role == YK_ROLE_PRODUCER &&
        (other = yk_inventory_find_channel(inventory, item->channel)) != NULL &&
        !other->is_offline && !yk_address_equal(&other->address, &row->address)) {
        yk_roster_refuse(roster, row, YK_FIELD_CHANNEL,
                         "%s also uses channel %d; change one transmitter in its web interface, or "
                         "if this one replaces it, use the ID %s",
                         YK_KNOWN_LABEL(other), item->channel, other->id.text);
    }
}

void yk_import_check(struct yk_import_item *items, struct yk_setup_roster *roster,
                     struct yk_probe *probes, struct yk_inventory *inventory)
{
    for (size_t i = 0; i < roster->count; i++) {
        items[i] = (struct yk_import_item){.row = &roster->rows[i], .channel = YK_NO_CHANNEL};
        find_node(&items[i], roster, inventory);
    }
    for (size_t i = 0; i < roster->count; i++) {
        if (items[i].row->address.port != 0 && !items[i].is_replaced) {
            const struct yk_known_node *owner = find_owner(&items[i], &probes[i], inventory);

            yk_appliance_assume_role(&probes[i], owner != NULL ? owner->role : items[i].row->role);
            check_address(&items[i], roster, &probes[i], inventory);
            if (check_identity(items, i, roster, probes, owner)) {
                check_device(&items[i], roster, &probes[i]);
            }
        }
        if (items[i].place == YK_IMPORT_NEW || items[i].place == YK_IMPORT_LOCAL) {
            check_unused(&items[i], roster, inventory);
        }
    }
    compare_rows(roster, items);
}

const struct yk_id *yk_import_find_source(const struct yk_import_item *items, size_t count,
                                          const struct yk_inventory *inventory, int channel)
{
    const struct yk_known_node *node = yk_inventory_find_channel(inventory, channel);

    for (size_t i = 0; i < count && channel != YK_NO_CHANNEL; i++) {
        if (items[i].role == YK_ROLE_PRODUCER && items[i].channel == channel) {
            return &items[i].row->id;
        }
    }
    return node != NULL ? &node->id : NULL;
}
