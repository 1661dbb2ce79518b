/* decoder_guard.h - decides when a hardware decoder gives way to software. A picture that stands
 * still may be the stream's fault, so the decoder is blamed only once software plays that stream.
 * Does no I/O and has no clock. */
#pragma once

#include "core/wire/types.h"
#include "media/playback.h"

/* The parent sets this variable for all later players once it has given the decoder up. */
#define YK_DECODER_HUNG_VARIABLE "YOKE_DECODER_HUNG"
/* From the player when mpv hangs, and from its parent when the whole player does. */
#define YK_PLAYER_HUNG_TEXT "player: not responding; restarting"

enum yk_decoder_guard_mode {
    YK_DECODER_TRUSTED,
    YK_DECODER_ON_TRIAL, /* software has to show whether the stream can be played */
    YK_DECODER_AVOIDED,  /* until the service restarts */
};

/* Zero this, except for `mode`. */
struct yk_decoder_guard {
    enum yk_decoder_guard_mode mode;
    bool has_worked;        /* the hardware has played a stream */
    yk_time stalled_at;     /* its last stall; 0: none */
    bool is_trial_doubtful; /* the stream may have changed since that stall */
    bool forces_software;   /* for the current stream */
    yk_time loaded_at;      /* the current stream */
    bool has_stalled;       /* the current stream */
};

/* Call this for each order of the agent. */
void yk_decoder_guard_switch(struct yk_decoder_guard *guard);
/* Call this for each stream. Returns true if it has to be decoded in software. */
bool yk_decoder_guard_load(struct yk_decoder_guard *guard, yk_time now);
/* The state to report while the current stream is decoded in software. `usual` is the host's. */
enum yk_playback_state yk_decoder_guard_cause(const struct yk_decoder_guard *guard,
                                              enum yk_playback_state usual);
/* The picture of the current stream moves. May be called repeatedly. */
void yk_decoder_guard_see_motion(struct yk_decoder_guard *guard, bool is_in_hardware,
                                 yk_time first_frame_at);
/* Frames arrive, but the picture stands still, so the stream will be restarted. May be called
 * repeatedly. `may_be_in_hardware`: the method is unknown before the first frame. */
void yk_decoder_guard_see_stall(struct yk_decoder_guard *guard, bool may_be_in_hardware,
                                yk_time now);
/* For the parent: mpv has hung with a hardware decoder, which a display or a busy host can cause
 * too. True if the decoder is given up. `earlier` has the last two times, newest first; 0: none. */
bool yk_decoder_guard_see_hang(yk_time earlier[2], yk_time now);
