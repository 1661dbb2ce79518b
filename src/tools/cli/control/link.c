/* link and unlink: tie a USB node to a screen or a video source. */
#include "cli/control/client.h"
#include "command/print.h"
#include "command/verbs.h"

static int run_link(const struct yk_options *options)
{
    struct yk_refusal why;
    json_t *answer = yk_client_put_device(
        options->words[0],
        json_pack("{s:o}", "belongs",
                  options->word_count > 1 ? json_string(options->words[1]) : json_null()),
        &why);
    int status = yk_client_status(answer, &why);

    if (answer != NULL && options->json) {
        yk_client_print_json(answer);
    } else if (status == YK_EXIT_OK) {
        yk_print(stdout, "%s is %s%s", yk_client_text(answer, "id", ""),
                 options->word_count > 1 ? "linked to " : "not linked",
                 yk_client_text(answer, "belongs", ""));
    }
    json_decref(answer);
    return status;
}

const struct yk_verb yk_verb_link = {
    .name = "link",
    .words = "NODE TARGET",
    .word_values = {YK_VALUE_NODE, YK_VALUE_NODE},
    .takes = YK_TAKES_JSON,
    .summary = "make USB devices follow a desk's screen",
    .about = "Links a desk's USB source to its screen, or a computer's USB port to its video\n"
             "source. NODE is the USB source or port. From the screen's next switch on, the\n"
             "control server gives the desk's devices to the computer that the screen shows.\n"
             "\n"
             "A USB source can instead be linked to a video source. It then goes to the port\n"
             "that follows a screen with that source. Only admins can change links.\n",
    .exit_statuses = YK_CLIENT_EXIT_STATUSES("success", "", ""),
    .run = run_link,
};

const struct yk_verb yk_verb_unlink = {
    .name = "unlink",
    .words = "NODE",
    .word_values = {YK_VALUE_NODE},
    .takes = YK_TAKES_JSON,
    .summary = "remove the link of a USB source or port",
    .about = "Removes a link that \"yoke link\" has set. Pairings do not change.\n",
    .exit_statuses = YK_CLIENT_EXIT_STATUSES("success", "", ""),
    .run = run_link,
};
