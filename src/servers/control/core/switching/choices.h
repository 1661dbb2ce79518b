/* choices.h - what counts as a person's choice, and so spares a screen from a late run.
 *
 * A scheduled run does not count. Neither does a presentation that is over, nor a request of
 * YK_AUTOMATIC_PANEL, such as a replacement's copy: they leave the earlier choice in force. */
#pragma once

#include "control/core/switching/switch.h"

/* For a position that a request of this panel has just made. */
void yk_choice_note(struct yk_position *position, json_int_t panel);
/* The request of the last switch by a person or a scheduled run. */
json_int_t yk_choice_last_switch(const struct yk_position *position);
/* The origin of a setting that YK_AUTOMATIC_PANEL sends again. */
struct yk_setting_origin yk_choice_carry(struct yk_setting_origin last);

/* A replacement takes over the old screen's choices. The first returns a new object. */
json_t *yk_choices_write(const struct yk_control *control, const struct yk_device *screen);
void yk_choices_read(struct yk_device *screen, const json_t *written);

/* A run's time. */
struct yk_choice_time {
    json_int_t request; /* the highest that is certainly older */
    json_int_t due_ms;
    json_int_t run_stamp;  /* of its settings */
    json_int_t last_stamp; /* a higher one is not trusted */
};
/* What a person has chosen for the screen since then, as bits of a switch's `spared`. */
json_int_t yk_choices_since(const struct yk_control *control, const struct yk_device *screen,
                            struct yk_choice_time time);
