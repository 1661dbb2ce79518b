/* form.h - the arguments of `try`, `add` and `change`, checked against the node and the hardware. */
#pragma once

#include "box/nodes/node.h"
#include "media/browser_link.h"
#include "media/encoder_settings.h"

#define YK_BOX_FORM_VALUE(name, ...) struct yk_box_value name;

/* A setting that equals the stored one counts as not given. One that is given and has no value has
 * the text ""; a number has no text. */
struct yk_box_form {
    YK_BOX_FIELDS(YK_BOX_FORM_VALUE)
    struct yk_box_node stored; /* of a new node, only the type; the caller frees the view */
    struct yk_id id;           /* of a new node; "none": a random one */
    char source[YK_URL_MAX];   /* the resulting "driver.source"; "" for new files, or none */
    char fingerprint[YK_TLS_FINGERPRINT_SIZE]; /* the resulting "driver.certificate" */
    bool drops_former;                         /* removes "driver.former_certificate" */
    enum yk_encryption encryption;             /* the resulting "driver.encrypt" */
    bool declines_low_delay;                   /* which a computer gets with its first sound */
    struct yk_tv_channel channel;              /* the resulting "driver.first_channel" */
    struct yk_igmp_media multicast;            /* as in `stored`; without the language */
    struct yk_encoder_settings page;           /* all resulting settings of a web page */
    struct yk_link_code link_code;             /* a browser screen's new one, or "" */
    struct yk_link_hash link_hash;             /* to be saved, or "" */
};

bool yk_box_form_read(struct yk_box_form *form, const struct yk_box_request *request,
                      struct yk_box_reply *reply);
/* The text of a setting after the request. */
#define YK_BOX_FORM_TEXT(form, setting)              \
    ((form)->setting.is_given ? (form)->setting.text \
                              : yk_box_text_of((form)->stored.view, #setting))
