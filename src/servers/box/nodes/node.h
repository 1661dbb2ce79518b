/* node.h - reads the nodes of this host from their files. */
#pragma once

#include <limits.h>

#include "box/link/arguments.h"
#include "box/link/form.def"
#include "media/encoder_settings.h"
#include "media/encryption.h"
#include "media/multicast.h"

/* Has the node files of a moved disk's streams, which only root may read. */
#define YK_BOX_KEPT_FOLDER YK_BOX_STATE_FOLDER "/kept"

#define YK_BOX_NODE_ENUM(NAME, ...) YK_BOX_NODE_##NAME,
enum yk_box_node_type { YK_BOX_NODE_TYPES(YK_BOX_NODE_ENUM) YK_BOX_NODE_END };

extern const struct yk_box_node_info {
    const char *name, *kind;
    bool is_video, can_try, can_add, can_change;
} yk_box_node_types[YK_BOX_NODE_END];

struct yk_box_node {
    struct yk_id id;
    enum yk_box_node_type type;
    enum yk_box_node_type kept_type; /* what a kept node is restored as */
    bool is_transmitter;             /* tells the two kinds of appliance apart */
    bool is_gadget;                  /* a computer that takes a USB device port */
    json_t *view;            /* as `describe` lists it, without secrets; the caller frees it */
    char source[YK_URL_MAX]; /* "driver.source", which may hold secrets */
    struct yk_encoder_settings input; /* as its file has them; zeroed if it has no encoder */
    struct yk_igmp_media multicast;   /* if its port is set, `source` is an external stream's URL */
    char password_file[PATH_MAX];     /* of its display, or "" */
};

/* `field` is the index of a row of YK_BOX_FIELDS. */
bool yk_box_node_takes(const struct yk_box_node *node, size_t field, enum yk_box_verb verb);
/* Makes a new ID that begins with the box's, so that no other box can make the same. */
bool yk_box_node_make_id(struct yk_id *id, const char *box, struct yk_box_reply *reply);
/* Accepts any text as `id`. Fails `reply` as unknown if there is no such node. */
bool yk_box_node_read(struct yk_box_node *node, const char *id, struct yk_box_reply *reply);
/* Returns a new array of all views. */
json_t *yk_box_node_list(void);

/* Returns "" unless the member is a string. */
const char *yk_box_text_of(const json_t *object, const char *member);
