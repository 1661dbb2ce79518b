/* lock: keeps others from switching screens. */
#include "cli/control/client.h"
#include "cli/print.h"
#include "cli/verbs.h"

static void call(const struct yk_options *options, const char *method, const char *path,
                 json_t *body, int *status)
{
    json_t *answer = yk_client_call(options, method, path, body, status),
           *locks = json_object_get(answer, "locks");
    char text[YK_REFUSAL_MAX];

    for (size_t i = 0; !options->json && i < json_array_size(locks); i++) {
        yk_print(stdout, "%s", yk_client_line(text, json_array_get(locks, i)));
    }
    json_decref(answer);
}

static int run_lock(const struct yk_options *options)
{
    int status = YK_EXIT_OK;

    if (options->end && options->minutes != 0) {
        return yk_client_usage("--minutes N, --end");
    }
    if (!options->end) {
        call(options, "PUT", "/locks",
             json_pack("{s:o, s:o*, s:s}", "screens", yk_client_words(options, 0), "minutes",
                       options->minutes != 0 ? json_integer(options->minutes) : NULL, "reason",
                       options->reason != NULL ? options->reason : ""),
             &status);
    }
    for (size_t i = 0; options->end && i < options->word_count && status != YK_EXIT_UNANSWERED;
         i++) {
        char path[YK_CLIENT_PATH_MAX] = "";
        int before = status;

        yk_client_append(path, "/locks/", options->words[i]);
        yk_client_append(path, "?reason=", options->reason);
        call(options, "DELETE", path, NULL, &status);
        status = before == YK_EXIT_NO ? before : status;
    }
    return status;
}

const struct yk_verb yk_verb_lock = {
    .name = "lock",
    .words = "SCREEN...",
    .word_values = {YK_VALUE_SCREEN},
    .repeats = true,
    .takes = YK_TAKES_LOCK | YK_TAKES_JSON,
    .summary = "let nobody else switch these screens for a time",
    .about =
        "Locks all these screens, or none: only your account switches them through control until\n"
        "the time is over. Run it again to renew. An admin can end another's lock with a reason.\n"
        "\"yoke pair\" is not stopped by a lock; the log shows that.\n",
    .exit_statuses = YK_CLIENT_EXIT_STATUSES("done", "", YK_CLIENT_EXIT_LOCKED),
    .run = run_lock,
};
