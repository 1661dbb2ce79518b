/* question.h - the properties of mpv that the player reads, without waiting for the answers. */
#pragma once

#include <stdbool.h>

struct mpv_handle;
struct mpv_node;

/* Those before ASK_END are asked several times a second. The last answer shows that mpv's
 * core works. */
enum yk_question {
    ASK_CODEC,
    ASK_WIDTH,
    ASK_HEIGHT,
    ASK_INTERLACED,
    ASK_AUDIO_TRACK,
    ASK_SAMPLE_RATE,
    ASK_AUDIO_POSITION,
    ASK_OUTPUT,
    ASK_DECODER,
    ASK_SOUND,
    ASK_SOUND_DEVICE,
    ASK_ASPECT,
    ASK_DROPPED,
    ASK_DECODED_RATE,
    ASK_DISPLAY_RATE,
    ASK_DEMUXER,
    ASK_POSITION,
    ASK_ARRIVED,
    ASK_END,
    ASK_DISPLAYS /* never observe it: mpv 0.35 then reads it in an endless loop */
};

/* The answer is an event whose reply_userdata is `question`. */
void yk_question_ask(struct mpv_handle *mpv, enum yk_question question);
/* The same for each change of the property. */
void yk_question_observe(struct mpv_handle *mpv, enum yk_question question);
/* Otherwise the answer is a double, or a node for ASK_DEMUXER. */
bool yk_question_is_text(enum yk_question question);
/* True when the answer to ASK_DEMUXER says that no packet waits for its decoder. */
bool yk_question_is_demuxer_empty(const struct mpv_node *answer);
