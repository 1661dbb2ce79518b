/* setting_state.h - what control knows of a node's settings. The node holds them
 * (docs/spec/extensions.md#settings); setting_sender.h changes them. */
#pragma once

#include "control/core/model/setting_values.h"
#include "control/core/model/state.h"

/* Who set a key last. */
struct yk_setting_origin {
    json_int_t request; /* for a change past control: a number from when it was heard */
    json_int_t panel;   /* 0: it did not come through control */
    json_int_t others;  /* the last request before it of another panel; not stored, so 0: unknown */
};

struct yk_setting_state {
    struct yk_settings confirmed; /* as the node has announced them */
    struct yk_settings newest;    /* for each key the highest that was announced, heard or sent */
    yk_setting_set asked;         /* keys whose newest value is ours, and not confirmed yet */
    yk_time power_until;          /* when we give up an asked power; the other keys do not expire */
    struct yk_setting_origin origins[YK_SETTING_END];

    /* Not saved. */
    struct yk_switch_line *lines[YK_SETTING_END];   /* that wait for an asked key; may be NULL */
    struct yk_switch_line *watched[YK_SETTING_END]; /* see setting_watch.h; may be NULL */
    yk_time watched_until;
    yk_setting_set lost;           /* confirmed earlier, missing now, and not asked for again yet */
    struct yk_id sender;           /* of the last change past control, if heard */
    yk_time send_at, pause;        /* of the next copy; `send_at` 0: none is scheduled */
    yk_time send_until;            /* copies go on until then, or while a line is open */
    yk_time retry_at, retry_pause; /* of the single copies that answer later announcements */
    yk_time heard_at, saved_at;    /* its last announcement, and the last that confirmed a key */
    yk_time message_due;           /* when the views change because a message ends; 0: never */
};

/* The keys that a line can set for a screen, or for a source. */
static inline yk_setting_set yk_line_settings_of(enum yk_role role)
{
    return role == YK_ROLE_CONSUMER ? YK_LINE_SETTINGS ^ YK_SOURCE_SETTINGS : YK_SOURCE_SETTINGS;
}

/* The values that the node will have when all that we asked has arrived. */
struct yk_settings yk_settings_goal(const struct yk_setting_state *state);

/* The form for the store; NULL when there is nothing to keep. */
json_t *yk_setting_state_write(const struct yk_control *control,
                               const struct yk_setting_state *state);
/* Adds what was stored to what has been heard since. */
void yk_setting_state_read(const struct yk_control *control, struct yk_setting_state *state,
                           const json_t *written);
