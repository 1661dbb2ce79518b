/* switch, undo and salvo: the verbs that have control switch screens. */
#include <string.h>

#include "cli/control/client.h"
#include "cli/control/results.h"
#include "command/print.h"
#include "command/verbs.h"

#define EXIT_STATUSES                                                                    \
    YK_CLIENT_EXIT_STATUSES("all screens acknowledged", ", or a screen did not respond", \
                            YK_CLIENT_EXIT_LOCKED)

/* Makes a call whose answer has a line for each screen. */
static int run_switching(const struct yk_options *options, const char *path, json_t *body)
{
    int status = YK_EXIT_OK;
    json_t *answer = yk_client_call(options, "POST", path, body, &status);

    if (answer != NULL) {
        status = yk_results_report(options, json_object_get(answer, "results"));
    }
    json_decref(answer);
    return status;
}

/* Returns a new body for the wall of the words from `first` on. Without --to, the last word is the
 * source. NULL: a word is not valid UTF-8. */
static json_t *wall_body(const struct yk_options *options, size_t first)
{
    json_t *screens = yk_client_words(options, first);

    if (options->to == NULL) {
        json_array_remove(screens, json_array_size(screens) - 1);
    }
    return json_pack("{s:o, s:s, s:o}", "screens", screens, "source",
                     options->to != NULL ? options->to : options->words[options->word_count - 1],
                     "wall", json_sprintf("%ux%u", options->wall_rows, options->wall_columns));
}

/* Without `partial`, the answer is one error about the screen that stops the wall. */
static int switch_wall(const struct yk_options *options)
{
    json_t *body;

    if (options->off || options->previous || (options->to == NULL && options->word_count < 2)) {
        return yk_client_usage(
            "SCREEN... SOURCE --wall LAYOUT, SCREEN... --to SOURCE --wall LAYOUT");
    }
    body = wall_body(options, 0);
    json_object_set(body, "dry", json_boolean(options->dry_run));
    return run_switching(options, "/switch", body);
}

/* Without `partial`, so that a locked screen does not leave half a wall. */
static int split_wall(const struct yk_options *options)
{
    if (options->off || options->previous || options->wall_rows != 0) {
        return yk_client_usage("WALL --split, WALL --split --to SOURCE");
    }
    return run_switching(options, "/switch",
                         json_pack("{s:o, s:s*, s:b, s:b}", "screens", yk_client_words(options, 0),
                                   "source", options->to, "split", true, "dry", options->dry_run));
}

static int run_switch(const struct yk_options *options)
{
    if (options->split) {
        return split_wall(options);
    }
    if (options->wall_rows != 0) {
        return switch_wall(options);
    }
    if ((options->to != NULL) + options->off + options->previous != 1) {
        for (size_t i = 1; i < options->word_count; i++) {
            if (strchr(options->words[i], '=') != NULL) {
                yk_print_error("%s: yoke switch changes only the source; for a setting, use "
                               "\"yoke set SCREEN KEY=VALUE\"",
                               options->words[i]);
                return YK_EXIT_USAGE;
            }
        }
        return yk_client_usage("--to SOURCE, --off, --previous");
    }
    return run_switching(options, "/switch",
                         json_pack("{s:o, s:o, s:b, s:b}", "screens", yk_client_words(options, 0),
                                   options->previous ? "previous" : "source",
                                   options->previous ? json_true()
                                   : options->off    ? json_null()
                                                     : json_string(options->to),
                                   "partial", true, "dry", options->dry_run));
}

static int run_undo(const struct yk_options *options)
{
    return run_switching(options, "/undo", json_object());
}

static void print_salvo(const json_t *salvo)
{
    const json_t *line;
    const char *id;
    size_t i;

    yk_print(stdout, "%s%s", yk_client_text(salvo, "name", ""),
             json_object_get(salvo, "gone") != NULL             ? ": removed"
             : json_is_true(json_object_get(salvo, "holds"))    ? " (takeover, running)"
             : json_is_true(json_object_get(salvo, "takeover")) ? " (takeover)"
                                                                : "");
    json_array_foreach (json_object_get(salvo, "lines"), i, line) {
        const json_t *source = json_object_get(line, "source");
        char text[YK_REFUSAL_MAX] = "";

        if (source != NULL || json_is_true(json_object_get(line, "previous"))) {
            yk_append(text, sizeof text, "", "to %s",
                      yk_client_text(line, "source",
                                     source != NULL ? "no source" : "the previous source"));
        }
        if (json_is_true(json_object_get(salvo, "takeover"))) { /* its message lasts to its end */
            json_t *message = json_object_get(json_object_get(line, "set"), "message");

            json_object_del(message, "for");
            json_object_del(message, "until");
        }
        yk_client_append_tile(text, line);
        yk_client_append_settings(text, json_object_get(line, "set"));
        yk_print(stdout, "    %s %s", yk_client_text(line, "screen", ""), text);
    }
    json_object_foreach (json_object_get(salvo, "channels"), id, line) {
        yk_print(stdout, "    %s tv_channel=%s", id, json_string_value(line));
    }
}

static int list_salvos(const struct yk_options *options)
{
    int status = YK_EXIT_OK;
    json_t *state = yk_client_call(options, "GET", "/state", NULL, &status),
           *salvos = json_object_get(state, "salvos");

    for (size_t i = 0; !options->json && i < json_array_size(salvos); i++) {
        print_salvo(json_array_get(salvos, i));
    }
    yk_client_print_notes(state);
    if (state != NULL && json_array_size(salvos) == 0) {
        yk_progress(
            "no presets defined; save the current routing with \"yoke preset --record NAME\"");
    }
    json_decref(state);
    return status;
}

static json_t *salvo_body(const struct yk_options *options)
{
    if (options->wall_rows != 0) {
        return wall_body(options, 1);
    }
    return json_pack("{s:o*, s:o*, s:o}", "settings", options->with_settings ? json_true() : NULL,
                     "record_channels", options->with_channels ? json_true() : NULL, "record",
                     options->word_count > 1 ? yk_client_words(options, 1) : json_pack("[s]", "*"));
}

static int run_salvo(const struct yk_options *options)
{
    bool is_wall = options->wall_rows != 0;
    char path[YK_CLIENT_PATH_MAX] = "";
    int status = YK_EXIT_OK;
    json_t *answer;

    if (options->list + options->records + options->remove + options->dry_run + is_wall > 1 ||
        options->list != (options->word_count == 0) ||
        (options->end && (options->list || options->records || options->remove || is_wall)) ||
        (!options->records && (options->with_settings || options->with_channels)) ||
        (is_wall ? options->word_count < 3 : !options->records && options->word_count > 1)) {
        return yk_client_usage(
            "NAME [--end] [--dry], --list, --record NAME [SCREEN...] [--settings] [--channels], "
            "NAME --remove, NAME SCREEN... SOURCE --wall LAYOUT");
    }
    if (options->list) {
        return list_salvos(options);
    }
    yk_client_append(path, "/salvos/", options->words[0]);
    if (!options->records && !options->remove && !is_wall) {
        yk_client_append(path, "/run", "");
        return run_switching(options, path,
                             json_pack("{s:b, s:b, s:b}", "partial", true, "dry", options->dry_run,
                                       "end", options->end));
    }
    answer = options->remove ? yk_client_call(options, "DELETE", path, NULL, &status)
                             : yk_client_call(options, "PUT", path, salvo_body(options), &status);
    if (answer != NULL && !options->json) {
        print_salvo(answer);
        yk_client_print_dependents(answer);
        yk_client_print_notes(answer);
    }
    json_decref(answer);
    return status;
}

const struct yk_verb yk_verb_switch = {
    .name = "switch",
    .words = "SCREEN...",
    .word_values = {YK_VALUE_SCREEN},
    .repeats = true,
    .takes = YK_TAKES_SWITCH | YK_TAKES_JSON,
    .summary = "switch screens through the control server",
    .about = "Switches screens through the local control server, using the account with your\n"
             "user name. Locks apply, and the switch is logged and can be undone.\n"
             "\n"
             "SCREEN is an ID, a display name, a quoted pattern such as 'bar-*', room:NAME, or\n"
             "the name of a video wall. One result is printed per screen. Locked or offline\n"
             "screens do not block the others.\n"
             "\n"
             "A named wall shows its new source as one picture, until --split gives each of\n"
             "its screens the whole picture. A locked screen blocks its wall.\n"
             "\n"
             "With --wall, the screens show one picture together, and the last word is the\n"
             "source unless --to is given. List the screens row by row from the top left. If\n"
             "one of them cannot join the wall, none is switched.\n",
    .exit_statuses = EXIT_STATUSES,
    .run = run_switch,
};

const struct yk_verb yk_verb_undo = {
    .name = "undo",
    .words = "",
    .takes = YK_TAKES_JSON,
    .summary = "undo your last switch",
    .about = "Reverts your last \"yoke switch\" or \"yoke preset\". Repeat the command to undo up\n"
             "to 20 switches from the last 12 hours. Screens that another user has since\n"
             "switched or locked are not changed.\n",
    .exit_statuses = EXIT_STATUSES,
    .run = run_undo,
};

const struct yk_verb yk_verb_preset = {
    .name = "preset",
    .words = "NAME [SCREEN...]",
    .word_values = {YK_VALUE_SALVO},
    .repeats = true,
    .needs_none = true,
    .takes = YK_TAKES_SALVO | YK_TAKES_JSON,
    .summary = "run, record or list presets",
    .about = "Runs a preset, a saved list of screens with their sources and settings. All\n"
             "screens switch at the same time, and one result is printed per screen, and one\n"
             "for its settings. To run a preset at set times, use \"yoke schedule\".\n"
             "\n"
             "--record includes video walls. \"NAME SCREEN... SOURCE --wall LAYOUT\" saves one\n"
             "wall as the preset NAME without switching.\n"
             "\n"
             "A preset that an admin has marked as a takeover passes locks, and holds its\n"
             "screens until --end, for at most 12 hours. A repeated start or end changes\n"
             "nothing, and prints nothing.\n",
    .exit_statuses = EXIT_STATUSES,
    .run = run_salvo,
};

const struct yk_verb yk_verb_salvo = {
    .name = "salvo",
    .words = "NAME [SCREEN...]",
    .word_values = {YK_VALUE_SALVO},
    .repeats = true,
    .needs_none = true,
    .takes = YK_TAKES_SALVO | YK_TAKES_JSON,
    .summary = "alias for preset",
    .about = "Alias for \"yoke preset\".\n",
    .exit_statuses = EXIT_STATUSES,
    .run = run_salvo,
};
