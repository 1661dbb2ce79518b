/* Gives the same bytes to a port and to a desk, as messages from the other end, and reads them as a
 * desk's media. */
#include "drivers/input/receiver.h"
#include "drivers/input/sender.h"
#include "drivers/input/settings.h"
#include "drivers/usbip/media.h"
#include "fuzz.h"

static struct yk_input_message received;
static yk_time now;
static bool may_have_keys;

static void send_message(void *owner, const struct yk_input_message *message)
{
    uint8_t bytes[YK_INPUT_MESSAGE_SIZE];
    struct yk_input_message again;

    (void)owner;
    yk_input_message_write(bytes, message);
    FUZZ_CHECK(yk_input_message_parse(&again, bytes), "only valid messages are sent");
    FUZZ_CHECK(message->type != YK_INPUT_REPORT, "a port that is not allowed gets no input");
}

static void present(void *owner, const struct yk_input_state *state)
{
    (void)owner;
    FUZZ_CHECK(received.type == YK_INPUT_REPORT && now - received.token <= YK_INPUT_AGE_MAX,
               "only fresh reports are presented");
    FUZZ_CHECK(!yk_input_has_key(state, 0), "the reserved key is never pressed");
    may_have_keys = true;
}

static void release(void *owner)
{
    (void)owner;
    may_have_keys = false;
}

static void check_media(struct yk_slice json)
{
    struct yk_link_endpoint desk = {0};
    struct yk_usbip_media media;
    struct yk_refusal why;

    if (yk_input_media_read(&desk, json, &why) == YK_FAULT_NONE) {
        FUZZ_CHECK(yk_usbip_host_is_valid(desk.host) && desk.port != 0, "the address is valid");
        FUZZ_CHECK(!yk_usbip_media_read(&media, json, &why), "no media suit both drivers");
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct yk_input_receiver receiver = {
        .send = send_message, .present = present, .release = release};
    struct yk_input_sender sender = {.send = send_message};
    uint8_t again[YK_INPUT_MESSAGE_SIZE];

    check_media((struct yk_slice){data, size});
    now = YK_SECOND;
    yk_id_parse(&sender.ports[0].id, yk_slice_of("stranger"));
    yk_input_sender_gate(&sender, YK_GATE_OPEN, "pc-1-input", now);
    yk_input_receiver_claim(&receiver, now);
    for (; size >= sizeof again; data += sizeof again, size -= sizeof again) {
        now += 60 * YK_MS;
        if (yk_input_message_parse(&received, data)) {
            bool suits_port = yk_input_receiver_receive(&receiver, &received, now);
            bool suits_desk = yk_input_sender_receive(&sender, &sender.ports[0], &received, now);

            FUZZ_CHECK(!(suits_port && suits_desk), "a message has one direction");
            yk_input_message_write(again, &received);
            FUZZ_CHECK(memcmp(again, data, sizeof again) == 0, "a message round-trips");
        } else {
            yk_input_receiver_tick(&receiver, now);
        }
    }
    yk_input_receiver_tick(&receiver, now + 2 * YK_INPUT_AGE_MAX);
    FUZZ_CHECK(!may_have_keys, "silence releases all keys");
    return 0;
}
