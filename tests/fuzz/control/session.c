#include "fuzz/control/session.h"

#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "fuzz/control/site.h"
#include "fuzz/fuzz.h"

#define TURNS_MAX 100000
#define TURN (20 * YK_MS)

static uv_loop_t loop;
static struct yk_panels panels;
static char *replies;
static size_t replies_size;

static void step(void *owner, struct yk_control_input *input)
{
    (void)owner;
    json_array_append(bar.answers, json_null());
    bar_step(*input);
}

static void on_answer(uint64_t ticket, const json_t *answer)
{
    json_t *copy = json_deep_copy(answer);

    yk_panel_answer(LIST_FIRST(&panels.list),
                    &(struct yk_control_effect){.ticket = ticket, .json = copy});
    json_decref(copy);
}

/* Returns the client's socket. */
static int connect_as(const struct yk_dialect *dialect, const char *account)
{
    static struct yk_surfaces surfaces;
    static struct yk_panel_settings settings;
    int ends[2];

    FUZZ_CHECK(uv_loop_init(&loop) == 0 &&
                   socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends) == 0,
               "there are free descriptors");
    surfaces = (struct yk_surfaces){
        .loop = &loop, .step = step, .last_ticket = json_array_size(bar.answers)};
    settings = (struct yk_panel_settings){.name = "panel", .account = account};
    memset(&panels, 0, sizeof panels);
    panels.surface = (struct yk_surface){.name = settings.name, .all = &surfaces};
    panels.settings = &settings;
    panels.dialect = dialect;
    panels.matrix.control = bar.control;
    panels.matrix.account = account;
    bar.on_answer = on_answer;
    yk_panel_open(&panels, ends[0], "10.0.9.21");
    return ends[1];
}

static void take_turn(int client, FILE *out)
{
    struct yk_panel *panel = LIST_FIRST(&panels.list);
    char bytes[4096];
    ssize_t count;

    if (json_array_size(panel->requests) > 0) {
        bar_pass(TURN);
    }
    panel->quiet_until_ms = 0; /* that pause is in real time */
    yk_panel_serve(panel, true);
    uv_run(&loop, UV_RUN_NOWAIT);
    while ((count = read(client, bytes, sizeof bytes)) > 0) {
        FUZZ_CHECK(fwrite(bytes, 1, (size_t)count, out) == (size_t)count, "there is memory");
    }
}

static void converse(int client, struct yk_slice input, size_t piece, FILE *out)
{
    size_t sent = 0;

    for (unsigned turn = 0; !LIST_EMPTY(&panels.list); turn++) {
        size_t left = input.size - sent;
        ssize_t count = send(client, input.data + sent, left < piece ? left : piece, MSG_NOSIGNAL);

        FUZZ_CHECK(turn < TURNS_MAX, "every request is answered, and the connection ends");
        sent += count > 0 ? (size_t)count : 0;
        if (sent == input.size) {
            shutdown(client, SHUT_WR);
        }
        take_turn(client, out);
    }
}

const char *fuzz_panel_session(const struct yk_dialect *dialect, const uint8_t *data, size_t size)
{
    static const char *const accounts[] = {"ada", "anna", "sam", "vic"};
    static const size_t pieces[] = {4096, 64, 7, 1};
    const char *account;
    FILE *out;
    int client;

    if (size == 0) {
        return "";
    }
    free(replies);
    out = open_memstream(&replies, &replies_size);
    account = accounts[data[0] & 3];
    fuzz_site_open();
    client = connect_as(dialect, account);
    converse(client, (struct yk_slice){data + 1, size - 1}, pieces[data[0] >> 2 & 3], out);
    close(client);
    FUZZ_CHECK(fclose(out) == 0 && uv_loop_close(&loop) == 0, "no handle is left open");
    FUZZ_CHECK(strlen(replies) == replies_size && yk_utf8_valid(yk_slice_of(replies), NULL),
               "replies are UTF-8 without NUL");
    FUZZ_CHECK(!yk_text_is(account, "vic") || json_array_size(bar.intents) == 0,
               "a viewer switches nothing");
    for (size_t i = 0; yk_text_is(account, "anna") && i < json_array_size(bar.intents); i++) {
        FUZZ_CHECK(strncmp(json_string_value(json_array_get(bar.intents, i)), "tv-", 3) == 0,
                   "an account switches only the screens in its rooms");
    }
    return replies;
}
