/* tv.h - whether a box has a TV. Without one, its own node has the null driver and no player. The
 * node stays, because the site knows a box's name, address and health by it. */
#pragma once

#include "box/nodes/form.h"

bool yk_box_has_tv(const char *box);
/* Checks the form of a screen against `no_tv`. Ends the display control of a TV that is removed. */
bool yk_box_form_resolve_tv(struct yk_box_form *form, struct yk_box_reply *reply);

/* In both, the node's file decides what a power cut leaves. A player is enabled whenever the file
 * has one, and exits if the file has none. */
bool yk_box_tv_add(const char *box, struct yk_box_reply *reply);
bool yk_box_tv_remove(const char *box, struct yk_box_reply *reply);
