/* yoke-snoop: the program that `yoke snoop` runs. It listens and shows what it receives; no code
 * in it can transmit. */
#include <stdio.h>
#include <unistd.h>

#include "base/descriptors.h"
#include "command/print.h"
#include "command/verbs.h"
#include "snooper/live.h"
#include "snooper/options.h"
#include "snooper/outputs.h"
#include "snooper/playback.h"
#include "snooper/silence.h"
#include "snooper/stdout.h"
#include "snooper/stream_socket.h"

/* All outputs. The screen is last: the others report their errors before it takes over the
 * terminal. */
static const struct yk_output *const outputs[] = {
    &yk_output_http,  &yk_output_lines, &yk_output_json,   &yk_output_topology,
    &yk_output_check, &yk_output_media, &yk_output_record, &yk_output_top,
};
#define OUTPUT_COUNT (sizeof outputs / sizeof outputs[0])

/* Receives from the network or reads a capture. Sets `at` to the time of its end. */
static bool receive_and_show(struct yk_snoop *snoop, const struct yk_options *options,
                             struct yk_timestamp *at, struct yk_refusal *why)
{
    bool is_capture = options->read != NULL;
    const volatile sig_atomic_t *interrupted = is_capture ? yk_playback_catch_signals() : NULL;
    bool good;

    *at = is_capture ? yk_playback_start() : yk_live_now();
    if (options->media) {
        yk_stream_reserve();
    }
    if (!yk_silence_seal(options->http, why)) {
        return false;
    }
    if (!(options->top && isatty(STDOUT_FILENO) == 1)) { /* ncurses draws the screen */
        yk_stdout_open(interrupted);
    }
    if (!yk_snoop_open(snoop, options, outputs, OUTPUT_COUNT, *at, why)) {
        return false;
    }
    if (is_capture) {
        return yk_playback_run(snoop, options->read, at, why);
    }
    good = yk_live_run(snoop, why);
    *at = yk_live_now();
    return good;
}

static int run(const struct yk_options *options)
{
    struct yk_snoop snoop = {.output_count = 0};
    struct yk_refusal why = {.exit = YK_EXIT_OK};
    struct yk_timestamp at;
    enum yk_exit status;

    if (!yk_snoop_options_check(options, &why)) {
        yk_print_error("%s", why.text);
        return (int)why.exit;
    }
    if (options->rules) {
        yk_check_list(options->json);
        return YK_EXIT_OK;
    }
    if (options->replaced_read != NULL) {
        yk_print_error("--read: %s is ignored, because only the last file is read; join captures "
                       "with mergecap",
                       options->replaced_read);
    }
    /* yk_verb_main reports an error of standard output. */
    if (!receive_and_show(&snoop, options, &at, &why) && !ferror(stdout)) {
        yk_print_error("%s", why.text);
    }
    yk_playback_stay(&snoop, at);
    yk_stdout_end();
    status = yk_snoop_close(&snoop, at);
    yk_stdout_finish();
    return (int)(why.exit != YK_EXIT_OK ? why.exit : status);
}

int main(int argc, char **argv)
{
    struct yk_verb verb = yk_verb_snoop;

    verb.run = run;
    yk_descriptors_fill();
    yk_signals_unblock();
    return yk_verb_main(&verb, argc - 1, argv + 1);
}
