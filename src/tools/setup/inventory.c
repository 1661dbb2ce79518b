#include "setup/inventory.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/file.h>

#include "base/file.h"
#include "base/name.h"
#include "base/owner.h"
#include "command/print.h"
#include "config/config_defaults.h"
#include "config/config_site.h"
#include "config/folder.h"
#include "config/site_file.h"
#include "config/store.h"
#include "diagnosis/successor.h"
#include "diagnosis/verdict.h"
#include "drivers/identity_file.h"
#include "media/jap.h"
#include "setup/address.h"
#include "setup/memory.h"
#include "setup/node_file.h"

bool yk_inventory_lock(struct yk_refusal *why)
{
    int fd = open(YK_SITE_FOLDER, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

    if (fd >= 0 && flock(fd, LOCK_EX | LOCK_NB) == 0) {
        return true;
    }
    if (fd >= 0 && errno == EWOULDBLOCK) {
        yk_print_error("waiting for another yoke command that is changing " YK_SITE_FOLDER);
    }
    return (fd >= 0 && flock(fd, LOCK_EX) == 0) ||
           yk_refuse(why, YK_EXIT_CANNOT_MAKE,
                     YK_SITE_FOLDER ": cannot be locked: %s; put it on a local file system",
                     strerror(errno));
}

/* ---- loading */

static int channel_of(const json_t *media)
{
    const json_t *channel = json_object_get(media, "channel");
    json_int_t value = json_integer_value(channel);

    return json_is_integer(channel) && value >= 0 && value <= UINT16_MAX ? (int)value
                                                                         : YK_NO_CHANNEL;
}

static struct yk_known_node *add_node(struct yk_inventory *inventory)
{
    inventory->nodes = yk_array_grow(inventory->nodes, inventory->count, sizeof *inventory->nodes);
    return &inventory->nodes[inventory->count++];
}

static void read_document(struct yk_known_node *node, const json_t *root)
{
    const json_t *member = json_object_get(root, "node"), *driver = json_object_get(root, "driver");
    json_int_t port = json_integer_value(json_object_get(driver, "port"));
    struct yk_display_settings display;
    struct yk_id id;

    if (yk_display_settings_parse(&display, json_object_get(root, "display"),
                                  &(struct yk_refusal){0})) {
        node->display = display.signage;
    }
    if (yk_id_parse(&id, yk_slice_of(yk_node_text(member, "id")))) {
        node->id = id;
    }
    snprintf(node->name, sizeof node->name, "%s", yk_node_text(member, "name"));
    node->role = (enum yk_role)yk_role_from_string(yk_slice_of(yk_node_text(member, "role")));
    node->channel = channel_of(json_object_get(root, "media"));
    node->state_file = yk_checked(strdup(yk_node_text(root, "state_file")));
    yk_fingerprint_parse(node->link.hex, yk_node_text(driver, "link_sha256"));
    if (strcmp(yk_node_text(driver, "type"), "command") == 0) {
        bool is_input = node->role == YK_ROLE_PRODUCER;
        const json_t *object = is_input ? json_object_get(root, "media") : driver;

        yk_id_parse(&node->system, yk_slice_of(yk_node_text(object, "system")));
        snprintf(node->port, sizeof node->port, "%s",
                 yk_node_text(object, is_input ? "input" : "output"));
    }
    if (strcmp(yk_node_text(driver, "type"), "jap") != 0) {
        return;
    }
    node->is_flexible = yk_jap_mode_of(yk_node_text(driver, "mode")) == YK_JAP_FLEXIBLE;
    if (yk_address_parse(&node->address, yk_node_text(driver, "host")) != NULL) {
        node->role = YK_ROLE_NONE;
    } else if (port > 0 && port <= UINT16_MAX) {
        node->address.port = (uint16_t)port;
    }
}

static void load_record(struct yk_known_node *node)
{
    char ignored[YK_CAUSE_MAX]; /* its agent reports that */

    yk_owner_begin();
    yk_identity_load(node->state_file, &node->record, ignored);
    yk_owner_end();
}

static void add_file(struct yk_inventory *inventory, const char *file, bool is_in_folder)
{
    struct yk_legacy_paths *legacy = yk_array_new(1, sizeof *legacy);
    struct yk_known_node *node = add_node(inventory);
    struct yk_refusal ignored; /* an invalid file still reserves its ID */
    json_t *root = yk_config_read_node(file, legacy, &ignored);

    yk_config_id_of(file, &node->id);
    node->file = yk_checked(strdup(file));
    node->is_in_folder = is_in_folder;
    node->state_not_found = legacy->state_not_found;
    yk_config_add_own(root, file);
    read_document(node, root);
    if (node->address.port != 0) {
        load_record(node);
    }
    json_decref(root);
    free(legacy);
}

static bool add_folder(struct yk_inventory *inventory, const char *folder, struct yk_refusal *why)
{
    bool is_in_folder = strcmp(folder, YK_APPLIANCE_FOLDER) == 0;
    struct yk_folder_list list;
    struct yk_id id;

    if (!yk_file_is_there(folder)) {
        return true;
    }
    if (!yk_folder_list(&list, folder, why)) {
        return false;
    }
    for (size_t i = 0; i < list.count; i++) {
        if (yk_config_id_of(list.paths[i], &id) && !yk_site_file_reserves(id.text) &&
            !yk_site_file_is_relay(list.paths[i])) {
            add_file(inventory, list.paths[i], is_in_folder);
        }
    }
    yk_folder_list_free(&list);
    return true;
}

void yk_known_node_from_peer(struct yk_known_node *node, const struct yk_peer *peer)
{
    struct yk_peer_text text = yk_peer_text(peer);
    bool is_near = yk_peer_place(peer).network == YK_OWN_NETWORK;
    json_t *media = json_loadb((const char *)text.media.data, text.media.size, 0, NULL);

    *node = (struct yk_known_node){.id = peer->entry.id,
                                   .role = peer->role,
                                   .channel = is_near ? channel_of(media) : YK_NO_CHANNEL,
                                   .is_offline = peer->presence != YK_PRESENCE_LIVE};
    yk_plain(node->name, sizeof node->name, text.name);
    yk_host_text(node->host, peer);
    node->system = peer->traits.system;
    snprintf(node->port, sizeof node->port, "%s", yk_node_text(media, "input"));
    node->is_flexible = yk_faults_has(peer->faults, YK_FAULT_CHANNEL_UNCONFIRMED);
    if (is_near) {
        yk_address_parse(&node->address, peer->traits.device);
        node->record.device = (struct yk_identity){peer->role, peer->traits.mac};
    }
    json_decref(media);
}

bool yk_inventory_load(struct yk_inventory *inventory, const struct yk_peers *peers,
                       struct yk_refusal *why)
{
    const struct yk_peer *peer = NULL;

    *inventory = (struct yk_inventory){0};
    if (!add_folder(inventory, YK_APPLIANCE_FOLDER, why) ||
        !add_folder(inventory, YK_SITE_FOLDER, why)) {
        return false;
    }
    while (peers != NULL && (peer = yk_peers_next(peers, peer)) != NULL) {
        struct yk_known_node *node = yk_inventory_find_id(inventory, peer->entry.id.text);

        if (node != NULL && yk_setting_in(peer->settings.has_value, YK_SETTING_NAME)) {
            yk_plain(node->new_name, sizeof node->new_name, yk_peer_text(peer).name);
        }
        if (node == NULL && peer->presence != YK_PRESENCE_GONE) {
            yk_known_node_from_peer(add_node(inventory), peer);
        } else if (node != NULL && peer->presence == YK_PRESENCE_LIVE && yk_is_offline(peer)) {
            const struct yk_peer *successor = yk_successor_of(peers, peer);

            node->is_unplugged = true;
            node->successor = successor != NULL ? successor->entry.id : (struct yk_id){0};
        }
    }
    return true;
}

void yk_inventory_free(struct yk_inventory *inventory)
{
    for (size_t i = 0; i < inventory->count; i++) {
        free(inventory->nodes[i].file);
        free(inventory->nodes[i].state_file);
    }
    free(inventory->nodes);
    *inventory = (struct yk_inventory){0};
}

bool yk_known_node_has_device(const struct yk_known_node *node, const struct yk_probe *probe)
{
    return node != NULL && yk_mac_matches(node->record.device.mac, probe->parsed_mac);
}

bool yk_known_node_displaces(const struct yk_known_node *node, const struct yk_probe *probe,
                             const struct yk_known_node *holder)
{
    return yk_known_node_has_device(node, probe) && yk_mac_is_set(holder->record.device.mac) &&
           !yk_known_node_has_device(holder, probe);
}

bool yk_known_node_load_state(const struct yk_known_node *node, struct yk_durable *state,
                              struct yk_refusal *why)
{
    bool is_loaded;

    yk_owner_begin();
    is_loaded = yk_statefile_load(node->state_file, node->file, state, why);
    yk_owner_end();
    return is_loaded;
}

/* ---- searching */

static struct yk_known_node *find(const struct yk_inventory *inventory, const void *key,
                                  bool (*matches)(const struct yk_known_node *, const void *))
{
    struct yk_known_node *found = NULL;

    for (size_t i = 0; i < inventory->count && (found == NULL || found->is_offline); i++) {
        if (matches(&inventory->nodes[i], key)) {
            found = &inventory->nodes[i];
        }
    }
    return found;
}

static bool has_id(const struct yk_known_node *node, const void *id)
{
    return strcmp(node->id.text, id) == 0;
}

static bool has_address(const struct yk_known_node *node, const void *address)
{
    return !node->is_excluded && yk_address_equal(&node->address, address);
}

static bool has_mac(const struct yk_known_node *node, const void *mac)
{
    return !node->is_excluded &&
           yk_mac_matches(node->record.device.mac, *(const struct yk_mac *)mac);
}

static bool has_channel(const struct yk_known_node *node, const void *channel)
{
    return !node->is_excluded && node->role == YK_ROLE_PRODUCER && node->channel != YK_NO_CHANNEL &&
           node->channel == *(const int *)channel;
}

static bool has_name(const struct yk_known_node *node, const void *name)
{
    return !node->is_excluded && (yk_name_equal(node->id.text, name) ||
                                  (node->name[0] != '\0' && yk_name_equal(node->name, name)));
}

struct yk_known_node *yk_inventory_find_id(const struct yk_inventory *inventory, const char *id)
{
    return find(inventory, id, has_id);
}

struct yk_known_node *yk_inventory_find_address(const struct yk_inventory *inventory,
                                                const struct yk_endpoint *address)
{
    return find(inventory, address, has_address);
}

struct yk_known_node *yk_inventory_find_mac(const struct yk_inventory *inventory, struct yk_mac mac)
{
    return find(inventory, &mac, has_mac);
}

struct yk_known_node *yk_inventory_find_channel(const struct yk_inventory *inventory, int channel)
{
    return find(inventory, &channel, has_channel);
}

struct yk_known_node *yk_inventory_find_name(const struct yk_inventory *inventory, const char *name)
{
    return find(inventory, name, has_name);
}

bool yk_inventory_is_successor_at(const struct yk_inventory *inventory,
                                  const struct yk_known_node *node,
                                  const struct yk_endpoint *address)
{
    const struct yk_known_node *successor =
        node->successor.size > 0 ? yk_inventory_find_id(inventory, node->successor.text) : NULL;

    return successor != NULL && yk_address_equal(&successor->address, address);
}

/* ---- messages */

const char *yk_known_node_label(char out[YK_KNOWN_LABEL_MAX], const struct yk_known_node *node)
{
    snprintf(out, YK_KNOWN_LABEL_MAX, "%s", node->id.text);
    if (node->name[0] != '\0' && strcmp(node->name, node->id.text) != 0) {
        yk_append(out, YK_KNOWN_LABEL_MAX, " ", "\"%s\"", node->name);
    }
    if (node->file == NULL) {
        yk_append(out, YK_KNOWN_LABEL_MAX, " ", "on %s", node->host);
    }
    return out;
}

void yk_known_node_warn_offline(const struct yk_known_node *holder)
{
    yk_print_error("warning: %s also belongs to %s, which is offline; remove that node if its host "
                   "returns, or both will control the device",
                   YK_ADDRESS_TEXT(&holder->address), YK_KNOWN_LABEL(holder));
}
