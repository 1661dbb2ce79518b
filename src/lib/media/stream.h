/* stream.h - what a decoder's host knows about the stream that it receives. Status, list, metrics
 * and diagnosis use it. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "media/playback.h"

/* What a player measures: a member of the JSON object "stream", which is a metric too, and its
 * description. */
#define YK_STREAM_NUMBERS(NUMBER)                                                           \
    NUMBER(bits_per_s, "Received bits per second.")                                         \
    NUMBER(datagrams_per_s, "Received datagrams per second.")                               \
    NUMBER(decoder_errors, "Decoder errors since the stream started.")                      \
    NUMBER(delay_ms, "Delay from reception to display, in milliseconds.")                   \
    NUMBER(dropped_frames, "Frames decoded too late to be drawn since the stream started.") \
    NUMBER(frame_rate, "Frame rate of the stream, in frames per second.")                   \
    NUMBER(height, "Video height in pixels.")                                               \
    NUMBER(hold_ms, "Time for which frames are held before display, in milliseconds.")      \
    NUMBER(key_frame_ms, "Interval between the last two keyframes, in milliseconds.")       \
    NUMBER(lost_packets,                                                                    \
           "Transport stream packets lost and not repaired since the stream started.")      \
    NUMBER(lost_percent, "Percentage of transport stream packets lost, rounded up.")        \
    NUMBER(repaired_packets,                                                                \
           "Transport stream packets lost and repaired since the stream started.")          \
    NUMBER(width, "Video width in pixels.")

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
