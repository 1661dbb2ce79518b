/* encoder_settings.h - what yoke-encoder is told at its start:
 *
 *   yoke-encoder SOURCE GROUP PORT INTERFACE-ADDRESS SIZE FRAME-RATE KBITS-PER-S [NAME=VALUE]...
 *
 * SIZE, FRAME-RATE and KBITS-PER-S may be "auto". NAME is ttl, key, cache, cache_mb, size, node, or
 * a member that encoder_members.h passes as an argument. A SIZE of "auto" stands for a node without
 * "driver.size"; "size=auto" follows for one that sets it to "auto".
 * If SOURCE is "-", the first packet on standard input holds it, which keeps a password out of ps.
 * For a web page or a probe, lines of NAME=VALUE may follow in that packet.
 * With "key=-", the next packet is a struct yk_sealer, and the stream is encrypted. */
#pragma once

#include <netinet/in.h>

#include "base/url.h"
#include "core/wire/tv_channel.h"
#include "media/fingerprint.h"
#include "media/language.h"
#include "media/page.h"
#include "media/source_kind.h"

#define YK_ENCODER_USAGE                                                               \
    "usage: yoke-encoder SOURCE GROUP PORT INTERFACE-ADDRESS WIDTHxHEIGHT FRAME-RATE " \
    "KBITS-PER-S [NAME=VALUE]...\n"
#define YK_ENCODER_KEY_ON_INPUT "key=-"
#define YK_ENCODER_CACHE "cache="
#define YK_ENCODER_NODE "node="
#define YK_ENCODER_AUTO "auto"
#define YK_ENCODER_SIZE_AUTO "size=auto"
#define YK_ENCODER_SOURCE_ON_INPUT "-"
#define YK_SOURCE_PACKET_MAX (2 * YK_URL_MAX) /* bytes, terminated */

#define YK_WIDTH_DEFAULT 1280
#define YK_HEIGHT_DEFAULT 720
#define YK_FULL_HD_WIDTH 1920
#define YK_FULL_HD_HEIGHT 1080
#define YK_PIXELS_MAX (3840 * 2160)
#define YK_LONG_SIDE_MIN 160
#define YK_SHORT_SIDE_MIN 90
#define YK_PIXELS_MIN (YK_LONG_SIDE_MIN * YK_SHORT_SIDE_MIN)
#define YK_FRAME_RATE_DEFAULT 30
#define YK_FRAME_RATE_MAX 60
#define YK_CACHE_MB_DEFAULT 4000
#define YK_NTSC_RATE(whole) ((whole) * 1000.0 / 1001)

struct yk_encoder_settings {
    const struct yk_source_kind *kind;
    char source[YK_URL_MAX]; /* "file:/a.mp4", or a normalized URL: show it only redacted */
    struct sockaddr_in group;
    struct in_addr interface;
    int ttl;           /* of the stream's datagrams */
    int width, height; /* defaults if not given */
    double frame_rate; /* the same */
    int kbits_per_s;
    bool has_size, has_frame_rate, has_kbits_per_s; /* the user gave them */
    bool is_auto;                                   /* "size": "auto", which excludes has_size */
    int max_pixels;  /* of a frame that has the content's size; 0: see video_format.c */
    int seconds;     /* per image of a folder, or between snapshots or reloads */
    char audio[128]; /* ALSA capture device; "": no audio */
    bool has_low_delay;
    int program; /* MPEG-TS program number; 0: the first one with video */
    /* Of the preferred audio track, ISO 639, or of a page, BCP 47; "": the default. */
    char language[YK_LANGUAGE_TAG_MAX];
    char certificate[YK_TLS_FINGERPRINT_SIZE]; /* the only one to trust; "": those of known CAs */
    char former_certificate[YK_TLS_FINGERPRINT_SIZE]; /* trusted together with those of the CAs */
    bool is_encrypted; /* only from "key=-"; a configuration is read by encryption.h */
    const char *cache; /* the folder for prepared videos, borrowed; NULL: none are prepared */
    int cache_mb;      /* its limit; 0 in a configuration turns it off */
    struct yk_tv_channel first_channel; /* only for the agent, which puts a channel in the URL */
    struct yk_page_options page;
    const char *node_id; /* of a Laptop source, borrowed */
};

/* The exact rate that a number stands for, such as 30000/1001 for 29.97; 0 if it is not allowed. */
double yk_encoder_frame_rate(double number);
/* True for the kinds of source whose content has a size and rate of its own. */
bool yk_encoder_follows_content(const struct yk_encoder_settings *settings);
/* True for a desktop or capture card that is sent at its own size: with "auto", or as a
 * computer's is. */
bool yk_encoder_follows_size(const struct yk_encoder_settings *settings);
/* Sets the size, frame rate and seconds that were not given. */
void yk_encoder_settings_set_defaults(struct yk_encoder_settings *settings);
/* Writes the packet that holds the source. Returns `out`. */
const char *yk_encoder_settings_write_source(char out[YK_SOURCE_PACKET_MAX],
                                             const struct yk_encoder_settings *settings);
/* Reads the command line, and the source from the socket `input` if it says so. Erases a URL from
 * `argv`. False on a usage error. */
bool yk_encoder_settings_read(struct yk_encoder_settings *settings, int argc, char **argv,
                              int input);
/* The same for a probe (probe.h), whose source must not be a file, a desktop or a laptop.
 * `certificate` may be NULL. */
bool yk_encoder_settings_read_probe(struct yk_encoder_settings *settings, const char *size,
                                    const char *certificate, int input);
