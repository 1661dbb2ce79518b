/* box_request - reads any bytes as a request to a box, as its reply and as its state. */
#include <string.h>

#include "box/state.h"
#include "fuzz/fuzz.h"

static bool is_one_line(const char *line)
{
    return strchr(line, '\n') == line + strlen(line) - 1;
}

static void check_request(const char *text, size_t size)
{
    struct yk_box_request request;
    struct yk_refusal why = {.text = ""};
    char line[YK_BOX_LINE_MAX], again[YK_BOX_LINE_MAX];

    if (!yk_box_request_parse(&request, text, size, &why)) {
        FUZZ_CHECK(strncmp(why.text, "request: ", 9) == 0, "a refusal names its place");
        return;
    }
    FUZZ_CHECK(request.verb != YK_BOX_ADOPT ||
                   (yk_box_id_is_valid(request.box) && yk_box_key_is_valid(request.key.hex) &&
                    request.token[0] != '\0' && request.name[0] != '\0' && request.time_s > 0),
               "an accepted adoption has all its arguments");
    FUZZ_CHECK(strpbrk(request.name, "\r\n") == NULL &&
                   request.origin.address[strspn(request.origin.address, "0123456789.")] == '\0',
               "no value can add a line to a file");
    yk_box_request_write(line, &request);
    FUZZ_CHECK(is_one_line(line) && yk_box_request_parse(&request, line, strlen(line), &why),
               "a written request is one valid line");
    yk_box_request_write(again, &request);
    FUZZ_CHECK(strcmp(line, again) == 0, "a request round-trips");
}

static void check_reply(const char *text, size_t size)
{
    struct yk_box_reply reply;
    struct yk_refusal why;
    char line[YK_BOX_LINE_MAX];

    if (yk_box_reply_parse(&reply, text, size, &why)) {
        yk_box_reply_write(line, &reply);
        FUZZ_CHECK(is_one_line(line) && yk_box_reply_parse(&reply, line, strlen(line), &why),
                   "a reply round-trips");
    }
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
    check_request((const char *)data, size);
    check_reply((const char *)data, size);
    check_state((const char *)data, size);
    return 0;
}
