/* desk_switch.h - decides where a desk's input may go and which pairings the desk requests
 * (docs/reference/desks.md). The screen's pairing is the only lasting state. No I/O, no clock. */
#pragma once

#include "drivers/driver.h"
#include "shell/desk_requests.h"

/* Whoever switches a port may be about to switch the screen too, or to pair the port again. */
#define YK_DESK_GRACE (500 * YK_MS)
/* A desk keeps its computer while one of its two agents is offline for less than this. */
#define YK_DESK_RESTART_GRACE (5 * YK_SECOND)

enum yk_hotkey_result {
    YK_HOTKEY_SELECTED,
    YK_HOTKEY_NO_SCREEN,   /* the screen is offline, or two nodes use its ID */
    YK_HOTKEY_NO_COMPUTER, /* none has this number, or none is online */
    YK_HOTKEY_CANNOT_SHOW  /* the listed node is not a source that the screen can show */
};

/* The owner sets the first four members, and zeroes the rest. */
struct yk_desk_switch {
    struct yk_id input;            /* this node */
    const struct yk_id *computers; /* borrowed */
    size_t computer_count;
    struct yk_desk_requests requests;

    yk_time started_at;  /* of the wait for a screen */
    bool has_screen;     /* one was heard in this run */
    struct yk_id shown;  /* the screen's source, as last announced */
    struct yk_id target; /* the source that it has or is about to have */
    yk_time hotkey_at;   /* when the hotkey selected `target`; 0: it did not */
    yk_time free_since;  /* the target's port could be claimed since then; 0: it cannot */
    yk_time stray_since; /* another port has been paired with the desk since then; 0: none is */

    /* The results of the last call, besides `requests`. */
    enum yk_input_gate gate;
    struct yk_id port; /* for the gate */
    yk_time due;       /* of the next update, if no frame arrives */
};

/* Call after frames were received, and at `due`. */
void yk_desk_switch_update(struct yk_desk_switch *desk, yk_time now);
/* `number` counts from 1, or is YK_HOTKEY_NEXT. Includes an update. */
enum yk_hotkey_result yk_desk_switch_hotkey(struct yk_desk_switch *desk, unsigned number,
                                            yk_time now);
