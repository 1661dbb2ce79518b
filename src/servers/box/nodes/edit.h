/* edit.h - the requests `add`, `change` and `remove`. `box` is the box's ID. */
#pragma once

#include "box/nodes/form.h"

bool yk_box_add(const char *box, struct yk_box_form *form, struct yk_box_reply *reply);
bool yk_box_change(const struct yk_box_form *form, struct yk_box_reply *reply);
bool yk_box_remove(const char *box, const struct yk_box_node *node, struct yk_box_reply *reply);
