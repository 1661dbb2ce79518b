/* node.h - reads the nodes of this host from their files. */
#pragma once

#include "box/link/request.h"
#include "media/fingerprint.h"
#include "media/url.h"

enum yk_box_node_type {
    YK_BOX_NODE_STREAM,
    YK_BOX_NODE_FILES,
    YK_BOX_NODE_CAPTURE,
    YK_BOX_NODE_TEST,
    YK_BOX_NODE_USB,
    YK_BOX_NODE_USB_PORT,
    YK_BOX_NODE_DESK, /* this and the next: the input node */
    YK_BOX_NODE_COMPUTER,
    YK_BOX_NODE_SCREEN,    /* from here on, `add` does not take the type */
    YK_BOX_NODE_MANUAL,    /* a video source whose input only a shell can set */
    YK_BOX_NODE_APPLIANCE, /* from here on, a node has no settings */
    YK_BOX_NODE_OTHER,
    YK_BOX_NODE_KEPT /* a media folder without a node */
};

extern const char *const yk_box_node_types[];

struct yk_box_node {
    struct yk_id id;
    enum yk_box_node_type type;
    json_t *view;            /* as `describe` lists it, without secrets; the caller frees it */
    char source[YK_URL_MAX]; /* "driver.source", which may hold secrets */
    char fingerprint[YK_TLS_FINGERPRINT_SIZE]; /* "driver.certificate" */
};

/* Makes a new ID that begins with the box's, so that no other box can make the same. */
bool yk_box_node_make_id(struct yk_id *id, const char *box, struct yk_box_reply *reply);
/* Accepts any text as `id`. Fails `reply` as unknown if there is no such node. */
bool yk_box_node_read(struct yk_box_node *node, const char *id, struct yk_box_reply *reply);
/* Returns a new array of all views. */
json_t *yk_box_node_list(void);

/* Returns "" unless the member is a string. */
const char *yk_box_text_of(const json_t *object, const char *member);
