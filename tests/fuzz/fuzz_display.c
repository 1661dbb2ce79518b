/* display - reads any bytes as what a display sends. The first byte chooses the protocol: p (PJLink),
 * m (Samsung MDC), l (LG), s (Sony), c (CEC) or e (EDID). For the first four, two digits follow: the
 * request, and the bits of `enum variant`. */
#include <stdlib.h>
#include <string.h>

#include "display/cec_follower.h"
#include "display/edid.h"
#include "display/pjlink.h"
#include "display/signage.h"
#include "fuzz/fuzz.h"
#include "fuzz/tv/dialogue.h"
#include "screen/ports.h"

#define PASSWORD "open-sesame"
#define EDID_BLOCK 128

enum variant { HAS_INPUT = 1, HAS_PASSWORD = 2, IS_CLASS_2 = 4 };

static bool is_printable(const char *text)
{
    while (*text >= ' ' && *text <= '~') {
        text++;
    }
    return *text == '\0';
}

static bool contains(struct yk_slice bytes, const void *part, size_t size)
{
    return memmem(bytes.data, bytes.size, part, size) != NULL;
}

/* ---- displays on the network */

static void check_result(const struct yk_display_result *result, enum yk_display_request request)
{
    FUZZ_CHECK(result->fault == YK_FAULT_NONE || strstr(result->text, "; ") != NULL,
               "a fault has a cause and a remedy");
    FUZZ_CHECK(is_printable(result->raw), "raw answers are logged as printable text");
    FUZZ_CHECK(!result->is_accepted || request <= YK_REQUEST_SELECT, "only a command is accepted");
    FUZZ_CHECK(!result->is_on_other_input ||
                   (request == YK_REQUEST_READ && result->reading == YK_READING_ON),
               "only a read of a display that is on reports another input");
}

static bool is_pjlink_command_for(const char *line, enum yk_display_request request,
                                  const char *input)
{
    static const char *const queries[] = {"PJLINK 2\r", "%1POWR ?\r", "%1INPT ?\r", "%2INPT ?\r",
                                          "%1INST ?\r"};

    for (size_t i = 0; i < sizeof queries / sizeof *queries; i++) {
        if (strcmp(line, queries[i]) == 0) {
            return true;
        }
    }
    return (request == YK_REQUEST_ON && strcmp(line, "%1POWR 1\r") == 0) ||
           (request == YK_REQUEST_OFF && strcmp(line, "%1POWR 0\r") == 0) ||
           (request == YK_REQUEST_SELECT && input[0] != '\0' &&
            strcmp(line, input[1] == 'A' ? "%2INPT 3A\r" : "%1INPT 31\r") == 0);
}

/* Ignores case and NUL bytes, as the session does. */
static bool has_said(struct yk_slice answers, const char *part)
{
    char *text = calloc(answers.size + 1, 1), *end = text;
    bool is_found;

    FUZZ_CHECK(text != NULL, "there is memory");
    for (size_t i = 0; i < answers.size; i++) {
        *end = (char)answers.data[i];
        end += *end != '\0';
    }
    is_found = strcasestr(text, part) != NULL;
    free(text);
    return is_found;
}

static void check_pjlink(enum yk_display_request request, unsigned variant, struct yk_slice answers)
{
    static const char *const evidence[] = {[YK_READING_UNKNOWN] = "",
                                           [YK_READING_OFF] = "%1POWR=0",
                                           [YK_READING_ON] = "%1POWR=1",
                                           [YK_READING_TURNING_OFF] = "%1POWR=2",
                                           [YK_READING_TURNING_ON] = "%1POWR=3"};
    struct yk_display_settings settings = {.pjlink.password =
                                               variant & HAS_PASSWORD ? PASSWORD : NULL};
    const struct dialogue *dialogue;

    if (variant & HAS_INPUT) {
        memcpy(settings.pjlink.input, variant & IS_CLASS_2 ? "3A" : "31", sizeof "31");
    }
    dialogue = dialogue_run(&yk_display_pjlink, &settings, request, answers);
    check_result(&dialogue->result, request);
    FUZZ_CHECK(has_said(answers, evidence[dialogue->result.reading]),
               "a power state is one that the projector has reported");
    FUZZ_CHECK(strstr(dialogue->result.text, PASSWORD) == NULL || has_said(answers, PASSWORD),
               "no message reveals the password");
    for (size_t i = 0; i < dialogue->command_count; i++) {
        const char *line = dialogue->commands[i].bytes;
        size_t proof = strspn(line, "0123456789abcdef");

        FUZZ_CHECK(proof == 0 || ((proof == 32 || proof == 96) && has_said(answers, "PJLINK 1 ")),
                   "a proof is a digest, and follows a challenge");
        FUZZ_CHECK(is_pjlink_command_for(line + proof, request, settings.pjlink.input),
                   "only queries and the requested command are sent");
    }
}

static bool is_signage_command(const struct sent_command *sent,
                               const struct yk_signage_settings *settings,
                               enum yk_signage_topic topic, int value)
{
    uint8_t frame[YK_SIGNAGE_COMMAND_MAX];
    size_t size = settings->protocol->write(
        frame, &(struct yk_signage_message){.topic = topic, .id = settings->id, .value = value});

    return sent->size == size && memcmp(sent->bytes, frame, size) == 0;
}

/* The dialogue's buffer would hide a read past a frame's end, so this gives each its own block. */
static void check_first_frame(const struct yk_signage_protocol *protocol, struct yk_slice bytes)
{
    enum yk_signage_frame frame = YK_SIGNAGE_PARTIAL;
    struct yk_signage_message answer = {0};

    for (size_t size = 1; size <= bytes.size && frame == YK_SIGNAGE_PARTIAL; size++) {
        uint8_t *copy = malloc(size);

        FUZZ_CHECK(copy != NULL, "there is memory");
        FUZZ_CHECK(size <= 5 + UINT8_MAX, "no frame is longer than Samsung's longest");
        frame = protocol->read(&answer, (struct yk_slice){memcpy(copy, bytes.data, size), size});
        free(copy);
    }
    FUZZ_CHECK((unsigned)answer.id <= 0xfff && (unsigned)answer.value <= 0xfff,
               "an answer is within bounds");
}

static void check_signage(const char *type, enum yk_display_request request, unsigned variant,
                          struct yk_slice answers)
{
    const struct yk_signage_protocol *protocol = yk_signage_protocol_of(type);
    const struct yk_signage_settings settings = {.protocol = protocol,
                                                 .id = protocol->first_id,
                                                 .input = variant & HAS_INPUT ? protocol->hdmi[0]
                                                                              : YK_SIGNAGE_QUERY};
    const struct dialogue *dialogue = dialogue_run(
        &yk_display_signage, &(struct yk_display_settings){.signage = settings}, request, answers);
    int power = request <= YK_REQUEST_OFF ? request == YK_REQUEST_ON : YK_SIGNAGE_QUERY;
    int input = request == YK_REQUEST_SELECT ? settings.input : YK_SIGNAGE_QUERY;

    check_result(&dialogue->result, request);
    for (size_t i = 0; i < dialogue->command_count; i++) {
        const struct sent_command *sent = &dialogue->commands[i];

        FUZZ_CHECK(is_signage_command(sent, &settings, YK_SIGNAGE_POWER, YK_SIGNAGE_QUERY) ||
                       is_signage_command(sent, &settings, YK_SIGNAGE_INPUT, YK_SIGNAGE_QUERY) ||
                       is_signage_command(sent, &settings, YK_SIGNAGE_POWER, power) ||
                       is_signage_command(sent, &settings, YK_SIGNAGE_INPUT, input),
                   "only queries and the requested command are sent");
    }
    check_first_frame(protocol, answers);
}

/* ---- HDMI */

static void check_cec_reply(const struct yk_cec_follower *follower, const struct cec_msg *message,
                            const struct cec_msg *reply)
{
    FUZZ_CHECK(cec_msg_initiator(reply) == follower->logical, "a reply has our address");
    FUZZ_CHECK(cec_msg_opcode(message) != CEC_MSG_FEATURE_ABORT, "a refusal is not answered");
    if (cec_msg_opcode(reply) == CEC_MSG_ACTIVE_SOURCE) {
        FUZZ_CHECK(follower->is_active && !follower->is_displaced && cec_msg_is_broadcast(reply),
                   "only the selected source announces itself");
    } else {
        FUZZ_CHECK(!cec_msg_is_broadcast(message) && !cec_msg_is_broadcast(reply) &&
                       cec_msg_destination(reply) == cec_msg_initiator(message),
                   "other replies go to the sender of a directed message");
    }
}

static void check_cec_message(struct yk_cec_follower *follower, struct yk_slice bytes)
{
    struct cec_msg message = {.len = (uint32_t)bytes.size}, padded = message, reply, twin_reply;
    struct yk_cec_follower twin = *follower;
    bool was_active = follower->is_active, was_displaced = follower->is_displaced, has_reply;
    const uint8_t ours[] = {follower->physical >> 8, follower->physical & 0xff};

    memset(padded.msg, ours[0], sizeof padded.msg);
    memcpy(padded.msg, bytes.data, bytes.size);
    memcpy(message.msg, bytes.data, bytes.size);
    has_reply = yk_cec_follow(follower, &message, &reply);
    FUZZ_CHECK(yk_cec_follow(&twin, &padded, &twin_reply) == has_reply &&
                   twin.is_active == follower->is_active &&
                   twin.is_displaced == follower->is_displaced &&
                   twin.is_on_tv == follower->is_on_tv &&
                   yk_cec_hints_at_power(&padded) == yk_cec_hints_at_power(&message),
               "bytes after a message's end have no effect");
    FUZZ_CHECK(was_active || !follower->is_active || contains(bytes, ours, sizeof ours),
               "only a message with our address selects us");
    FUZZ_CHECK(!was_displaced || !has_reply || cec_msg_opcode(&reply) != CEC_MSG_ACTIVE_SOURCE ||
                   contains(bytes, ours, sizeof ours),
               "the choice of another input is not undone");
    if (has_reply) {
        check_cec_reply(follower, &message, &reply);
    }
}

/* Each message follows a byte with its size minus 1. */
static void check_cec(struct yk_slice bytes)
{
    struct yk_cec_follower follower = {.physical = 0x2100, .logical = CEC_LOG_ADDR_PLAYBACK_1};

    for (size_t at = 0; at < bytes.size;) {
        size_t size = 1U + bytes.data[at++] % CEC_MAX_MSG_SIZE;

        if (at + size <= bytes.size) {
            check_cec_message(&follower, (struct yk_slice){bytes.data + at, size});
        }
        at += size;
    }
}

static void check_edid(struct yk_slice edid)
{
    static struct yk_port port;
    uint16_t address = yk_edid_cec_address(edid);
    const uint8_t vendor_block[] = {0x03, 0x0c, 0x00, address >> 8, address & 0xff};
    uint8_t block[EDID_BLOCK] = {0};

    FUZZ_CHECK(address == YK_CEC_NO_ADDRESS ||
                   (address != 0 && contains(edid, vendor_block, sizeof vendor_block)),
               "an address comes from HDMI's vendor block, and is not the TV's own");
    yk_port_read_edid(&port, edid);
    FUZZ_CHECK(port.has_edid || port.tv[0] == '\0', "an invalid EDID gives no name");

    /* Mutations rarely keep the checksum, so this corrects it. */
    for (size_t i = 0; i < EDID_BLOCK - 1 && i < edid.size; i++) {
        block[i] = edid.data[i];
        block[EDID_BLOCK - 1] -= block[i];
    }
    yk_port_read_edid(&port, (struct yk_slice){block, sizeof block});
    FUZZ_CHECK(strlen(port.tv) <= 13 && is_printable(port.tv), "a name is short and printable");
    block[EDID_BLOCK - 1]++;
    yk_port_read_edid(&port, (struct yk_slice){block, sizeof block});
    FUZZ_CHECK(!port.has_edid, "a wrong checksum is noticed");
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size < 3) {
        return 0;
    }

    enum yk_display_request request = YK_REQUEST_ON + (uint8_t)(data[1] - '1') % YK_REQUEST_INSPECT;
    struct yk_slice rest = {data + 1, size - 1}, answers = {data + 3, size - 3};

    switch (data[0]) {
    case 'p':
        check_pjlink(request, data[2], answers);
        break;
    case 'm':
        check_signage("samsung", request, data[2], answers);
        break;
    case 'l':
        check_signage("lg", request, data[2], answers);
        break;
    case 's':
        check_signage("sony", request, data[2], answers);
        break;
    case 'c':
        check_cec(rest);
        break;
    case 'e':
        check_edid(rest);
        break;
    default:
        break;
    }
    return 0;
}
