/* yoke - the tools, one verb each. The agent, the screen and the snooper are separate programs in
 * the same folder. */
#include <errno.h>
#include <libgen.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/descriptors.h"
#include "base/nearest.h"
#include "cli/complete.h"
#include "command/output.h"
#include "command/print.h"
#include "command/verbs.h"
#include "setup/setup.h"

#ifndef YK_LIBEXECDIR
#error "YK_LIBEXECDIR: where the programs beside yoke are installed"
#endif

static int run_complete(const struct yk_options *options);

static const struct yk_verb verb_complete = {
    .name = "complete",
    .words = "-- WORD...",
    .takes = YK_TAKES_REST,
    .about = "Generates shell completions. The WORDs are the command line without \"yoke\"; the\n"
             "last one is the word to complete and may be empty. Prints one candidate per\n"
             "line, followed by a tab and a description. Candidates never need quoting. The\n"
             "line \":files\" requests file name completion. Node IDs come from local agents.\n",
    .exit_statuses = "  0   success, even if there are no candidates\n"
                     "  64  invalid command line\n"
                     "  70  internal error, or cannot write to standard output\n"
                     "  77  the key file has unsafe permissions or ownership\n"
                     "  78  configuration, key or network error\n",
    .run = run_complete,
};

static const struct yk_verb *const verbs[] = {
    &yk_verb_list,     &yk_verb_pair,   &yk_verb_unpair,   &yk_verb_set,    &yk_verb_why,
    &yk_verb_identify, &yk_verb_add,    &yk_verb_change,   &yk_verb_remove, &yk_verb_scan,
    &yk_verb_replace,  &yk_verb_keygen, &yk_verb_invite,   &yk_verb_join,   &yk_verb_box,
    &yk_verb_control,  &yk_verb_switch, &yk_verb_undo,     &yk_verb_preset, &yk_verb_salvo,
    &yk_verb_schedule, &yk_verb_lock,   &yk_verb_link,     &yk_verb_unlink, &yk_verb_adopt,
    &yk_verb_account,  &yk_verb_alert,  &yk_verb_previews, &yk_verb_log,    &yk_verb_agent,
    &yk_verb_screen,   &yk_verb_relay,  &yk_verb_snoop,    &yk_verb_report, &yk_verb_version,
    &verb_complete,
};
#define VERB_COUNT (sizeof verbs / sizeof verbs[0])

/* A group of the help goes from its first verb to that of the next. */
static const struct {
    const struct yk_verb *first;
    const char *title;
} groups[] = {
    {&yk_verb_list, "Switch and check screens"},
    {&yk_verb_add, "Set up nodes and hosts"},
    {&yk_verb_control, "With the control server (web UI, presets, schedules)"},
    {&yk_verb_agent, "Services and diagnostics"},
};

/* What other programs call a command. */
static const struct {
    const char *word, *command;
} synonyms[] = {
    {"status", "list"},
    {"ls", "list"},
    {"show", "list"},
    {"rm", "remove"},
    {"delete", "remove"},
    {"create", "add"},
    {"edit", "change"},
    {"play", "pair"},
    {"connect", "pair"},
    {"top", "snoop --top"},
    {"history", "snoop --history"},
};

static int run_complete(const struct yk_options *options)
{
    return yk_complete(verbs, VERB_COUNT, options->rest, options->rest_count);
}

static void print_help(FILE *out)
{
    fprintf(out, "usage: yoke COMMAND [arguments]\n"
                 "\n"
                 "Route HDMI and USB sources to screens over an IP network.\n"
                 "\n"
                 "To show a test pattern on this host's display, with yoke's packages:\n"
                 "  $ sudo yoke add screen tv\n"
                 "  $ sudo yoke add source pattern --from test\n"
                 "  $ sudo yoke pair tv pattern\n"
                 "By hand, with copies of the node files examples/cam.json and examples/tv.json:\n"
                 "  $ yoke keygen site.psk                     once, beside those files\n"
                 "  $ yoke agent --commission --config FILE    once for each node\n"
                 "  $ yoke agent --config FILE                 run the node\n"
                 "  $ yoke snoop --history --config FILE       see what happens\n");
    for (size_t i = 0; i < VERB_COUNT; i++) {
        char left[64];

        for (size_t j = 0; j < sizeof groups / sizeof groups[0]; j++) {
            if (groups[j].first == verbs[i]) {
                fprintf(out, "\n%s:\n", groups[j].title);
            }
        }
        snprintf(left, sizeof left, "%s %s", verbs[i]->name, verbs[i]->words);
        if (verbs[i]->summary != NULL) {
            fprintf(out, "  %-28s %s\n", left, verbs[i]->summary);
        }
    }
    fprintf(out, "\n"
                 "Run \"yoke help COMMAND\" for details.\n");
}

/* Replaces this process with the verb's program: the one in the same folder, so that a build
 * tree uses its own, else the installed one. Returns only when neither can be started. */
static int run_program(const struct yk_verb *verb, char **arguments)
{
    char self[PATH_MAX], path[PATH_MAX + 64];
    ssize_t size = readlink("/proc/self/exe", self, sizeof self - 1);

    arguments[0] = (char *)verb->program; /* the name that ps shows; execv does not write to it */
    if (size > 0) {
        self[size] = '\0';
        snprintf(path, sizeof path, "%s/%s", dirname(self), verb->program);
        execv(path, arguments);
    }
    snprintf(path, sizeof path, "%s/%s", YK_LIBEXECDIR, verb->program);
    execv(path, arguments);
    yk_print_error(
        "%s: %s: %s; install the package that has %s, or put it beside yoke (\"%s\" builds it)",
        verb->name, path, strerror(errno), verb->program,
        verb == &yk_verb_screen ? "make screen" : "make");
    return YK_EXIT_INTERNAL;
}

static int refuse_verb(const char *name)
{
    const char *known[VERB_COUNT];
    const char *nearest;

    for (size_t i = 0; i < VERB_COUNT; i++) {
        known[i] = verbs[i]->name;
    }
    nearest = yk_nearest(name, known, VERB_COUNT);
    for (size_t i = 0; i < sizeof synonyms / sizeof synonyms[0]; i++) {
        nearest = strcmp(name, synonyms[i].word) == 0 ? synonyms[i].command : nearest;
    }
    if (nearest != NULL) {
        yk_print_error("%s: unknown command; did you mean %s?", name, nearest);
    } else {
        yk_print_error("%s: unknown command; see yoke --help", name);
    }
    return YK_EXIT_USAGE;
}

static int run(const char *name, int count, char **arguments)
{
    for (size_t i = 0; i < VERB_COUNT; i++) {
        if (strcmp(name, verbs[i]->name) != 0) {
            continue;
        }
        if (verbs[i]->program != NULL) {
            return run_program(verbs[i], arguments + 1);
        }
        signal(SIGPIPE, SIG_IGN); /* a write to a closed pipe then fails and is reported */
        return yk_verb_main(verbs[i], count - 2, arguments + 2);
    }
    return refuse_verb(name);
}

int main(int argc, char **argv)
{
    const char *name = argc > 1 ? argv[1] : "";

    yk_descriptors_fill();
    yk_signals_unblock();
    if (argc < 2) {
        print_help(stderr);
        return YK_EXIT_USAGE;
    }
    if (strcmp(name, "help") == 0 && argc > 2 && argv[2][0] != '-' && strcmp(argv[2], name) != 0) {
        return run(argv[2], 3, (char *[]){argv[0], argv[2], (char[]){"--help"}, NULL});
    }
    if (strcmp(name, "--help") == 0 || strcmp(name, "-h") == 0 || strcmp(name, "help") == 0) {
        yk_output_watch();
        print_help(stdout);
        return yk_output_finish(YK_EXIT_OK);
    }
    return run(strcmp(name, "--version") == 0 ? "version" : name, argc, argv);
}
