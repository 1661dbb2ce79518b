/* notes.h - the server's notes that raise alerts, which need cause and remedy apart. */
#pragma once

#include "control/core/model/state.h"

/* For a failure of the server's host, if that is a box. */
#define YK_SERVER_BOX_REMEDY                                                                      \
    "switch the control server's box off and on; if this persists, have its disk checked, or if " \
    "that is full, " YK_FULL_BOX_REMEDY

#define YK_CONTINUE_REMEDY \
    "use Continue a site, as the manual describes under When something breaks"
#define YK_DATABASE_BOX_REMEDY                                                                 \
    "wait a minute, then press Repair in the web UI. If that does not offer Continue a site, " \
    "switch the control server's box off and on, or if its disk is full, " YK_FULL_BOX_REMEDY

struct yk_server_note {
    const char *text;  /* NULL: there is no such note */
    size_t cause_size; /* "; " and the remedy follow, unless the text ends there */
};

/* As yk_control_note. With a `cause_size` of 0, the whole text is the cause. */
void yk_note_set(struct yk_control *control, const char *word, const char *text, size_t cause_size);
/* The same from its parts; an empty `cause` removes the note. */
void yk_note_advise(struct yk_control *control, const char *word, const char *cause,
                    const char *remedy);
/* The note for users. On a box, it may differ from what was logged. */
struct yk_server_note yk_note_get(const struct yk_control *control, const char *word);
