/* adopt: makes a waiting box a screen, or lists the waiting boxes. */
#include "cli/control/client.h"
#include "command/print.h"
#include "command/verbs.h"

#define TIME_LIMIT_S 240 /* the control server gives up earlier */

static int print_waiting(const struct yk_options *options, const json_t *boxes)
{
    const json_t *waiting = json_object_get(boxes, "waiting");
    const char *problem = yk_client_text(boxes, "problem", NULL);

    if (boxes == NULL) {
        yk_print_error("listing boxes requires an admin account with all rooms; run this as root");
        return YK_EXIT_NO;
    }
    if (problem != NULL) {
        yk_print_error("%s", problem);
        return YK_EXIT_NO;
    }
    for (size_t i = 0; i < json_array_size(waiting); i++) {
        const json_t *box = json_array_get(waiting, i);

        if (options->json) {
            yk_client_print_json(box);
        } else {
            yk_print(stdout, "%s  %s", yk_client_text(box, "id", ""),
                     yk_client_text(box, "address", ""));
        }
    }
    if (json_array_size(waiting) == 0 && !options->json) {
        yk_print(stdout, "no box is waiting for adoption");
    }
    return YK_EXIT_OK;
}

static int list_waiting(const struct yk_options *options)
{
    struct yk_refusal why;
    json_t *state = yk_client_ask("GET", "/state", NULL, &why);
    int status = yk_client_status(state, &why);

    if (status == YK_EXIT_OK) {
        status = print_waiting(options, json_object_get(state, "boxes"));
    }
    json_decref(state);
    return status;
}

static void print_adoption(const json_t *answer)
{
    const json_t *screen = json_object_get(answer, "screen");
    const char *room = yk_client_text(screen, "room", NULL);

    yk_print(stdout, "adopted %s at %s as screen %s%s%s", yk_client_text(answer, "id", ""),
             yk_client_text(answer, "address", ""), yk_client_text(screen, "name", ""),
             room != NULL ? " in room " : "", room != NULL ? room : "");
}

static int adopt(const struct yk_options *options)
{
    char code[YK_REFUSAL_MAX] = "";
    int status = YK_EXIT_OK;

    for (size_t i = 0; i < options->word_count; i++) {
        yk_append(code, sizeof code, " ", "%s", options->words[i]);
    }
    yk_client_set_time_limit(TIME_LIMIT_S, "or repeat this command");

    json_t *answer = yk_client_call(options, "POST", "/boxes",
                                    json_pack("{s:s, s:s?, s:s?, s:s?, s:s?}", "code", code, "name",
                                              options->name, "address", options->host, "room",
                                              options->room, "replaces", options->screen),
                                    &status);
    const char *problem = yk_client_text(answer, "problem", NULL);

    if (problem != NULL) {
        yk_print_error("%s", problem);
        status = YK_EXIT_NOT_YET;
    } else if (answer != NULL && !options->json) {
        print_adoption(answer);
    }
    json_decref(answer);
    return status;
}

static int run_adopt(const struct yk_options *options)
{
    bool is_named = options->name != NULL || options->screen != NULL;

    if (options->word_count == 0 && !is_named && options->host == NULL && options->room == NULL) {
        return list_waiting(options);
    }
    if (options->word_count > 0 && !is_named) {
        yk_print_error("--name: missing; name the new screen, or pass --replaces SCREEN");
        return YK_EXIT_USAGE;
    }
    if (options->word_count == 0 || (options->room != NULL && options->screen != NULL)) {
        return yk_client_usage("no arguments, CODE --name NAME [--room ROOM] [--address IP], CODE "
                               "--replaces SCREEN [--name NAME] [--address IP]");
    }
    return adopt(options);
}

const struct yk_verb yk_verb_adopt = {
    .name = "adopt",
    .words = "[CODE]",
    .word_values = {YK_VALUE_TEXT},
    .repeats = true,
    .needs_none = true,
    .takes = YK_TAKES_ADOPT | YK_TAKES_JSON,
    .summary = "make a waiting box a screen, or list such boxes",
    .about = "Adopts the box whose TV shows CODE: sends it the site key, and waits until it\n"
             "is a screen. Case, spaces and hyphens in the code are ignored. An interrupted\n"
             "adoption can be repeated. Requires an admin account with all rooms.\n"
             "\n"
             "  yoke adopt 7KQ2-M9XD-4TFB --name \"Bar left\" --room Bar\n"
             "  yoke adopt 7KQ2-M9XD-4TFB --replaces bar-1\n"
             "\n"
             "Without arguments, lists the waiting boxes. Discovering them requires\n"
             "avahi-daemon on this host; --address does not.\n",
    .exit_statuses = YK_CLIENT_EXIT_STATUSES("success", ", or no response",
                                             "  75  adopted, but the screen is not set up yet\n"),
    .run = run_adopt,
};
