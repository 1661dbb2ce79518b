#include "snooper/options.h"

#include <string.h>

/* Returns the option that decides what is shown on the screen or standard output; NULL: the
 * default lines. `count` gets the number of such options, of which only one is allowed. */
static const char *output_of(const struct yk_options *options, size_t *count)
{
    const struct {
        const char *name;
        bool wanted;
    } outputs[] = {{"--topology", options->topology != YK_TOPOLOGY_NONE},
                   {"--check", options->check},
                   {"--media", options->media},
                   {"--top", options->top}};
    const char *first = NULL;

    *count = 0;
    for (size_t i = 0; i < sizeof outputs / sizeof outputs[0]; i++) {
        if (outputs[i].wanted) {
            first = first == NULL ? outputs[i].name : first;
            (*count)++;
        }
    }
    return first;
}

static bool check_outputs(const struct yk_options *options, struct yk_refusal *why)
{
    size_t count;
    const char *output = output_of(options, &count);

    if (count > 1) {
        return yk_refuse(
            why, YK_EXIT_USAGE,
            "%s: --top, --topology, --check and --media are mutually exclusive; use one of them",
            output);
    }
    if (count > 0 && options->history) {
        return yk_refuse(why, YK_EXIT_USAGE,
                         "--history cannot be combined with %s; use one of them", output);
    }
    if (count > 0 && !options->media && options->quiet) {
        return yk_refuse(why, YK_EXIT_USAGE, "-q cannot be combined with %s; use one of them",
                         output);
    }
    if (options->topology != YK_TOPOLOGY_NONE && options->json) {
        return yk_refuse(why, YK_EXIT_USAGE,
                         "--json cannot be combined with --topology; use --topology json");
    }
    if (options->top && options->json) {
        return yk_refuse(why, YK_EXIT_USAGE,
                         "--json cannot be combined with --top; use one of them");
    }
    if (options->media && options->read != NULL) {
        return yk_refuse(why, YK_EXIT_USAGE,
                         "--read cannot be combined with --media; use one of them");
    }
    return true;
}

bool yk_snoop_options_check(const struct yk_options *options, struct yk_refusal *why)
{
    if (options->rules && !options->check) {
        return yk_refuse(why, YK_EXIT_USAGE, "--rules requires --check; specify both");
    }
    if (options->http_names.count > 0 && !options->http) {
        return yk_refuse(why, YK_EXIT_USAGE, "--http-name requires --http; specify both");
    }
    if (options->record != NULL && strcmp(options->record, "-") == 0) {
        return yk_refuse(why, YK_EXIT_USAGE,
                         "--record: cannot write to standard output; specify a file name");
    }
    if (options->read != NULL && options->http) {
        return yk_refuse(why, YK_EXIT_USAGE,
                         "--http cannot be combined with --read; use one of them");
    }
    return check_outputs(options, why);
}
