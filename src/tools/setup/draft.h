/* draft.h - a node that is to be made or changed: its configuration and what its services need. */
#pragma once

#include "command/options.h"
#include "display/pjlink_auth.h"
#include "drivers/probe.h"
#include "media/browser_link.h"
#include "media/source_kind.h"
#include "setup/service.h"

#define YK_DRAFT_STATE_EXISTS                                                                \
    "state file of an earlier node exists; choose another ID, or if no node uses the file, " \
    "remove it"

struct yk_draft {
    const char *id;
    enum yk_add_kind kind; /* of a new node */
    /* A new desk or computer is drafted as its input node, which yk_desk_complete finishes. For
     * other kinds, both are "none". */
    struct yk_id video_id, input_id;
    char file[YK_PATH_MAX];
    json_t *document;      /* of the file; the caller releases it, also after a failure */
    json_t *node, *driver; /* its members */
    json_t *before;   /* the document before a change, with absolute paths; NULL: the node is new */
    bool is_imported; /* its file is in the folder of appliances */
    struct yk_id system; /* its switcher, or "none" */
    bool is_switcher_input;
    struct yk_service service;
    const struct yk_source_kind *source;               /* NULL: it does not run yoke-encoder */
    char display_password[YK_PJLINK_PASSWORD_MAX + 1]; /* "": none */
    bool needs_group;                 /* it sends a stream, and nobody said where to */
    bool is_usb_source;               /* yk_usb_host_fit completes it */
    struct yk_probe appliance;        /* zeroed for other kinds of nodes */
    char room[YK_NAME_BYTES_MAX + 1]; /* "": none */
    struct yk_link_code link;         /* of a browser screen; "": this command has made none */
};

/* Returns the name of the first given option that describes a single node; NULL: there is none. */
const char *yk_draft_first_option(const struct yk_options *options);

/* Refuses a node whose Debian package is not installed. */
bool yk_draft_need_package(bool is_there, const char *package, struct yk_refusal *why);

/* Makes the draft from the command line, from answers at the terminal, and from the devices
 * themselves. Changes nothing. False and `why` when this host cannot have such a node. */
bool yk_draft_make(struct yk_draft *draft, const struct yk_options *options,
                   struct yk_refusal *why);
/* The same for an existing node, whose `id`, `file`, `document` and `before` the caller has set. */
bool yk_draft_change(struct yk_draft *draft, const struct yk_options *options,
                     struct yk_refusal *why);

/* The file or folder that the node's agent is started with. */
const char *yk_draft_agent_config(const struct yk_draft *draft);

/* Returns a member as it was before the change; NULL: there was none. */
static inline json_t *yk_draft_before(const struct yk_draft *draft, const char *object,
                                      const char *member)
{
    return json_object_get(json_object_get(draft->before, object), member);
}
/* Refuses --encrypt, a desk and a computer in a site without a key. */
bool yk_draft_check_key(const struct yk_draft *draft, const struct yk_options *options,
                        bool has_key, struct yk_refusal *why);
