#include "cli/control/results.h"

#include "cli/control/client.h"
#include "command/print.h"

static const struct outcome {
    const char *word, *in_dry_run;
    enum yk_exit status;
} outcomes[] = {
    {"saved", "will switch", YK_EXIT_OK},
    {"active", "there already", YK_EXIT_OK},
    {"pending", "", YK_EXIT_OK},
    {"error", "", YK_EXIT_OK},
    {"skipped", "will skip", YK_EXIT_OK},
    {"locked", "will stay", YK_EXIT_NOT_YET},
    {"waiting", "will wait", YK_EXIT_UNANSWERED},
    {"unanswered", "will stay", YK_EXIT_UNANSWERED},
    {NULL, "will stay", YK_EXIT_NO},
};

int yk_results_report(const struct yk_options *options, const json_t *results)
{
    int status = YK_EXIT_OK;
    const json_t *line;
    const char *last_lock = "";
    char text[YK_REFUSAL_MAX];
    size_t i;

    json_array_foreach (results, i, line) {
        const char *word = yk_client_text(line, "outcome", "");
        const struct outcome *outcome = outcomes;

        while (outcome->word != NULL && strcmp(outcome->word, word) != 0) {
            outcome++;
        }
        /* If a failed release stops a move, the line of the new port says so. */
        if (outcome->status != YK_EXIT_OK && json_object_get(line, "released") == NULL) {
            status = status == YK_EXIT_OK || status == (int)outcome->status ? (int)outcome->status
                                                                            : YK_EXIT_NO;
        }
        if (!options->json) {
            yk_print(stdout, "%s: %s", options->dry_run ? outcome->in_dry_run : word,
                     yk_client_line(text, line));
        }
    }
    fflush(stdout);
    json_array_foreach (results, i, line) {
        if (json_object_get(line, "by") != NULL &&
            strcmp(last_lock, yk_client_text(line, "text", "")) != 0) {
            last_lock = yk_client_text(line, "text", "");
            if (json_is_true(json_object_get(line, "takeover"))) {
                yk_print_error("%s; an operator of all rooms can run: yoke preset \"%s\" --end",
                               last_lock, yk_client_text(line, "by", ""));
            } else {
                yk_print_error("%s; its owner or an admin can run: yoke lock %s --end", last_lock,
                               yk_client_text(line, "holder", yk_client_text(line, "screen", "")));
            }
        }
    }
    return status;
}
