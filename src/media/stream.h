/* stream.h - what a decoder's host knows about the stream that it receives. Status, list, metrics
 * and diagnosis use it. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "media/playback.h"

/* What a player measures: a member of the JSON object "stream", which is a metric too, and its
 * description. */
#define YK_STREAM_NUMBERS(NUMBER)                                                               \
    NUMBER(bits_per_s, "Bits that arrive in a second.")                                         \
    NUMBER(datagrams_per_s, "Datagrams that arrive in a second.")                               \
    NUMBER(decoder_errors, "Errors of the decoder since the stream began.")                     \
    NUMBER(delay_ms, "Milliseconds from the arrival to the picture.")                           \
    NUMBER(frame_rate, "Pictures a second, as the stream says.")                                \
    NUMBER(height, "Height of the picture.")                                                    \
    NUMBER(key_frame_ms, "Milliseconds between the last two key frames.")                       \
    NUMBER(lost_percent, "Share of the transport stream packets that are missing, rounded up.") \
    NUMBER(width, "Width of the picture.")

/* How a player plays it: text members of the object "stream", with their sizes. "" is null. */
#define YK_STREAM_TEXTS(TEXT)                                                                   \
    TEXT(decoder, 16)                           /* "software", or mpv's method, like "vaapi" */ \
    TEXT(decoder_problem, YK_PLAYBACK_TEXT_MAX) /* cause and remedy */                          \
    TEXT(sound, YK_PLAYBACK_NAME_MAX)           /* a state of media/playback.h */               \
    TEXT(sound_problem, YK_PLAYBACK_TEXT_MAX)

#define YK_STREAM_SENDER_MAX 24 /* bytes of "255.255.255.255:65535", terminated */

struct yk_stream_seen {
    bool is_known;    /* a driver watches the stream and reports the rest */
    bool arrives;     /* datagrams arrive */
    bool is_measured; /* a player reports the rest; an unknown number is 0 */
#define YK_STREAM_MEMBER(name, help) uint64_t name;
    YK_STREAM_NUMBERS(YK_STREAM_MEMBER)
#undef YK_STREAM_MEMBER
#define YK_STREAM_MEMBER(name, size) char name[size];
    YK_STREAM_TEXTS(YK_STREAM_MEMBER)
#undef YK_STREAM_MEMBER
    char second_sender[YK_STREAM_SENDER_MAX]; /* another encoder in the same group; "": none */
};
