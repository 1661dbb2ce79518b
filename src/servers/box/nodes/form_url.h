/* form_url.h - the part of a form that describes a source with a URL: a stream or a web page. */
#pragma once

#include "box/nodes/form.h"

/* Refuses a field. The caller has a `reply`. */
#define INVALID(field, ...) yk_box_fail(reply, YK_BOX_INVALID, field, field ": " __VA_ARGS__)

/* Both set the form's resulting members from its fields and the stored node. */
bool yk_box_form_resolve_stream(struct yk_box_form *form, struct yk_box_reply *reply);
bool yk_box_form_resolve_page(struct yk_box_form *form, const json_t *arguments,
                              struct yk_box_reply *reply);
