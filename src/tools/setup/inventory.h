/* inventory.h - the nodes that exist already: those with a file on this host, running or not, and
 * those that other hosts announce. */
#pragma once

#include "core/site/peers.h"
#include "diagnosis/location.h"
#include "display/settings.h"
#include "drivers/command/settings.h"
#include "drivers/identity.h"
#include "drivers/probe.h"
#include "media/browser_link.h"

struct yk_known_node {
    struct yk_id id;
    char name[YK_NAME_BYTES_MAX + 1];     /* "": none */
    char new_name[YK_NAME_BYTES_MAX + 1]; /* announced instead of its file's `name`, or "" */
    enum yk_role role;                    /* YK_ROLE_NONE: its file is invalid */
    struct yk_endpoint address;           /* of its appliance; zeroed: it has none */
    struct yk_identity_record record;     /* of its appliance; zeroed: not known */
    int channel;                          /* of a transmitter, or YK_NO_CHANNEL */
    struct yk_signage_settings display;   /* zeroed: it has none, or runs on another host */
    struct yk_link_hash link;             /* of a browser screen on this host, or "" */
    struct yk_id system;                  /* its switcher, or "none" */
    char port[YK_SWITCHER_NAME_MAX + 1];  /* of that; "" for an output on another host */
    char *file, *state_file;              /* NULL: it runs on another host */
    char host[YK_LOCATION_MAX];           /* of that other host */
    bool is_in_folder;
    bool is_flexible;       /* the channel that its appliance reports may be an old number */
    bool state_not_found;   /* its relative path may start in the agent's working directory */
    bool is_offline;        /* that other host has stopped announcing it */
    bool is_unplugged;      /* its agent runs on this host, but its appliance does not respond */
    struct yk_id successor; /* then the node that seems to have replaced it, if any */
    bool is_retired;        /* set by the caller: the control server has replaced or removed it */
    bool is_excluded;       /* set by the caller: the searches below skip it, except by ID */
};

struct yk_inventory {
    size_t count;
    struct yk_known_node *nodes;
};

/* Waits until no other command changes this host's appliances, and keeps them locked until the
 * process ends. */
bool yk_inventory_lock(struct yk_refusal *why);

/* Reads the node files of this host, then adds the other `peers`, which may be NULL. False and
 * `why` if a folder cannot be read. The caller frees the inventory in either case. */
bool yk_inventory_load(struct yk_inventory *inventory, const struct yk_peers *peers,
                       struct yk_refusal *why);
void yk_inventory_free(struct yk_inventory *inventory);

/* Each returns NULL if no node matches, and prefers nodes that are not offline. */
struct yk_known_node *yk_inventory_find_id(const struct yk_inventory *inventory, const char *id);
struct yk_known_node *yk_inventory_find_address(const struct yk_inventory *inventory,
                                                const struct yk_endpoint *address);
struct yk_known_node *yk_inventory_find_mac(const struct yk_inventory *inventory,
                                            struct yk_mac mac);
struct yk_known_node *yk_inventory_find_channel(const struct yk_inventory *inventory, int channel);
/* Matches IDs and names that look alike. */
struct yk_known_node *yk_inventory_find_name(const struct yk_inventory *inventory,
                                             const char *name);

/* Reads what a node announces into `node`. One in another network gets no address and no channel:
 * here, they may belong to other devices. */
void yk_known_node_from_peer(struct yk_known_node *node, const struct yk_peer *peer);

/* True when the probe has found the node's own device. */
bool yk_known_node_has_device(const struct yk_known_node *node, const struct yk_probe *probe);
/* True when the device of `node` has moved to the address of `holder`, which has another. The two
 * can share that address until the other device is found. */
bool yk_known_node_displaces(const struct yk_known_node *node, const struct yk_probe *probe,
                             const struct yk_known_node *holder);

/* Reads the state file of a node on this host. If it is missing or corrupt, `why` has the command that
 * recovers this node. */
bool yk_known_node_load_state(const struct yk_known_node *node, struct yk_durable *state,
                              struct yk_refusal *why);

#define YK_KNOWN_LABEL_MAX (YK_ID_MAX + YK_NAME_BYTES_MAX + YK_LOCATION_MAX + 16)
/* Writes a text like bar-1 "Bar 1" on 10.0.9.12, and returns `out`. */
const char *yk_known_node_label(char out[YK_KNOWN_LABEL_MAX], const struct yk_known_node *node);
#define YK_KNOWN_LABEL(node) yk_known_node_label((char[YK_KNOWN_LABEL_MAX]){0}, node)
/* True when `address` belongs to the successor of `node`. */
bool yk_inventory_is_successor_at(const struct yk_inventory *inventory,
                                  const struct yk_known_node *node,
                                  const struct yk_endpoint *address);
/* Warns that the offline `holder` of an address would compete with its new node. */
void yk_known_node_warn_offline(const struct yk_known_node *holder);
