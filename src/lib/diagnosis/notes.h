/* notes.h - what people should know about a node besides its verdict: that its TV is off, that it
 * is muted or shows its fallback, its TV channel, and its warnings. */
#pragma once

#include "diagnosis/condition.h"

#define YK_NOTES_MAX 8
#define YK_NOTE_MAX 512       /* bytes */
#define YK_NOTE_MEDIA "media" /* the topic of a note that repeats a check of the path */

struct yk_notes {
    size_t count;
    struct yk_note {
        const char *topic;      /* "display", "volume", "fallback", "tuner", "media" or "warning" */
        char text[YK_NOTE_MAX]; /* not escaped */
        enum yk_fault remedy;   /* a warning whose remedy the text may lack, or YK_FAULT_NONE */
        bool is_problem;
    } list[YK_NOTES_MAX];
};

/* Leaves out what yk_playback_warning (trouble.h) reports. */
void yk_notes_of(struct yk_notes *notes, const struct yk_peers *peers, const struct yk_peer *peer,
                 const struct yk_condition *condition);
/* Only the notes about these warnings of the node. */
void yk_warning_notes(struct yk_notes *notes, const struct yk_peer *peer, yk_faults warnings);

/* Why a screen does not show its name when asked, as far as it announces that. */
enum yk_unshown {
    YK_UNSHOWN_UNKNOWN,
    YK_UNSHOWN_OFFLINE,
    YK_UNSHOWN_UNSUPPORTED,
    YK_UNSHOWN_NO_OUTPUT, /* it lacks a player or a TV */
    YK_UNSHOWN_NO_BROWSER
};
/* `peer` may be NULL. */
enum yk_unshown yk_unshown_of(const struct yk_peer *peer);
