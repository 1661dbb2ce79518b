/* night_laws.h - what the night's screens must have, and what its run must report. night.c tells it of
 * everything that it does, except of talks, which change nothing once they are over. */
#pragma once

#include "venue.h"

#define LEADER LOUNGE_1
#define FOLLOWER LOUNGE_2
#define TAKEOVER_VOLUME 100

/* The sets are of screens. night.c keeps them up to date. */
extern struct night {
    unsigned wall, preset, locked, off;
    unsigned held; /* by a takeover, whose preset has `named` of them */
    unsigned named;
    int takeover_source;
    bool has_follower;
    int source, volume; /* of the preset */
} night;

/* Takes what the screens have now. */
void night_laws_begin(void);
/* `passes_lock` is true if the locks' owner has done it. */
void night_laws_switched(int screen, int source, bool passes_lock);
void night_laws_volume_set(int screen, int volume);
/* `yoke pair` has overridden what waited for a screen, and the agents will forget that request. */
void night_laws_displaced(int screen);
/* The device of a screen or of a source. */
void night_laws_replaced(int place);
void night_laws_wall_grown(void);
/* For all screens that have not had the run. Returns false if there are none. */
bool night_laws_skipped(void);
/* The schedule has lost its owner before its time. */
void night_laws_stopped(void);
void night_laws_due(void);
void night_laws_unlocked(void);
/* A takeover has started. Its end counts as an unlock. */
void night_laws_taken_over(void);
/* The screens that wait for a lock. */
unsigned night_laws_waiting(void);
/* True if it has had the run, and has then joined a wall that waits. */
bool night_laws_waits_again(int screen);

void night_laws_check_screens(void);
void night_laws_check_held(void);
/* `last` is the schedule's last run, as in the API. */
void night_laws_check_run(const json_t *last);
