/* offers.h - whether all rooms offer a source (docs/reference/switching.md#sources-without-a-room). */
#pragma once

#include "control/core/model/devices.h"

/* Each includes the previous one. A desktop counts as a computer. */
enum yk_offered {
    YK_OFFERED_IN_ITS_ROOMS,    /* only in those that list it */
    YK_OFFERED_UNLESS_COMPUTER, /* in all rooms, until it becomes a computer */
    YK_OFFERED_AS_COMPUTER,     /* in all rooms, by a choice that was made for a computer */
};

bool yk_is_computer_or_desktop(struct yk_control *control, const struct yk_device *source);
enum yk_offered yk_offered_of(const struct yk_device *source);
/* Edits a copy of a source's settings. */
void yk_offered_set(json_t *settings, enum yk_offered offered);
/* The choice of all rooms for what the source is now. */
enum yk_offered yk_offered_everywhere(struct yk_control *control, const struct yk_device *source);
/* True when all rooms offer the source. */
bool yk_is_everywhere(struct yk_control *control, const struct yk_device *source);
/* True when an account is limited to rooms, and so gets only the sources that are offered. */
bool yk_has_limited_account(const struct yk_control *control);

/* Completes the choices that 0.10.0 has stored. */
void yk_offers_loaded(struct yk_control *control);
/* To be called when a source has stopped being a desktop: a choice that has lapsed does not return. */
void yk_offer_leave_desktop(struct yk_control *control, struct yk_device *source);
