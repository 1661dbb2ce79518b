/* playback.h - whether a screen has sound and hardware decoding, and if not, cause and remedy.
 * Neither is needed for a picture, so these are warnings and never change a node's state. */
#pragma once

#include "core/wire/fault.h"

#define YK_PLAYBACK_NAME_MAX 10  /* bytes of a state's name, terminated */
#define YK_PLAYBACK_TEXT_MAX 256 /* bytes of a problem's description, terminated */

enum yk_playback_feature { YK_PLAYBACK_SOUND, YK_PLAYBACK_DECODING, YK_PLAYBACK_FEATURE_END };

enum yk_playback_state {
    YK_PLAYBACK_UNKNOWN, /* nothing has played yet, or the player does not report it */
    YK_PLAYBACK_ON,
    YK_PLAYBACK_OFF, /* disabled by an option, or not needed, or impossible on this host */
    YK_PLAYBACK_NO_DEVICE,
    YK_PLAYBACK_DENIED,
    YK_PLAYBACK_BUSY,
    YK_PLAYBACK_FAILED,
    YK_PLAYBACK_BAD_TRACK, /* the stream has audio that cannot be played */
    YK_PLAYBACK_HUNG,      /* the hardware decoder stopped, and is no longer used */
    YK_PLAYBACK_STATE_END
};

/* A state's name in the player's facts and in the status, like "no-device"; "" when unknown. */
const char *yk_playback_name(enum yk_playback_state state);
enum yk_playback_state yk_playback_parse(const char *name);

/* YK_FAULT_NONE when the state is not a problem. */
enum yk_fault yk_playback_fault(enum yk_playback_feature feature, enum yk_playback_state state);
/* The state whose fault is in the set, else YK_PLAYBACK_UNKNOWN. */
enum yk_playback_state yk_playback_find(enum yk_playback_feature feature, yk_faults faults);
/* Writes "DETAIL; REMEDY". Returns false, and writes "", when the state is not a problem. */
bool yk_playback_describe(char out[YK_PLAYBACK_TEXT_MAX], enum yk_playback_feature feature,
                          enum yk_playback_state state);
