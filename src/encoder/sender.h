/* sender.h - encodes pictures and sound, and sends them to a multicast group as an MPEG transport
 * stream. */
#pragma once

#include <libavutil/frame.h>
#include <libavutil/rational.h>
#include <netinet/in.h>
#include <stdbool.h>

#include "base/refusal.h"

struct yk_sender_settings {
    struct sockaddr_in group;
    struct in_addr interface; /* its address; 0.0.0.0: where the routes lead */
    int width, height;
    int frame_rate; /* pictures a second, which are their unit of time */
    int kbits_per_s;
    bool has_sound; /* stereo, 48000 samples a second, which are their unit of time */
};

/* Opens the socket. -1 and `why` when that fails. */
int yk_sender_open_socket(const struct yk_sender_settings *settings, struct yk_refusal *why);

struct yk_sender;

/* NULL and `why` when libav cannot encode that. */
struct yk_sender *yk_sender_open(const struct yk_sender_settings *settings, int socket,
                                 struct yk_refusal *why);
/* Encode a frame and send it at once. Return 0 or an error of libav. */
int yk_sender_picture(struct yk_sender *sender, AVFrame *frame, bool is_key);
int yk_sender_sound(struct yk_sender *sender, AVFrame *frame);
/* The errno of the last send that failed since the previous call; 0 if none did. */
int yk_sender_pop_error(struct yk_sender *sender);
/* Datagrams that the kernel has accepted so far. */
unsigned long yk_sender_count(const struct yk_sender *sender);
