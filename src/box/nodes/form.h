/* form.h - the arguments of `try`, `add` and `change`, checked against the node and the hardware. */
#pragma once

#include "box/link/arguments.h"
#include "box/nodes/node.h"

#define YK_BOX_USB_DEVICES_MAX 16

/* A setting that equals the stored one counts as not given. One that is given and has no value has
 * the text "". */
struct yk_box_form {
    struct yk_box_value node, revision, name, type, kept;
    struct yk_box_value url, user, password, certificate;
    struct yk_box_value size, seconds, device, sound_input, devices, encrypt;
    struct yk_box_value computers, hotkey, picture;
    struct yk_box_value sound_output, power, power_host, power_password, power_input;

    struct yk_box_node stored; /* of a new node, only the type; the caller frees the view */
    char source[YK_URL_MAX];   /* the resulting "driver.source"; "" for new files, or none */
    char fingerprint[YK_TLS_FINGERPRINT_SIZE]; /* the resulting "driver.certificate" */
};

bool yk_box_form_read(struct yk_box_form *form, const struct yk_box_request *request,
                      struct yk_box_reply *reply);
/* The text of a setting after the request. */
#define YK_BOX_FORM_TEXT(form, setting)              \
    ((form)->setting.is_given ? (form)->setting.text \
                              : yk_box_text_of((form)->stored.view, #setting))
