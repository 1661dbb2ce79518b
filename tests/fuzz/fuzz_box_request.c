/* box_request - reads any bytes as a request to a box, as its reply and as its state. */
#include <stdlib.h>
#include <string.h>

#include "box/link/arguments.h"
#include "box/state.h"
#include "fuzz/fuzz.h"

static bool is_one_line(const char *line)
{
    return strchr(line, '\n') == line + strlen(line) - 1;
}

static FILE *open_empty(void)
{
    static char bytes[YK_BOX_MESSAGE_MAX + YK_BOX_PIECE_MAX];

    return fmemopen(bytes, sizeof bytes, "w+");
}

static bool is_same_json(const json_t *a, const json_t *b)
{
    return a == b || json_equal(a, b);
}

static bool is_same_payload(struct yk_box_payload a, struct yk_box_payload b)
{
    return a.size == b.size && (a.size == 0 || memcmp(a.bytes, b.bytes, a.size) == 0);
}

static void check_reply(const struct yk_box_reply *reply)
{
    FILE *file = open_empty();
    struct yk_box_reply again = {0};

    FUZZ_CHECK(yk_box_reply_send(file, reply) && fseek(file, 0, SEEK_SET) == 0 &&
                   yk_box_reply_receive(file, YK_BOX_THUMBNAIL, &again),
               "a sent reply arrives");
    FUZZ_CHECK(reply->error[0] != '\0' ? again.error[0] != '\0' && again.reason == reply->reason
                                       : is_same_json(reply->result, again.result) &&
                                             is_same_payload(reply->payload, again.payload),
               "a reply round-trips");
    yk_box_reply_clear(&again);
    fclose(file);
}

static void check_arguments(const json_t *object)
{
    struct values {
        struct yk_box_value node, offset, order, added;
    } values;
    static const struct yk_box_argument table[] = {
        YK_BOX_ARGUMENT(struct values, node, TEXT, REQUIRED, 1, 8),
        YK_BOX_ARGUMENT(struct values, offset, INTEGER, OPTIONAL, 0, 99),
        YK_BOX_ARGUMENT(struct values, order, ARRAY, OPTIONAL, 0, 2),
        YK_BOX_ARGUMENT(struct values, added, BOOLEAN, OPTIONAL, 0, 1),
        {0},
    };
    struct yk_box_reply reply = {0};

    if (!yk_box_arguments_read(&values, table, object, &reply)) {
        FUZZ_CHECK(reply.error[0] != '\0' && reply.reason == YK_BOX_INVALID, "a refusal says why");
        check_reply(&reply);
        return;
    }
    FUZZ_CHECK(strlen(values.node.text) <= 8 && strchr(values.node.text, '\n') == NULL &&
                   (uint64_t)values.offset.number <= 99 && json_array_size(values.order.array) <= 2,
               "accepted arguments are in range");
    FUZZ_CHECK(json_object_size(object) ==
                   1U + values.offset.is_given + values.order.is_given + values.added.is_given,
               "no argument is ignored");
}

static void check_request(const struct yk_box_request *request)
{
    FILE *file = open_empty();
    struct yk_box_request again = {0};

    FUZZ_CHECK(request->verb != YK_BOX_ADOPT ||
                   (yk_box_id_is_valid(request->box) && yk_box_key_is_valid(request->key.hex) &&
                    request->token[0] != '\0' && request->name[0] != '\0' && request->time_s > 0),
               "an accepted adoption has all its arguments");
    FUZZ_CHECK(strpbrk(request->name, "\r\n") == NULL &&
                   request->origin.address[strspn(request->origin.address, "0123456789.")] == '\0',
               "no value can add a line to a file");
    FUZZ_CHECK(request->payload.size == 0 || request->verb == YK_BOX_PUT, "root gets no payload");
    FUZZ_CHECK(yk_box_request_send(file, request) && fseek(file, 0, SEEK_SET) == 0 &&
                   yk_box_request_receive(file, &again, &(struct yk_refusal){0}),
               "a sent request is valid");
    FUZZ_CHECK(again.verb == request->verb && again.time_s == request->time_s &&
                   strcmp(again.box, request->box) == 0 &&
                   strcmp(again.token, request->token) == 0 &&
                   strcmp(again.name, request->name) == 0 &&
                   strcmp(again.key.hex, request->key.hex) == 0 &&
                   memcmp(&again.origin, &request->origin, sizeof again.origin) == 0 &&
                   is_same_json(again.arguments, request->arguments) &&
                   is_same_payload(again.payload, request->payload),
               "a request round-trips");
    check_arguments(request->arguments);
    yk_box_request_clear(&again);
    fclose(file);
}

static void check_state(const char *text, size_t size)
{
    struct yk_box_state state;
    struct yk_refusal why;
    char line[YK_BOX_LINE_MAX];

    if (yk_box_state_parse(&state, text, size, &why)) {
        FUZZ_CHECK(state.stage == YK_BOX_ADOPTED || strlen(state.code.text) == YK_BOX_CODE_LENGTH,
                   "a box has a code until it is adopted");
        yk_box_state_write(line, &state);
        FUZZ_CHECK(is_one_line(line), "a state is one line");
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    FILE *in = fmemopen((void *)data, size, "r");
    struct yk_box_request request;
    struct yk_box_reply reply;
    struct yk_refusal why;

    if (yk_box_request_receive(in, &request, &why)) {
        check_request(&request);
    } else {
        FUZZ_CHECK(strncmp(why.text, "request: ", 9) == 0, "a refusal names its place");
    }
    yk_box_request_clear(&request);
    FUZZ_CHECK(fseek(in, 0, SEEK_SET) == 0, "the input can be read again");
    if (yk_box_reply_receive(in, YK_BOX_THUMBNAIL, &reply)) {
        check_reply(&reply);
    }
    yk_box_reply_clear(&reply);
    fclose(in);
    check_state((const char *)data, size);
    return 0;
}
