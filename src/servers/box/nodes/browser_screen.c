#include "box/nodes/browser_screen.h"

#include "box/nodes/command.h"
#include "box/site.h"

bool yk_box_form_resolve_link(struct yk_box_form *form, struct yk_box_reply *reply)
{
    struct yk_refusal why;

    if (form->stored.view != NULL && form->renew_link.number == 0) {
        return true;
    }
    if (!yk_box_has_gateway()) {
        return yk_box_fail(reply, YK_BOX_FAILED, NULL,
                           "this box lacks the package yoke-gateway; install it, or choose "
                           "another box");
    }
    if (!yk_link_code_make(&form->link_code, &why)) {
        return yk_box_explain(reply, &why, YK_BOX_REMEDY);
    }
    form->link_hash = yk_link_hash_of(&form->link_code);
    return true;
}

void yk_box_link_reveal(const struct yk_box_form *form, json_t *result)
{
    if (form->link_code.text[0] != '\0') {
        json_t *base = yk_box_site_link_base();

        json_object_set_new(result, "link",
                            json_pack("s++", json_string_value(base), "#", form->link_code.text));
        json_decref(base);
    }
}
