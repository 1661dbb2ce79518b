/* heirs.h - when a box replaces another, each node of the old box gets an heir on the new one.
 *
 *   heirs  FORMER ID: the members of a struct yk_heir
 *
 * The step to `restored` is saved together with the hand-over of the device. A power cut may lose
 * the other steps, which is harmless because the request `recreate` can be repeated. */
#pragma once

#include "control/core/model/box_nodes.h"

#define YK_HEIRS "heirs"

enum yk_heir_state {
    YK_HEIR_QUEUED,   /* the new box is to add it */
    YK_HEIR_ADDED,    /* it takes the former device's place once it is heard */
    YK_HEIR_RESTORED, /* it has done so */
    YK_HEIR_FAILED,   /* until an admin tries again */
    YK_HEIR_WAITING   /* like a queued one, but the box needs an update first */
};

/* The pointers are borrowed from the record. The heir of a screen's settings has the box's ID. */
struct yk_heir {
    const char *former, *box, *id, *type;
    enum yk_heir_state state;
    const char *cause; /* why it has failed, or is still queued; may be NULL */
    const char *needs; /* a field that the owner has yet to supply, or NULL */
    json_t *export;    /* only of a screen, whose record in box_nodes is gone */
    json_t *who;
};

/* True if the box has yet to be asked for it. */
static inline bool yk_heir_is_pending(const struct yk_heir *heir)
{
    return heir->state == YK_HEIR_QUEUED || heir->state == YK_HEIR_WAITING;
}

/* False if there is none, or its box or device was removed. */
bool yk_heir_read(struct yk_heir *heir, const struct yk_control *control, const char *former);
/* Iterates over those of a box, or of all if `box` is NULL. Start with a zeroed `heir`. */
bool yk_heir_next(struct yk_heir *heir, const struct yk_control *control, const char *box);
/* Returns a new record. */
json_t *yk_heir_write(const struct yk_heir *heir);
/* Saves a new state. Of the pointers, only `former` stays valid. */
void yk_heir_set(struct yk_control *control, struct yk_heir *heir, enum yk_heir_state state,
                 const char *cause);

/* Takes note of a request that has succeeded. */
void yk_heirs_note(struct yk_control *control, const struct yk_box_request *request,
                   const json_t *result);
/* Returns a new list for the API: each box that has heirs, and how many are in which state. */
json_t *yk_heirs_summary(const struct yk_control *control);
