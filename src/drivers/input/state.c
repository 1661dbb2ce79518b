#include "drivers/input/state.h"

#include <assert.h>
#include <string.h>

bool yk_input_same_keys(const struct yk_input_state *a, const struct yk_input_state *b)
{
    return a->buttons == b->buttons && memcmp(a->keys, b->keys, sizeof a->keys) == 0;
}

bool yk_input_has_motion(const struct yk_input_state *state)
{
    static const int16_t none[YK_INPUT_AXES];

    return memcmp(state->motion, none, sizeof none) != 0;
}

void yk_input_move(struct yk_input_state *state, enum yk_input_axis axis, int32_t distance)
{
    int64_t sum = (int64_t)state->motion[axis] + distance;

    sum = sum > INT16_MAX ? INT16_MAX : sum;
    state->motion[axis] = (int16_t)(sum < -INT16_MAX ? -INT16_MAX : sum);
}

static struct yk_input_state *at(struct yk_input_queue *queue, size_t index)
{
    return &queue->states[(queue->first + index) % YK_INPUT_QUEUE_MAX];
}

bool yk_input_queue_push(struct yk_input_queue *queue, const struct yk_input_state *state)
{
    if (queue->count >= 2 && yk_input_same_keys(at(queue, queue->count - 1), state) &&
        yk_input_same_keys(at(queue, queue->count - 2), state)) {
        for (enum yk_input_axis axis = 0; axis < YK_INPUT_AXES; axis++) {
            yk_input_move(at(queue, queue->count - 1), axis, state->motion[axis]);
        }
        return true;
    }
    if (queue->count == YK_INPUT_QUEUE_MAX) {
        return false;
    }
    *at(queue, queue->count++) = *state;
    return true;
}

struct yk_input_state *yk_input_queue_peek(struct yk_input_queue *queue)
{
    return queue->count > 0 ? at(queue, 0) : NULL;
}

bool yk_input_queue_changes_keys(struct yk_input_queue *queue)
{
    for (size_t i = 1; i < queue->count; i++) {
        if (memcmp(at(queue, 0)->keys, at(queue, i)->keys, sizeof queue->states->keys) != 0) {
            return true;
        }
    }
    return false;
}

void yk_input_queue_pop(struct yk_input_queue *queue)
{
    assert(queue->count > 0);
    memset(at(queue, 0), 0, sizeof *queue->states); /* no history of keystrokes stays in memory */
    queue->count--;
    queue->first = queue->count > 0 ? (queue->first + 1) % YK_INPUT_QUEUE_MAX : 0;
}

void yk_input_queue_clear(struct yk_input_queue *queue)
{
    while (queue->count > 0) {
        yk_input_queue_pop(queue);
    }
}
