/* state.h - the state of a keyboard and a mouse, and a bounded queue of such states. No I/O.
 * A state holds keystrokes, so it must never be logged. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define YK_INPUT_KEYS 256  /* Linux's KEY_* codes below this are carried */
#define YK_INPUT_BUTTONS 8 /* from BTN_LEFT */
#define YK_INPUT_LEDS 5    /* from LED_NUML; HID's output report has the same order */
#define YK_INPUT_QUEUE_MAX 1024

/* REL_X, REL_Y, REL_WHEEL and REL_HWHEEL. */
enum yk_input_axis { YK_INPUT_X, YK_INPUT_Y, YK_INPUT_WHEEL, YK_INPUT_PAN, YK_INPUT_AXES };

/* All zeros: everything is released. */
struct yk_input_state {
    uint8_t keys[YK_INPUT_KEYS / 8];
    uint8_t buttons;               /* bit n: BTN_LEFT + n is down */
    int16_t motion[YK_INPUT_AXES]; /* since the previous state */
};

static inline bool yk_input_has_key(const struct yk_input_state *state, unsigned code)
{
    return (state->keys[code / 8] >> code % 8 & 1) != 0;
}

/* True when the same keys and buttons are down. */
bool yk_input_same_keys(const struct yk_input_state *a, const struct yk_input_state *b);
bool yk_input_has_motion(const struct yk_input_state *state);
/* Saturates at 32767 in either direction. */
void yk_input_move(struct yk_input_state *state, enum yk_input_axis axis, int32_t distance);

/* All zeros is an empty queue. */
struct yk_input_queue {
    struct yk_input_state states[YK_INPUT_QUEUE_MAX];
    size_t first, count;
};

/* Merges consecutive motion, but never into a change of keys or buttons, so a click keeps its
 * position. False when the queue is full. */
bool yk_input_queue_push(struct yk_input_queue *queue, const struct yk_input_state *state);
/* Returns the oldest state, or NULL. */
struct yk_input_state *yk_input_queue_peek(struct yk_input_queue *queue);
/* True when the states do not all have the same keys. Buttons do not count. */
bool yk_input_queue_changes_keys(struct yk_input_queue *queue);
void yk_input_queue_pop(struct yk_input_queue *queue);
void yk_input_queue_clear(struct yk_input_queue *queue);
