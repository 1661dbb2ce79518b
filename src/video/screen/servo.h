/* servo.h - keeps the player on the stream clock. It compares the player's positions with the
 * clock, and sets speed and pause. Does no I/O and has no clock. */
#pragma once

#include "core/wire/types.h"

/* What the player has to do. */
struct yk_pace {
    double speed;
    bool is_paused;
    bool is_muted; /* the audio plays too fast to be listened to */
};

/* A position that the player has reported. Lengths are in seconds. */
struct yk_servo_sample {
    bool is_audio;
    bool is_immediate; /* the stream has no hold: each frame is due when it arrives */
    double lag;        /* behind the clock; a delayed report makes it larger */
    double backlog;    /* that the player could play without more data */
    double frame_interval;
};

enum yk_servo_phase {
    YK_SERVO_WAITING,   /* paused, because the player is early */
    YK_SERVO_SKIPPING,  /* playing fast, because its audio is late */
    YK_SERVO_CHECKING,  /* at normal speed after one of those */
    YK_SERVO_FOLLOWING, /* with small changes of speed */
};

/* Zero this for each order, except for the first member. */
struct yk_servo {
    bool
        is_tile; /* the screen has to stay in step with the rest of its wall, so it gets no slack */
    struct yk_pace pace;
    enum yk_servo_phase phase;
    yk_time until;    /* the end of waiting or skipping; YK_TIME_NEVER: not known yet */
    yk_time since;    /* the start of the current measurement */
    double least_lag; /* in it, as of `since` */
    yk_time audio_at; /* the last audio sample */
    unsigned jumps;   /* consecutive waits and skips that gained little */
    double jump_lag;  /* before the last one */
    yk_time may_jump_at;
    double clock_offset; /* at the last step of the stream clock */

    double slack; /* added to the hold, because the sound card keeps running dry */
    yk_time underrun_at;
};

/* Call this before the player loads a stream, which it has to start at `pace`. */
void yk_servo_start(struct yk_servo *servo, bool is_immediate);
void yk_servo_see(struct yk_servo *servo, const struct yk_servo_sample *sample, yk_time now);
/* `due` is the position that the stream clock gives for `now`. */
void yk_servo_see_clock(struct yk_servo *servo, double due, yk_time now);
/* The sound card has run dry. */
void yk_servo_underrun(struct yk_servo *servo, yk_time now);
/* Call this at the deadline, which may be YK_TIME_NEVER. */
void yk_servo_tick(struct yk_servo *servo, yk_time now);
yk_time yk_servo_deadline(const struct yk_servo *servo);
