/* driver_groups.h - the optional calls of a driver, grouped by what they serve. A driver sets those
 * that it has a use for; each may be NULL. */
#pragma once

#include "base/process.h"
#include "base/refusal.h"
#include "core/wire/settings.h"
#include "core/wire/traits.h"
#include "core/wire/types.h"
#include "drivers/probe.h"
#include "media/protocol.h"
#include "media/stream.h"

/* Where a desk's input may go. A port also has to be paired with the desk to receive any. */
enum yk_input_gate {
    YK_GATE_CLOSED, /* nowhere: it is discarded; the state after `open` */
    YK_GATE_HOLD,   /* nowhere yet: it is kept for one port, for a limited time */
    YK_GATE_OPEN,   /* to one port, including what was kept for it */
    YK_GATE_ANY     /* to the port that asked first, as with any USB source */
};

/* What a player does with the media of `stand_by`. It is unused while the source is tried again. */
enum yk_fallback_use { YK_FALLBACK_UNUSED, YK_FALLBACK_STARTING, YK_FALLBACK_PLAYING };

/* What a driver adds to its node's announcements. */
struct yk_driver_traits {
    struct yk_traits traits; /* except `showing`, and the name in `can`, which the shell adds */
    bool has_fallback;       /* it will replace a missing picture, as far as the driver knows */
    bool is_on_fallback;     /* viewers see it, or are about to; the shell adds `showing` */
    yk_faults faults;        /* that do not affect the route, and so are in no report */
    bool lacks_tv;     /* it knows that none is connected; `traits.tv` describes one that is */
    bool is_computer;  /* desks type into this host, so the shell adds `traits.wake` */
    uint32_t uptime_s; /* of its device; UINT32_MAX: the device does not tell */
    yk_time uptime_at; /* when that was read (uv_hrtime); 0: never */
};

/* How a screen presents its picture and sound. */
struct yk_presentation {
    struct yk_screen_output screen;
    bool has_volume, has_rotate, has_bezel; /* it was set, and is not just the default */
    struct yk_tile tile;                    /* the one in force; zeroed: the whole picture */
    struct yk_bezel bezel;
    struct yk_mode mode; /* zeroed: the player chooses */
};

typedef void yk_driver_tuned(void *owner, enum yk_tune_result result);

/* Checks of the configuration and the host. */
struct yk_driver_checks_ops {
    /* True when the node can run in one process with `neighbor`, the `self` of a node that has the
     * same ops and is configured in `file`. NULL: it always can. */
    bool (*check_beside)(const void *self, const void *neighbor, const char *file,
                         struct yk_refusal *why);
    /* Tells the driver whether its node starts with a site key. Called once, after `check_media`
     * and before all others, and only for a node with a process of its own. */
    void (*follow_key)(void *self, bool has_key);
    /* True when the configuration cannot work without a site key. NULL: it never needs one. */
    bool (*needs_key)(void *self);
    /* For "agent --check": calls `note` with a line for each thing that this host lacks, or with
     * one line that nothing is missing. Changes nothing. */
    void (*survey)(void *self, void (*note)(const char *line));
};

/* What the driver knows besides the state of its route. */
struct yk_driver_status_ops {
    /* Fills in zeroed `out`. Called very often, so it must be cheap. */
    void (*describe)(void *self, struct yk_driver_traits *out);
    /* Fills in what is known of the stream that a consumer shows; `stream` is zeroed. */
    void (*see_stream)(void *self, struct yk_stream_seen *stream);
    /* While a user's program fails, quotes its last line with yk_process_quote; `line` starts empty.
     * Only the tools of this host get it. */
    void (*last_line)(void *self, char line[YK_PROCESS_QUOTE_MAX]);
};

/* For a producer that makes its media itself. */
struct yk_driver_source_ops {
    /* Returns the longest media that it can announce, or NULL if it announces the configured ones. */
    const char *(*longest_media)(void *self, bool has_key);
    /* Makes the encoder send a key frame now, because a screen waits for a picture. Called at most
     * four times a second. */
    void (*refresh)(void *self);
    /* For a source with "first_channel": plays this TV channel, or else keeps the one that
     * `describe` reports. Answers with one call of `tuned`, before which no other request comes. */
    void (*tune)(void *self, const struct yk_tv_channel *channel, void *owner,
                 yk_driver_tuned *tuned);
    /* Called before a stop, while the node still announces and receives, until it returns true.
     * The driver limits that time, and calls `changed` at its end. NULL: it needs none. */
    bool (*withdraw)(void *self);
};

/* For a node that controls its picture and sound. */
struct yk_driver_screen_ops {
    /* Writes this text (UTF-8) over the picture, or on the empty screen, until the next call; ""
     * removes it. `is_large`: somebody looks for the screen, which may be switched off. True when a
     * player has it. */
    bool (*say)(void *self, const char *text, bool is_large);
    /* Called after `open`, before the first attach, and at each change. */
    void (*set_output)(void *self, const struct yk_presentation *output);
    /* Shows the message until `until` (uv_hrtime), or removes it if its text is empty. Called at
     * each change, and first when it is known whether there is one. */
    void (*show_message)(void *self, const struct yk_message *message, yk_time until);
    /* The media to show while the paired source has no picture (borrowed for the call); size 0:
     * none. They also replace the black of a source that `is_off_hours`. Called at each change. */
    void (*stand_by)(void *self, struct yk_slice media, bool is_off_hours);
    /* Goes with `stand_by`. The driver calls `changed` when the result changes. */
    enum yk_fallback_use (*fallback_use)(void *self);
    /* For a browser screen: "link_sha256" after each reload. */
    void (*set_link)(void *self, const char *hash);
};

/* For a driver that controls an appliance or a switcher. */
struct yk_driver_device_ops {
    /* Somebody has requested the current route or release again; never called for a retry. Repeats
     * the switch unless the device confirms it. Needs no answer. NULL if `attach` is enough. */
    void (*reselect)(void *self);
    /* Switches the display ON or OFF through the appliance, as soon as that responds, but not after
     * `expires_at` (uv_hrtime). UNSET withdraws the command. `describe` reports a failure. */
    void (*set_power)(void *self, enum yk_power power, yk_time expires_at);
    /* For "agent --check --device", called instead of open: queries the device for a few seconds
     * without changing it. `fact` receives lines of information, `warn` lines about problems.
     * False and `why` when the device cannot be used. */
    bool (*inspect)(void *self, void (*fact)(const char *line), void (*warn)(const char *line),
                    struct yk_refusal *why);
    /* For the setup commands, without `parse`: queries many devices at once, and changes nothing.
     * False and `why` on a local error. */
    bool (*probe)(struct yk_probe *probes, size_t count, yk_probe_progress *progress,
                  struct yk_refusal *why);
};

/* For a desk's input; a driver has both or neither. */
struct yk_driver_desk_ops {
    /* Returns the number of computers on the desk's list, which may be 0, and their IDs. These are
     * valid from `parse` to `free`. */
    size_t (*computers)(void *self, const struct yk_id **ids);
    /* `port` is the ID of the selected computer's port, or "". A port that loses the input
     * has all keys released. Repeating a call changes nothing. Calls nothing in `env`. */
    void (*gate_input)(void *self, enum yk_input_gate gate, const char *port);
};
