/* stream - any datagrams to a screen's receiver: the output is whole packets, and a healthy stream
 * plays afterwards. Any bytes as a message between agent and player: read within bounds, and the
 * same when written and read again. */
#include <bitstream/mpeg/psi.h>
#include <stdlib.h>
#include <string.h>

#include "fuzz.h"
#include "screen/receiver.h"

#define DATAGRAM_MAX 1400

struct input {
    const uint8_t *data;
    size_t size;
};

static uint8_t next(struct input *input)
{
    if (input->size == 0) {
        return 0;
    }
    input->size--;
    return *input->data++;
}

static void copy(struct input *input, uint8_t *out, size_t size)
{
    for (size_t i = 0; i < size; i++) {
        out[i] = next(input);
    }
}

/* A PAT, a PMT, an H.264 keyframe and an AAC frame. */
enum { TABLES = 2, TEMPLATES = 4 };
static const uint8_t templates[TEMPLATES][YK_TS_SIZE] = {
    "\x47\x40\0\x10\0\0\xb0\x0d\0\1\xc1\0\0\0\1\xe0\x20",
    "\x47\x40\x20\x10\0\2\xb0\x1d\0\1\xc1\0\0\xe1\0\xf0\0\x1b\xe1\0\xf0\0\x0f\xe1\1\xf0\6\x0a\4eng",
    "\x47\x41\0\x10\0\0\1\xe0\0\0\x80\x80\5\x21\0\1\0\1\0\0\1\x09\xf0\0\0\1\x67...\0\0\1\x65\x88",
    "\x47\x41\1\x10\0\0\1\xc0\0\0\x80\x80\5\x21\0\1\0\1\xff\xf1",
};

/* A template with some bytes replaced. Tables get a valid CRC, which a fuzzer would never find. */
static void make_packet(struct input *input, size_t index, uint8_t *out)
{
    uint8_t *section = out + 5;

    memcpy(out, templates[index], YK_TS_SIZE);
    for (int edits = next(input) % 16; edits > 0; edits--) {
        size_t at = next(input) % 64;

        out[at] = next(input);
    }
    if (index < TABLES && psi_get_length(section) >= PSI_CRC_SIZE &&
        psi_get_length(section) <= out + YK_TS_SIZE - section - PSI_HEADER_SIZE) {
        psi_set_crc(section);
    }
}

/* Raw bytes, or packets with or without an RTP header. */
static size_t make_datagram(struct input *input, uint8_t *out)
{
    uint8_t kind = next(input);
    size_t size = 0;

    if (kind % 4 == 0) {
        size = next(input);
        copy(input, out, size);
        return size;
    }
    if ((kind & 16) != 0) {
        size = 12;
        memset(out, 0, size);
        out[0] = 0x80;
        copy(input, out + 1, 3);
    }
    for (size_t i = 0; i < kind % 8u; i++, size += YK_TS_SIZE) {
        if ((kind & 8) != 0) {
            make_packet(input, next(input) % TEMPLATES, out + size);
            continue;
        }
        memset(out + size, 0xff, YK_TS_SIZE);
        out[size] = 0x47;
        copy(input, out + size + 1, 5);
        copy(input, out + size + 6, next(input) % 32);
    }
    return size - (kind >= 128 && size > 0 ? next(input) % YK_TS_SIZE : 0);
}

/* Gives the bytes, which are taken out. */
static size_t check_read(struct yk_receiver *receiver)
{
    static uint8_t out[YK_RING_SIZE];
    size_t size = yk_remux_read(&receiver->remux, out, sizeof out);

    FUZZ_CHECK(size % YK_TS_SIZE == 0, "what can be read is whole packets");
    for (size_t i = 0; i < size; i += YK_TS_SIZE) {
        FUZZ_CHECK(out[i] == 0x47, "a packet begins as one");
    }
    return size;
}

/* Whatever was before: an encoder starts a healthy stream. */
static void check_picture_comes(struct yk_receiver *receiver, yk_time now)
{
    static const struct yk_address encoder = {.ip = {10, 0, 0, 7}, .port = 5000};
    uint8_t packet[YK_TS_SIZE] = {0};

    now += YK_SENDER_TIMEOUT;
    for (size_t i = 0; i < TEMPLATES; i++) {
        make_packet(&(struct input){0}, i, packet);
        (void)yk_receiver_handle(receiver, encoder, (struct yk_slice){packet, sizeof packet}, now);
    }
    FUZZ_CHECK(check_read(receiver) > 0, "a healthy stream plays at once");
}

static void check_stream(struct input input)
{
    static const yk_time steps[] = {0, 40 * YK_MS, 600 * YK_MS, 3 * YK_SECOND};
    static struct yk_receiver receiver;
    uint8_t datagram[DATAGRAM_MAX];
    yk_time now = YK_SECOND;

    yk_receiver_start(&receiver, (struct yk_preferences){
                                     .selection = {.program = input.size % 2, .language = "eng"}});
    while (input.size > 0) {
        uint8_t how = next(&input);
        struct yk_address from = {.ip = {10, 0, 0, how % 2}, .port = 5000};
        size_t size = make_datagram(&input, datagram);
        uint8_t *exact = malloc(size + 1); /* so that a sanitizer sees a read beyond it */
        struct yk_address heard = receiver.sender;
        yk_time heard_at = receiver.heard_at, pictures_at = receiver.pictures_at;

        FUZZ_CHECK(exact != NULL, "there is memory");
        memcpy(exact, datagram, size);
        now += steps[how / 2 % 4];
        (void)yk_receiver_handle(&receiver, from, (struct yk_slice){exact, size}, now);
        free(exact);
        FUZZ_CHECK(receiver.sender.ip[3] == heard.ip[3] || heard.port == 0 ||
                       now - heard_at >= YK_SENDER_TIMEOUT ||
                       now - pictures_at >= YK_PICTURES_TIMEOUT,
                   "a sender of pictures keeps its place");
        if (how >= 128) {
            (void)yk_receiver_tick(&receiver, now);
            (void)yk_receiver_supply(&receiver, now);
            yk_receiver_report(&receiver, &(struct yk_screen_facts){0}, now, now);
            check_read(&receiver);
        }
    }
    check_read(&receiver);
    check_picture_comes(&receiver, now);
}

static void check_message(struct yk_slice message)
{
    uint8_t out[YK_SCREEN_MESSAGE_MAX];
    struct yk_screen_facts facts, facts_again;
    struct yk_screen_request request, request_again;
    struct yk_screen_viewer viewer, viewer_again;
    size_t size;

    if (yk_screen_facts_read(&facts, message)) {
        size = yk_screen_facts_write(&facts, out);
        FUZZ_CHECK(yk_screen_facts_read(&facts_again, (struct yk_slice){out, size}),
                   "facts always fit");
        size = strlen(facts_again.trouble); /* it may have been shortened */
        if (facts.trouble[size] != '\0') {
            memset(facts.notice, 0, sizeof facts.notice);
        }
        memset(facts.trouble + size, 0, sizeof facts.trouble - size);
        FUZZ_CHECK(memcmp(&facts, &facts_again, sizeof facts) == 0,
                   "facts that were written are read as the same");
    }
    if (yk_screen_viewer_read(&viewer, message)) {
        size = yk_screen_viewer_write(&viewer, out);
        FUZZ_CHECK(yk_screen_viewer_read(&viewer_again, (struct yk_slice){out, size}) &&
                       viewer_again.state == viewer.state &&
                       strcmp(viewer_again.unplayable_video, viewer.unplayable_video) == 0,
                   "a viewer report that was written is read as the same");
    }
    if (yk_screen_request_read(&request, message)) {
        size = yk_screen_request_write(&request, out);
        FUZZ_CHECK(size == 0 ||
                       (yk_screen_request_read(&request_again, (struct yk_slice){out, size}) &&
                        request_again.order == request.order &&
                        strcmp(request_again.link.hex, request.link.hex) == 0),
                   "an order that was written is read as the same");
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    check_message((struct yk_slice){data, size});
    check_stream((struct input){data, size});
    return 0;
}
