/* api - makes a sequence of API calls, one per line: "CALLER METHOD PATH BODY". Each is answered
 * once, an error changes nothing, rights hold, and the stored result loads again. */
#include <stdio.h>
#include <stdlib.h>

#include "control/body.h"
#include "control/core/model/laptop_link.h"
#include "control/core/model/state.h"
#include "fuzz/control/site.h"
#include "fuzz/fuzz.h"

#define CALLS_MAX 12
#define HASHES_MAX 4 /* of one call: the old and the new password, and spare ones */
#define SECRET "00112233445566778899aabbccddeeff"

/* The callers "token" and "session" come from the network with SECRET, which every new token and
 * session has. Any other word is the name of an account. */
static struct yk_caller caller_of(const char *word)
{
    struct yk_caller caller = {.surface = "fuzz", .address = "10.0.9.21"};

    if (yk_text_is(word, "token")) {
        caller.token = SECRET;
    } else if (yk_text_is(word, "session")) {
        caller.session = SECRET;
    } else {
        caller.account = caller.panel = word;
    }
    return caller;
}

static const json_t *call(const char *caller, const char *method, const char *path,
                          const char *text)
{
    struct yk_refusal why = {.text = ""};
    json_t *body = text != NULL ? yk_body_parse(text, strlen(text), &why) : json_object();
    uint64_t ticket = json_array_size(bar.answers) + 1;

    FUZZ_CHECK(body != NULL || why.text[0] != 0, "a body is refused with a cause");
    json_array_append(bar.answers, json_null());
    bar_step((struct yk_control_input){.kind = YK_CONTROL_CALL,
                                       .as.call = {.ticket = ticket,
                                                   .caller = caller_of(caller),
                                                   .method = method,
                                                   .path = path,
                                                   .body = body,
                                                   .body_problem = why.text,
                                                   .secret = SECRET}});
    json_decref(body);
    for (unsigned i = 0; i < HASHES_MAX; i++) {
        bar_pass(2 * bar.disk_time);
        if (bar.control->hashing != 0) {
            bar_step((struct yk_control_input){.kind = YK_CONTROL_HASHED, .as.hash = "$fuzz"});
        }
    }
    return bar_wait(ticket);
}

static void check_answer(const json_t *answer)
{
    json_int_t status = yk_integer_of(answer, "status");

    FUZZ_CHECK(json_is_object(answer), "every call is answered");
    FUZZ_CHECK(status == 200 || (status >= 400 && yk_text_of(answer, "error") != NULL &&
                                 yk_text_of(answer, "text") != NULL),
               "an error has a code and a message");
}

static void run_line(char *line)
{
    const char *caller = strsep(&line, " "), *method = strsep(&line, " "),
               *path = strsep(&line, " ");
    bool is_viewer =
        yk_text_is(yk_text_of(yk_record(bar.control, "accounts", caller), "role"), "viewer") &&
        caller_of(caller).account != NULL;
    unsigned tunes = bar_node("sat")->tunes;
    json_t *before, *after;
    const json_t *answer;

    if (path == NULL || !yk_utf8_valid(yk_slice_of(caller), NULL)) {
        return;
    }
    before = fuzz_site_records();
    json_array_clear(bar.intents);
    answer = call(caller, method, path, line);
    check_answer(answer);
    after = fuzz_site_records();
    if (yk_integer_of(answer, "status") != 200 || yk_text_is(method, "GET")) {
        FUZZ_CHECK(json_equal(before, after), "an error or a GET changes no record");
        FUZZ_CHECK(json_array_size(bar.intents) == 0, "an error or a GET switches nothing");
    }
    FUZZ_CHECK(!is_viewer || json_array_size(bar.intents) == 0, "a viewer switches nothing");
    FUZZ_CHECK(!is_viewer || bar_node("sat")->tunes == tunes, "a viewer changes no TV channel");
    json_decref(before);
    json_decref(after);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct yk_laptop_report laptop = {.kind = YK_LAPTOP_CONNECTED,
                                            .source = yk_id_from("pc")};
    char *text = strndup((const char *)data, size), *rest = text;

    FUZZ_CHECK(text != NULL, "there is memory");
    fuzz_site_open();
    bar_step(
        (struct yk_control_input){.kind = YK_CONTROL_LAPTOP_REPORT, .as.laptop_report = &laptop});
    for (unsigned i = 0; i < CALLS_MAX && rest != NULL; i++) {
        run_line(strsep(&rest, "\n"));
    }
    free(text);
    bar_control(true);
    FUZZ_CHECK(yk_integer_of(call("root", "GET", "/accounts", NULL), "status") == 200 &&
                   yk_integer_of(call("root", "GET", "/state", NULL), "status") == 200,
               "what was stored loads again");
    return 0;
}
