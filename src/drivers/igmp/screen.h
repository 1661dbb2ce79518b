/* screen.h - the igmp driver's connection to its player, yoke-screen or yoke-gateway. It gives
 * it the joined socket, and hears from it what is shown. The player may start and end at any time:
 * the connection is made again, and the last order repeated. */
#pragma once

#include <stdbool.h>
#include <uv.h>

#include "base/refusal.h"
#include "core/wire/fault.h"
#include "core/wire/message.h"
#include "core/wire/mode.h"
#include "media/multicast.h"
#include "media/protocol.h"
#include "media/reception.h"
#include "media/stream.h"

struct yk_driver_traits;
struct yk_igmp_screen;
struct yk_igmp_settings;

/* What has become of the stream that the player was given last. */
struct yk_igmp_progress {
    bool has_player;
    enum yk_reception reception;
    yk_time picture_at;   /* loop time of its newest picture; 0: none */
    yk_time key_interval; /* 0: unknown */
};

/* Starts to connect to the player of this node. `changed` is called from the loop when the answer
 * of yk_igmp_screen_shows has changed, and `damaged` when the player asks for a key frame. While it
 * decrypts nothing, `undecryptable` gets the stream's last notice, unchecked, or "". NULL when there
 * is no memory. */
struct yk_igmp_screen *yk_igmp_screen_open(uv_loop_t *loop, const char *node_id,
                                           const struct yk_igmp_settings *settings, void *owner,
                                           void (*changed)(void *owner),
                                           void (*damaged)(void *owner),
                                           void (*undecryptable)(void *owner, const char *notice));
/* For a browser screen. If the link is new, the stream of the old one ends. */
void yk_igmp_screen_set_link(struct yk_igmp_screen *screen, const struct yk_link_hash *link);
/* Disconnects; the player keeps its picture. The loop has to run once more, to free the memory. */
void yk_igmp_screen_close(struct yk_igmp_screen *screen);

/* Shows the stream that `socket` receives. The socket must stay open until the next call of one of
 * these three functions. The first two do nothing when `screen` is NULL. */
void yk_igmp_screen_play(struct yk_igmp_screen *screen, int socket,
                         const struct yk_igmp_media *media);
/* Call this before leaving the group: the last picture stays on the screen. */
void yk_igmp_screen_hold(struct yk_igmp_screen *screen);
/* Shows no stream, because the node is not paired. */
void yk_igmp_screen_clear(struct yk_igmp_screen *screen);
/* Shows the fallback's stream instead, until this is called with -1 and NULL. Meanwhile the three functions
 * above only record what is to be shown afterwards. The socket must stay open until the next call. */
void yk_igmp_screen_divert(struct yk_igmp_screen *screen, int socket,
                           const struct yk_igmp_media *media);

/* Applies from now on, also when the player comes later. */
void yk_igmp_screen_set_output(struct yk_igmp_screen *screen, struct yk_screen_output output);
/* Likewise. With a zeroed mode, the player chooses. */
void yk_igmp_screen_set_mode(struct yk_igmp_screen *screen, struct yk_mode mode);
/* Shows the message until `until` (uv_hrtime), also when the player comes later. */
void yk_igmp_screen_show_message(struct yk_igmp_screen *screen, const struct yk_message *message,
                                 yk_time until);
/* Applies to the source's stream, now and later. Returns true if that stream was ordered again,
 * and so waits for a key frame. A picture that is held stays as it is. */
bool yk_igmp_screen_set_tile(struct yk_igmp_screen *screen, struct yk_tile tile,
                             struct yk_bezel bezel);

/* Writes a text over the picture until the next call, also when the player comes later. True when
 * it shows the text. */
bool yk_igmp_screen_say(struct yk_igmp_screen *screen, const char *text, bool is_large);

/* True while pictures are shown. `text` describes them, or says why there are none. */
bool yk_igmp_screen_shows(const struct yk_igmp_screen *screen, yk_faults *faults,
                          char text[YK_REFUSAL_MAX]);
struct yk_igmp_progress yk_igmp_screen_progress(const struct yk_igmp_screen *screen);
/* Adds the TV that the player reports, the setting `mode`, its warning, and a dead player. */
void yk_igmp_screen_describe_tv(const struct yk_igmp_screen *screen, struct yk_driver_traits *out);
/* For a browser screen instead: adds the state of its gateway and its browser. */
void yk_igmp_screen_describe_browser(const struct yk_igmp_screen *screen,
                                     struct yk_driver_traits *out);
/* Fills in what the player measures of the stream that it was given. */
void yk_igmp_screen_see(const struct yk_igmp_screen *screen, struct yk_stream_seen *stream);
