/* lock: keeps others from switching screens. */
#include "cli/control/client.h"
#include "command/print.h"
#include "command/verbs.h"

/* Makes a call, and adds its locks to `all`, which becomes an error when one call is. */
static void call(json_t *all, const char *method, const char *path, json_t *body, int *status)
{
    struct yk_refusal why;
    json_t *answer = yk_client_ask(method, path, body, &why);
    int own = yk_client_status(answer, &why);

    *status = own == YK_EXIT_OK || *status == YK_EXIT_NO ? *status : own;
    json_array_extend(json_object_get(all, "locks"), json_object_get(answer, "locks"));
    (own == YK_EXIT_OK ? json_object_update_missing : json_object_update)(all, answer);
    json_decref(answer);
}

static json_t *request_of(const struct yk_options *options, bool is_dry)
{
    return json_pack("{s:o, s:o*, s:s, s:o*}", "screens", yk_client_words(options, 0), "minutes",
                     options->minutes != 0 ? json_integer(options->minutes) : NULL, "reason",
                     options->reason != NULL ? options->reason : "", "dry",
                     is_dry ? json_true() : NULL);
}

/* Prints nothing if the server refuses; the request for the lock then reports why. */
static void print_stopped_runs(const struct yk_options *options, double until)
{
    struct yk_refusal why;
    json_t *answer = yk_client_ask("PUT", "/locks", request_of(options, true), &why), *run;
    size_t i;

    json_array_foreach (json_object_get(answer, "runs"), i, run) {
        const char *fate = json_number_value(json_object_get(run, "waits_until")) <= until
                               ? "will not change these screens or their TV channel"
                           : json_is_true(json_object_get(run, "stops_channel"))
                               ? "will wait until the lock ends, but not change the TV channel"
                               : "will wait until the lock ends";

        yk_print(stdout, "schedule %s at %s %s", yk_client_text(run, "schedule", ""),
                 yk_client_text(run, "time_local", ""), fate);
    }
    json_decref(answer);
}

static int run_lock(const struct yk_options *options)
{
    char text[YK_REFUSAL_MAX];
    int status = YK_EXIT_OK;
    json_t *all, *locks;

    if (options->end && options->minutes != 0) {
        return yk_client_usage("--minutes N, --end");
    }
    locks = json_array();
    all = json_pack("{s:o}", "locks", locks);
    if (!options->end) {
        call(all, "PUT", "/locks", request_of(options, false), &status);
    }
    for (size_t i = 0; options->end && i < options->word_count && status != YK_EXIT_UNANSWERED;
         i++) {
        char path[YK_CLIENT_PATH_MAX] = "";

        yk_client_append(path, "/locks/", options->words[i]);
        yk_client_append(path, "?reason=", options->reason);
        call(all, "DELETE", path, NULL, &status);
    }
    if (options->json && json_object_get(all, "v") != NULL) {
        yk_client_print_json(all);
    }
    for (size_t i = 0; !options->json && i < json_array_size(locks); i++) {
        yk_print(stdout, "%s", yk_client_line(text, json_array_get(locks, i)));
    }
    if (!options->json && !options->end && status == YK_EXIT_OK) {
        print_stopped_runs(options,
                           json_number_value(json_object_get(json_array_get(locks, 0), "until")));
    }
    json_decref(all);
    return status;
}

const struct yk_verb yk_verb_lock = {
    .name = "lock",
    .words = "SCREEN...",
    .word_values = {YK_VALUE_SCREEN},
    .repeats = true,
    .takes = YK_TAKES_LOCK | YK_TAKES_JSON,
    .summary = "prevent others from switching screens",
    .about = "Locks the given screens; if one cannot be locked, none is. Until the lock\n"
             "expires, only your account can switch them through the control server. Run the\n"
             "command again to renew the lock. An admin can remove another user's lock by\n"
             "giving a reason.\n"
             "\n"
             "\"yoke pair\" ignores locks; such switches are marked in the log.\n",
    .exit_statuses = YK_CLIENT_EXIT_STATUSES("success", "", YK_CLIENT_EXIT_LOCKED),
    .run = run_lock,
};
