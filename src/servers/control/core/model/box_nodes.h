/* box_nodes.h - which box runs which node.
 *
 * An ID that begins with a box's ID belongs to that box alone. A box gets any other ID by listing
 * it, if that node is heard from the box's address and no other box has it.
 *
 *   box_nodes  ID: box, type (as the box lists it), deleted (by whom, until its device is removed),
 *              export (to make it again), computers (that a desk's box has yet to be told),
 *              lacks_playlist (its box has lost the one in the export),
 *              lacks (a secret field that a replacement could not restore) */
#pragma once

#include "control/core/model/boxes.h"
#include "control/core/model/rights.h"

#define YK_BOX_NODES "box_nodes"

/* The ID of the adopted box that runs a node, valid until the records change; NULL: none. */
const char *yk_box_of(const struct yk_control *control, const char *node);
/* A device of the box other than `except`, a live one if possible; NULL: there is none. */
const struct yk_device *yk_box_device(const struct yk_control *control, const char *box,
                                      const struct yk_device *except);
/* Where the box was last heard. */
const char *yk_box_address(const struct yk_control *control, const char *box);
const char *yk_box_name(const struct yk_control *control, const char *box);
/* Gives the job a number, and the address and secrets of `request.box`. */
void yk_box_job_aim(struct yk_control *control, struct yk_box_job *job);
/* A screen may share its name with a source, or with a screen of another room. But `yoke add` on a
 * box refuses the name of any live node. So this returns `id` then, and the name is set later. */
const char *yk_box_first_name(struct yk_control *control, const char *name, const char *id);
/* Returns a new list of the adopted boxes. */
json_t *yk_boxes_adopted(const struct yk_control *control);
/* True if the screen of a box is online although the box is not adopted, or being adopted. */
bool yk_box_has_returned(const struct yk_control *control, const char *box);
/* Returns a new list of their IDs. */
json_t *yk_boxes_returned(const struct yk_control *control);

/* Records the `nodes` of a reply from `address`. */
void yk_box_nodes_learn(struct yk_control *control, const char *box, const char *address,
                        const json_t *nodes);
/* Saves the `nodes` of a reply as their exports. Unless it is the reply to `export`, which says more,
 * only those that have changed are saved. Returns true if any was. */
bool yk_box_nodes_keep_exports(struct yk_control *control, const char *box, const json_t *nodes,
                               bool is_export);
/* True for a file that its box has found without a playlist, and so knows nothing about. */
bool yk_box_file_is_recovered(const json_t *file);
/* Notes that the box has removed a node on request. */
void yk_box_node_set_deleted(struct yk_control *control, const char *box, const char *node,
                             json_t *who);
bool yk_box_node_is_deleted(const struct yk_control *control, const char *node);

/* True if a node of this type is a video source of the box itself, or is added with one. */
bool yk_box_type_is_video(const char *type);
/* True when a box runs the node, and lists it with this type. */
bool yk_box_node_is(const struct yk_control *control, const char *node, const char *type);
/* True for the own node of a box whose export says that it has no TV. */
bool yk_box_lacks_tv(const struct yk_control *control, const char *node);
/* True for a device that patterns, rooms, presets and walls leave out: a box without a TV, or a
 * node that was removed from its host. */
bool yk_is_left_out(const struct yk_control *control, const char *node);

/* True for a source that plays uploaded files. */
bool yk_has_content(const struct yk_control *control, const char *source);
/* True if it does, and the account may manage them. */
bool yk_manages_content(const struct yk_rights *rights, const char *source);
