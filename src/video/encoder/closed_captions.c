#include "encoder/closed_captions.h"

#include <stdbool.h>
#include <string.h>

#define ENTRY_SIZE 3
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
size_t yk_closed_captions_next(uint8_t entries[YK_CAPTION_BYTES_MAX])
{
    static const uint8_t padding[ENTRY_SIZE] = {0xfc, PARITY_BIT, PARITY_BIT};
    size_t size = FFMIN(queue.size, YK_CAPTION_BYTES_MAX - ENTRY_SIZE);

    if (!queue.is_used && size == 0) {
        return 0;
    }
    memcpy(mempcpy(entries, padding, ENTRY_SIZE), queue.entries, size);
    queue.size -= size;
    memmove(queue.entries, queue.entries + size, queue.size);
    return ENTRY_SIZE + size;
}

void yk_closed_captions_attach(AVFrame *frame)
{
    uint8_t entries[YK_CAPTION_BYTES_MAX];
    size_t size = yk_closed_captions_next(entries);
    AVFrameSideData *side;

    av_frame_remove_side_data(frame, AV_FRAME_DATA_A53_CC);
    if (size > 0 && (side = av_frame_new_side_data(frame, AV_FRAME_DATA_A53_CC, size)) != NULL) {
        memcpy(side->data, entries, size);
    }
}

/* An SEI message with user data as in ATSC A/72. The queue has no two zero bytes in a row, so none
 * needs escaping. */
int yk_closed_captions_insert(AVPacket *packet)
{
    enum { AT_SIZE = 6, AT_COUNT = 15, AT_ENTRIES = 17, TRAILER = 2 };
    uint8_t sei[AT_ENTRIES + YK_CAPTION_BYTES_MAX + TRAILER] = {
        0, 0, 0, 1, 6, 4, 0, 0xb5, 0, 0x31, 'G', 'A', '9', '4', 3, 0, 0xff};
    size_t size = yk_closed_captions_next(sei + AT_ENTRIES), total = AT_ENTRIES + size + TRAILER;
    int result = size == 0 ? 0 : av_grow_packet(packet, (int)total);

    if (size == 0 || result < 0) {
        return result;
    }
    sei[AT_SIZE] = (uint8_t)(total - AT_SIZE - 2); /* without that byte and the stop bit's */
    sei[AT_COUNT] = (uint8_t)(0x40 | size / ENTRY_SIZE);
    sei[total - 2] = 0xff;
    sei[total - 1] = 0x80;
    memmove(packet->data + total, packet->data, (size_t)packet->size - total);
    memcpy(packet->data, sei, total);
    return 0;
}
