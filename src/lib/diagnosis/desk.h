/* desk.h - the state of a desk's keyboard and mouse, from announcements. The desk's screen, the
 * tools and the control server all show this result. No I/O, no clock. */
#pragma once

#include "diagnosis/verdict.h"
#include "media/desk_id.h"

enum yk_desk_state {
    YK_DESK_NONE,        /* the screen is not a desk's */
    YK_DESK_NO_KEYBOARD, /* it shows no computer, or one whose port nobody has */
    YK_DESK_CONNECTING,
    YK_DESK_CONNECTED,
    YK_DESK_WATCHING, /* another desk has the computer; this is not a problem */
    YK_DESK_FAULT
};

/* The peers are valid until their table changes. */
struct yk_desk {
    enum yk_desk_state state;
    const struct yk_peer *input; /* the desk's USB source; NULL only for YK_DESK_NONE */
    struct yk_id computer;       /* the source that the screen is paired with */
    const struct yk_peer *port;  /* that computer's; NULL: not known */
    /* While watching: the other desk's screen, or its USB source if it has no screen. */
    struct yk_id holder;
    struct yk_node_verdict verdict; /* for YK_DESK_FAULT: on `input` or on `port` */
};

/* `screen` may be NULL or any node, and need not be one of `peers`. */
struct yk_desk yk_desk_of(const struct yk_peers *peers, const struct yk_peer *screen);
/* The screen of the desk whose USB source this is; NULL for any other node, and for NULL. */
const struct yk_peer *yk_desk_screen(const struct yk_peers *peers, const struct yk_peer *input);
/* The same by the ID rule alone. */
const struct yk_peer *yk_desk_screen_by_id(const struct yk_peers *peers, const struct yk_id *input);
/* The USB port of the computer with this video source, live or not; NULL: none is known. */
const struct yk_peer *yk_desk_port(const struct yk_peers *peers, const struct yk_id *computer);
/* True when the port is live and paired with a source other than `input` that we or the port hear. */
bool yk_desk_port_is_busy(const struct yk_peers *peers, const struct yk_peer *port,
                          const struct yk_id *input);

#define YK_DESK_NOTICE_MAX (YK_NAME_BYTES_MAX + 64)
/* Writes the line that tells the person at the desk why typing has no effect, or "". Except while
 * watching, it is true only if it lasts: a desk needs a moment to connect. */
void yk_desk_notice(char out[YK_DESK_NOTICE_MAX], const struct yk_peers *peers,
                    const struct yk_desk *desk);
/* Writes the text of an idle desk's screen: its hotkey and computers. False if it announces none. */
bool yk_desk_guide(char *out, size_t capacity, const struct yk_peers *peers,
                   const struct yk_desk *desk);
/* "", "no-keyboard", "connecting", "connected", "watching" or "fault". */
const char *yk_desk_state_name(enum yk_desk_state state);
