/* previews: says which sources have a preview, or turns one on or off. */
#include <string.h>

#include "cli/control/client.h"
#include "command/print.h"
#include "command/verbs.h"

#define USAGE "previews [SOURCE on|off|auto]"

static void print_source(const json_t *source, int width)
{
    const json_t *choice = json_object_get(source, "preview");

    yk_print(stdout, "%-*s  %-4s  %s", width, yk_client_text(source, "id", ""),
             json_is_true(choice)    ? "on"
             : json_is_false(choice) ? "off"
                                     : "auto",
             yk_client_text(json_object_get(source, "preview_status"), "text", "no known problem"));
}

static int list_previews(const struct yk_options *options)
{
    struct yk_refusal why;
    json_t *state = yk_client_ask("GET", "/state", NULL, &why), *source;
    const json_t *sources = json_object_get(state, "sources");
    int status = yk_client_status(state, &why), width = 0;
    size_t i;

    json_array_foreach (sources, i, source) {
        int size = (int)strlen(yk_client_text(source, "id", ""));

        width = size > width ? size : width;
    }
    json_array_foreach (sources, i, source) {
        if (strcmp(yk_client_text(source, "kind", ""), "hdmi") != 0) {
            continue;
        }
        if (options->json) {
            yk_client_print_json(source);
        } else {
            print_source(source, width);
        }
    }
    json_decref(state);
    return status;
}

static int set_preview(const struct yk_options *options, const char *source, const char *word)
{
    json_t *choice = strcmp(word, "on") == 0     ? json_true()
                     : strcmp(word, "off") == 0  ? json_false()
                     : strcmp(word, "auto") == 0 ? json_null()
                                                 : NULL;
    char path[YK_CLIENT_PATH_MAX] = "";
    int status = YK_EXIT_OK;
    json_t *answer;

    if (choice == NULL) {
        yk_print_error("\"%s\": invalid preview setting; use on, off or auto", word);
        return YK_EXIT_USAGE;
    }
    yk_client_append(path, "/sources/", source);
    answer = yk_client_call(options, "PUT", path, json_pack("{s:o}", "preview", choice), &status);
    if (answer != NULL && !options->json) {
        print_source(answer, 0);
    }
    json_decref(answer);
    return status;
}

static int run_previews(const struct yk_options *options)
{
    if (options->word_count == 2) {
        return set_preview(options, options->words[0], options->words[1]);
    }
    return options->word_count == 0 ? list_previews(options) : yk_client_usage(USAGE);
}

const struct yk_verb yk_verb_previews = {
    .name = "previews",
    .words = "[SOURCE on|off|auto]",
    .word_values = {YK_VALUE_SOURCE, YK_VALUE_TEXT},
    .needs_none = true,
    .takes = YK_TAKES_JSON,
    .summary = "list the sources' previews, or turn one on or off",
    .about = "Lists each video source with its preview setting, and the reason if it has no\n"
             "preview. An admin can change the setting. \"auto\", the default, is on except for\n"
             "desktops, a desk's computers, and sources whose agent does not announce\n"
             "whether they are a desktop.\n"
             "\n"
             "  yoke previews lectern-pc on\n",
    .exit_statuses = YK_CLIENT_EXIT_STATUSES("success", "", ""),
    .run = run_previews,
};
