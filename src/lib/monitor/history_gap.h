/* history_gap.h - a time in which a listener could not hear other hosts, so that their silence says
 * nothing about them. No I/O, no clock. */
#pragma once

#include "core/site/observer.h"

/* How long other hosts may stay unheard once the network is back: a switch that runs a spanning tree
 * forwards nothing for 30 s. */
#define YK_GAP_TIMEOUT (40 * YK_SECOND)

enum yk_gap_cause {
    YK_GAP_NETWORK = 1, /* this host has no carrier, interface or address */
    YK_GAP_SUSPEND,     /* or its clock was set ahead, which looks the same */
    YK_GAP_CLOCK_BACK,  /* frames may be dropped as too far ahead */
    YK_GAP_CAPTURE,     /* a capture has no frames */
    YK_GAP_SILENCE      /* all other hosts have fallen silent at once */
};

enum yk_gap_state {
    YK_GAP_CLOSED,
    YK_GAP_CUT_OFF, /* open until the network is back */
    YK_GAP_WAITING  /* open until another host is heard, or until `due` */
};

/* The latest gap. All zeros: there was none. */
struct yk_gap {
    enum yk_gap_state state;
    enum yk_gap_cause cause;
    /* When this host's nodes could last not be heard either. 0: never; YK_TIME_NEVER: until now. */
    yk_time deaf_at;
    yk_time due; /* WAITING */
    /* What is left of YK_GAP_TIMEOUT. It does not start anew when a link flaps. */
    yk_time timeout_left;
    yk_time began_at;   /* on the listening clock */
    yk_time ended_at;   /* YK_TIME_NEVER while it is open */
    yk_time total;      /* of all gaps that have ended */
    uint8_t address[4]; /* of this host; in a capture, of the one that a silence has spared */
    bool is_live;       /* this is not a capture */
};

/* The listening clock, which stands still in a gap. */
yk_time yk_gap_clock(const struct yk_gap *gap, yk_time now);
/* Opens a gap, or gives the open one this cause. */
void yk_gap_open(struct yk_gap *gap, enum yk_gap_cause cause, yk_time now);
/* Opens a gap if `lost` is the first node to time out of two or more hosts that fell silent at once,
 * and no other host is heard. Returns how long that silence has lasted, or 0 if it opens none. */
yk_time yk_gap_open_if_silent(struct yk_gap *gap, const struct yk_peers *peers,
                              const struct yk_peer *lost, yk_time now);
/* Tells the state of this host's network; see yk_history_network. */
void yk_gap_network(struct yk_gap *gap, bool has_network, const uint8_t address[4], yk_time now);
/* Shows a frame to an open gap. True if the gap has to be closed. */
bool yk_gap_receive(struct yk_gap *gap, const struct yk_receiver *receiver,
                    const struct yk_received_frame *received, yk_time now);
/* When the gap has to be closed although no other host is heard. */
yk_time yk_gap_deadline(const struct yk_gap *gap);
void yk_gap_close(struct yk_gap *gap, yk_time now);

bool yk_gap_is_here(const struct yk_gap *gap, struct yk_address address);
/* True if a gap may have hidden a frame that the node sent after `since`. NULL: an unknown node. */
bool yk_gap_may_hide(const struct yk_gap *gap, const struct yk_peer *peer, yk_time since);
