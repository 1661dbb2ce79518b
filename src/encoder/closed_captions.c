#include "encoder/closed_captions.h"

#include <stdbool.h>
#include <string.h>

#define ENTRY_SIZE 3
#define FRAME_ENTRIES_MAX 31 /* the count has five bits */
#define QUEUE_ENTRIES_MAX 1024
#define TYPE_MASK 0x07 /* cc_valid and cc_type; the other types are CEA-708 */
#define FIELD_1 0x04
#define FIELD_2 0x05
#define PARITY_BIT 0x80

static struct {
    bool is_used; /* by the current content */
    size_t size;
    uint8_t entries[QUEUE_ENTRIES_MAX * ENTRY_SIZE];
} queue;

void yk_closed_captions_add(const uint8_t *entries, size_t size)
{
    for (; size >= ENTRY_SIZE; entries += ENTRY_SIZE, size -= ENTRY_SIZE) {
        int type = entries[0] & TYPE_MASK;
        bool is_padding = ((entries[1] | entries[2]) & ~PARITY_BIT) == 0;

        if (type != FIELD_1 && type != FIELD_2) {
            continue;
        }
        queue.is_used = true;
        if (!is_padding && queue.size < sizeof queue.entries) {
            memcpy(queue.entries + queue.size, entries, ENTRY_SIZE);
            queue.size += ENTRY_SIZE;
        }
    }
}

void yk_closed_captions_add_frame(const AVFrame *frame)
{
    const AVFrameSideData *side = av_frame_get_side_data(frame, AV_FRAME_DATA_A53_CC);

    if (side != NULL) {
        yk_closed_captions_add(side->data, side->size);
    }
}

void yk_closed_captions_erase(void)
{
    /* "Erase non-displayed memory" and "erase displayed memory", for CC1 and CC3. */
    static const uint8_t commands[] = {0xfc, 0x94, 0xae, 0xfc, 0x94, 0x2c,
                                       0xfd, 0x15, 0xae, 0xfd, 0x15, 0x2c};

    if (queue.is_used) {
        queue.size = 0;
        yk_closed_captions_add(commands, sizeof commands);
        queue.is_used = false;
    }
}

/* FFmpeg's decoder follows the field of the first entry that it sees, and needs data with every
 * frame to show text that rolls up. So each frame begins with padding for field 1. */
void yk_closed_captions_attach(AVFrame *frame)
{
    static const uint8_t padding[ENTRY_SIZE] = {0xfc, PARITY_BIT, PARITY_BIT};
    size_t size = FFMIN(queue.size, (size_t)(FRAME_ENTRIES_MAX - 1) * ENTRY_SIZE);
    AVFrameSideData *side;

    av_frame_remove_side_data(frame, AV_FRAME_DATA_A53_CC);
    if ((!queue.is_used && size == 0) ||
        (side = av_frame_new_side_data(frame, AV_FRAME_DATA_A53_CC, ENTRY_SIZE + size)) == NULL) {
        return;
    }
    memcpy(mempcpy(side->data, padding, ENTRY_SIZE), queue.entries, size);
    queue.size -= size;
    memmove(queue.entries, queue.entries + size, queue.size);
}
