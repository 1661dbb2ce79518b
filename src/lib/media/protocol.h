/* protocol.h - the messages between an agent and yoke-screen, the player of one screen.
 *
 * The player listens on a Unix socket of type SOCK_SEQPACKET (yk_screen_address). Root, the user yoke and its own
 * user may connect, one at a time. Each packet is a canonical JSON object. The agent sends orders. The player sends
 * facts every second, and within 250 ms after a change. Both ignore unknown members, so that either may be newer.
 *
 *   {"generation":7,"order":"play"}              with a joined socket (SCM_RIGHTS): show this stream
 *   {"generation":7,"language":"deu","order":"play","program":28106}    the same, with a selection
 *   {"generation":7,"hold_ms":200,"order":"play"}    the same, with the source's hold
 *   {"bezel_height":20,"bezel_width":12,"column":2,"columns":2,"generation":7,"order":"play","row":1,"rows":2}
 *                                                the same, as one tile of a video wall
 *   {"generation":7,"key":"<64 hex digits>","order":"decrypt"}    like "play", for an encrypted stream
 *   {"order":"stop"}                             show no stream: the screen is not paired
 *   {"large":1,"ms":2000,"order":"text","text":"Lobby"}    write this over whatever is seen
 *   {"blank":0,"mute":0,"order":"output","rotate":90,"volume":40}    for this and all later streams
 *   {"large":0,"ms":600000,"order":"message","text":"Last orders"}    a banner, or if large the full screen
 *   {"mode":"1920x1080@50","order":"mode"}       the TV's mode, or "" to let the player choose
 *   {"order":"probe"}                            make the kernel read the TVs again; only from the parent to its player
 *   {"order":"notice"}                           with a file that holds the text; only from the parent to its player
 *
 * The player answers each "mode" with a TV report (struct yk_screen_tv), and sends another after each change.
 *
 * yoke-gateway is the player of all browser screens of a host, on one socket (yk_gateway_address). Its first order is
 *
 *   {"hash":"<64 hex digits>","node":"patio","order":"link"}    serve this screen to the browser that has its link
 *
 * The screen exists until the agent disconnects. The gateway ignores tiles, captions and modes, and plays no encrypted
 * stream. Instead of TV reports it sends viewer reports (struct yk_screen_viewer): one at the start, and one before the
 * facts of each change. `still_ms` is about the received stream. So is `picture_ms`, but while the viewer is "visible"
 * it stays 0 until the browser has shown a frame.
 *
 * The agent joins and leaves the group. It passes a UDP socket that is bound to group and port, with
 * IP_MULTICAST_ALL off and a large SO_RCVBUF, and shut down for writing. To leave, the agent uses
 * IP_DROP_MEMBERSHIP, because closing its copy is not enough while the player has the other.
 *
 * The old picture stays until the first one of the new stream. When the agent disconnects, the picture goes on
 * while the group is joined, and stands still when it was left; the text goes, and a message stays until its end. A player that dies or hangs is started again within
 * about a second, with the last orders. The connection stays, and the facts report no picture until there is
 * one. */
#pragma once

#include <sys/socket.h>
#include <sys/un.h>

#include "core/wire/settings.h"
#include "core/wire/tile.h"
#include "core/wire/types.h"
#include "media/browser_link.h"
#include "media/playback.h"
#include "media/seal.h"

#define YK_SCREEN_DIRECTORY "/run/yoke-screen"
#define YK_SCREEN_OWN_DISPLAY ":7" /* of yoke-x.service, which admits yoke's users by itself */
#define YK_GATEWAY_SOCKET_VARIABLE "YOKE_GATEWAY_SOCKET"
#define YK_GATEWAY_SOCKET "/run/yoke-gateway.sock"
#define YK_SCREEN_MESSAGE_MAX YK_FRAME_MAX
#define YK_HOLD_MAX_MS 2000
#define YK_SCREEN_TEXT_MAX 400       /* bytes, UTF-8 */
#define YK_SCREEN_NOTICE_MAX 2048    /* bytes, UTF-8 */
#define YK_SCREEN_SMALL_PRINT "\n\n" /* in a text: the rest is in small type */

#define YK_SCREEN_VOLUME_MAX 100
/* Bytes of a mode's name, terminated: "1920x1080@60", or "1920x1080i@50" if it is interlaced. The
 * rate is rounded to whole hertz. */
#define YK_SCREEN_MODE_SIZE 20

enum yk_screen_order {
    YK_SCREEN_PLAY = 1,
    YK_SCREEN_STOP,
    YK_SCREEN_TEXT,
    YK_SCREEN_OUTPUT,
    YK_SCREEN_MESSAGE,
    YK_SCREEN_NOTICE,
    YK_SCREEN_MODE,
    YK_SCREEN_PROBE,
    YK_SCREEN_LINK,
    YK_SCREEN_ORDER_END
};

/* The members of the order "output", sorted by name: ROW(name, member, maximum, whether its default
 * is sent too, value). A missing one has its default, which is its value without settings. */
#define YK_SCREEN_OUTPUT_MEMBERS(ROW)                                                           \
    ROW(blank, is_blank, 1, true, 0)                                                            \
    ROW(captions, has_captions, 1, false, SETTING(CAPTIONS))                                    \
    ROW(dark, is_dark, 1, false, 0) /* the video is hidden, but not the texts */                \
    ROW(mute, is_muted, 1, true, SETTING(MUTE))                                                 \
    ROW(private, is_private, 1, false, 0)           /* a hidden browser keeps no frame of it */ \
    ROW(rotate, rotate, 270, true, SETTING(ROTATE)) /* degrees clockwise, in steps of 90 */     \
    ROW(volume, volume, YK_SCREEN_VOLUME_MAX, true, SETTING(VOLUME))

/* Volume and rotation apply on top of the player's own options. It has no padding, for memcmp. */
struct yk_screen_output {
#define ROW(name, member, ...) uint16_t member;
    YK_SCREEN_OUTPUT_MEMBERS(ROW)
#undef ROW
};

/* What to play of a stream, and when. */
struct yk_screen_selection {
    uint16_t program; /* program number (service ID); 0: the first with unscrambled video */
    char language[4]; /* preferred audio language, ISO 639-2 in lower case; "": none */
    bool has_hold;    /* false: the default for this stream */
    uint16_t hold_ms;
    struct yk_tile tile;   /* zeroed: the whole picture */
    struct yk_bezel bezel; /* zeroed without a tile */
    struct yk_stream_key key;
};

struct yk_screen_request {
    enum yk_screen_order order;
    uint64_t generation;                  /* PLAY: repeated in the facts */
    struct yk_screen_selection selection; /* PLAY */
    char text[YK_SCREEN_TEXT_MAX + 1];    /* TEXT, MESSAGE: "" removes the last one */
    uint32_t ms;                          /* TEXT, MESSAGE: how long; 0: until the next one */
    bool large;                           /* TEXT: to be read from far away; MESSAGE: full screen */
    struct yk_screen_output output;       /* OUTPUT */
    char mode[YK_SCREEN_MODE_SIZE];       /* MODE */
    struct yk_id node;                    /* LINK */
    struct yk_link_hash link;             /* LINK */
};

enum yk_tv_state {
    YK_TV_UNKNOWN, /* a display server owns the outputs, or there is no graphics card */
    YK_TV_ABSENT,
    YK_TV_CONNECTED,
    YK_TV_STATE_END
};

/* The TV report. Texts are printable ASCII, and "" unless a TV is connected. */
struct yk_screen_tv {
    enum yk_tv_state state;
    char port[24];                  /* the kernel's name: "HDMI-A-1" */
    char name[14];                  /* from the EDID; "": none */
    char mode[YK_SCREEN_MODE_SIZE]; /* that the port sends; "": the player does not draw yet */
    /* The progressive ones with a space between, largest first, and those of the TV's shape before
     * the others. "": mpv's option decides. */
    char modes[640];
    bool is_mode_missing; /* the TV lacks the ordered mode, so the player has chosen one */
};

enum yk_viewer_state {
    YK_VIEWER_ABSENT,  /* no browser has the link open */
    YK_VIEWER_HIDDEN,  /* its tab is in the background, or its display is off */
    YK_VIEWER_STALLED, /* it does not show the frames that it was sent */
    YK_VIEWER_VISIBLE,
    YK_VIEWER_STATE_END
};

#define YK_VIEWER_CODEC_SIZE 32

/* The viewer report, about the browser of a browser screen. Texts are printable ASCII. */
struct yk_screen_viewer {
    enum yk_viewer_state state;
    /* A codec of the ordered stream that the gateway or the browser cannot play: "MPEG-2", "AC-3". */
    char unplayable_video[YK_VIEWER_CODEC_SIZE], unplayable_audio[YK_VIEWER_CODEC_SIZE];
    bool is_sound_blocked; /* there is sound to play, but the browser waits for a key press */
    bool is_slow; /* refines YK_VIEWER_STALLED: the picture moves, but stays late or skips */
};

/* The facts, in the order of the message. All but `output`, `starts` and `trouble` are about the
 * last ordered stream. An unknown number is 0, an unknown text "". */
#define YK_SCREEN_FACTS(NUMBER, TEXT)                                                              \
    NUMBER(bytes)                        /* that came, of this stream */                           \
    TEXT(cause, 24)                      /* fault code of a missing or bad picture */              \
    TEXT(cause_detail, 80)               /* to that fault; or the sound device */                  \
    TEXT(codec, 16)                      /* of the picture: "h264" */                              \
    NUMBER(datagrams)                    /* that came */                                           \
    TEXT(decoder, 14)                    /* "software", or mpv's method: "vaapi" */                \
    NUMBER(decoder_errors)               /* what the decoder complained of */                      \
    TEXT(decoding, YK_PLAYBACK_NAME_MAX) /* in hardware: a state of media/playback.h */            \
    NUMBER(delay_ms)                     /* of the picture, against what has come */               \
    NUMBER(dropped_frames)               /* decoded too late to be drawn */                        \
    NUMBER(frame_rate)                   /* pictures a second, as the stream says */               \
    NUMBER(generation)   /* of the order that is obeyed; 0: no stream is to be shown */            \
    NUMBER(height)       /* of the picture */                                                      \
    NUMBER(hold_ms)      /* from the arrival of a frame to its display, by the stream clock */     \
    NUMBER(key_frame_ms) /* between the last two key frames */                                     \
    NUMBER(key_frame_requests) /* each increase asks the source for one */                         \
    NUMBER(lost) /* transport stream packets that are missing, of `packets` and these */           \
    TEXT(notice, YK_SEAL_NOTICE_SIZE) /* the seal's last one, if nothing is decrypted */           \
    TEXT(output, 16)                  /* how mpv draws: "gpu", "x11" */                            \
    NUMBER(packets)                   /* transport stream packets of the played tracks */          \
    NUMBER(picture_ms)                /* from the order to the first picture; 0: there was none */ \
    NUMBER(repaired)                  /* transport stream packets that were lost and restored */   \
    TEXT(second_sender, 22) /* ADDRESS:PORT of another one in the same group; it is ignored */     \
    TEXT(sender, 22)        /* ADDRESS:PORT whose stream is shown */                               \
    NUMBER(silent_ms)       /* since the last datagram, or since the order */                      \
    TEXT(sound, YK_PLAYBACK_NAME_MAX) /* a state of media/playback.h */                            \
    NUMBER(starts)                    /* of the player, since this program runs */                 \
    NUMBER(still_ms)                  /* since the picture last moved on, or since the order */    \
    TEXT(trouble, 190)                /* what keeps the player from showing anything */            \
    NUMBER(waiting_ms)                /* for a key frame, while datagrams come; 0: not waiting */  \
    NUMBER(width)                     /* of the picture */

struct yk_screen_facts {
#define NUMBER(name) uint64_t name;
#define TEXT(name, size) char name[size];
    YK_SCREEN_FACTS(NUMBER, TEXT)
#undef NUMBER
#undef TEXT
};

struct yk_screen_output yk_screen_output_of(const struct yk_settings *settings);
/* Both write a message of at most YK_SCREEN_MESSAGE_MAX bytes and return its size; 0 when it is too
 * long. Facts always fit: if necessary, they lose `notice`, and `trouble` is shortened. */
size_t yk_screen_request_write(const struct yk_screen_request *request, uint8_t *out);
size_t yk_screen_facts_write(const struct yk_screen_facts *facts, uint8_t *out);
/* Sets `ms` to the time that is left, or removes the text if there is none. */
void yk_screen_request_set_end(struct yk_screen_request *request, yk_time until, yk_time now);
/* Return false when the message is not valid. Texts that are too long are cut. */
bool yk_screen_request_read(struct yk_screen_request *request, struct yk_slice message);
bool yk_screen_facts_read(struct yk_screen_facts *facts, struct yk_slice message);
size_t yk_screen_tv_write(const struct yk_screen_tv *tv, uint8_t *out);
/* Returns false, and leaves `tv` unchanged, when the message is not a TV report. Try this before
 * yk_screen_facts_read. */
bool yk_screen_tv_read(struct yk_screen_tv *tv, struct yk_slice message);
/* The same for viewer reports. */
size_t yk_screen_viewer_write(const struct yk_screen_viewer *viewer, uint8_t *out);
bool yk_screen_viewer_read(struct yk_screen_viewer *viewer, struct yk_slice message);
/* Copies the first line of a text into a fact, with "?" for each byte that is not printable
 * ASCII. */
void yk_screen_fact_set(char *out, size_t capacity, const char *text);
void yk_screen_cause_set(struct yk_screen_facts *facts, enum yk_fault fault, const char *detail);

/* The address on which the player of a node listens. */
void yk_screen_address(struct sockaddr_un *address, const struct yk_id *node);
/* That of the gateway: $YOKE_GATEWAY_SOCKET, or else YK_GATEWAY_SOCKET. */
void yk_gateway_address(struct sockaddr_un *address);
/* Sends a message, with a descriptor unless it is -1, without waiting. False and errno when it was
 * not sent. */
bool yk_screen_send(int socket, struct yk_slice message, int descriptor);
/* Receives a message without waiting. Returns its size, 0 at the end of the connection, -1 and
 * errno on an error. `descriptor` is the one that came with the message, which the caller closes,
 * or -1. It may be NULL when none is expected. An empty message ends the connection. */
ssize_t yk_screen_receive(int socket, uint8_t out[YK_SCREEN_MESSAGE_MAX], int *descriptor);
