/* offers.h - whether all rooms offer a source (docs/reference/switching.md#sources-without-a-room).
 *
 * Three members of its settings decide: `everywhere` is an admin's choice of all rooms,
 * `for_computer` says whether the source was a computer or a desktop at that choice, and
 * `was_in_room` overrides both. */
#pragma once

#include "control/core/model/devices.h"

bool yk_is_computer_or_desktop(struct yk_control *control, const struct yk_device *source);
/* True when all rooms offer the source. */
bool yk_is_everywhere(struct yk_control *control, const struct yk_device *source);

/* These edit a copy of a source's settings. */
/* Chooses all rooms for what the source is now. */
void yk_offer_everywhere(struct yk_control *control, const struct yk_device *source,
                         json_t *settings);
/* Limits the source to the rooms that list it. */
void yk_offer_withdraw(json_t *settings);

/* Adds `for_computer` to the choices that 0.10.0 has stored. */
void yk_offers_loaded(struct yk_control *control);
/* To be called after an announcement: a choice that has lapsed for a desktop does not return when
 * the source stops being one. */
void yk_offer_review(struct yk_control *control, struct yk_device *source);
