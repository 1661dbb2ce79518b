/* --topology: draws the graph at the end of the run. */
#include <errno.h>
#include <fcntl.h>
#include <spawn.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "command/print.h"
#include "snooper/outputs.h"
#include "snooper/topology.h"

extern char **environ;

/* Where the graph is written: to standard output, or to graphviz, which draws it there. */
struct output {
    FILE *out;
    pid_t painter; /* the process of graphviz; 0: none */
};

static bool is_wanted(const struct yk_options *options)
{
    return options->topology != YK_TOPOLOGY_NONE;
}

/* Starts graphviz before the run, so that a missing graphviz is reported at once and not at the
 * end. It gets its own process group, so that Control-C ends only the listening. */
static int start_painter(pid_t *painter, int input)
{
    char name[] = "dot", form[] = "-Tsvg";
    char *const arguments[] = {name, form, NULL};
    posix_spawn_file_actions_t actions;
    posix_spawnattr_t attributes;
    int error;

    posix_spawn_file_actions_init(&actions);
    posix_spawnattr_init(&attributes);
    posix_spawn_file_actions_adddup2(&actions, input, STDIN_FILENO);
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP);
    error = posix_spawnp(painter, arguments[0], &actions, &attributes, arguments, environ);
    posix_spawnattr_destroy(&attributes);
    posix_spawn_file_actions_destroy(&actions);
    return error;
}

static bool open_painter(struct output *output, struct yk_refusal *why)
{
    int ends[2];
    int error = pipe2(ends, O_CLOEXEC) == 0 ? start_painter(&output->painter, ends[0]) : errno;

    if (error != 0) {
        output->painter = 0;
        return yk_refuse(
            why, YK_EXIT_INTERNAL,
            "--topology svg: cannot start dot: %s; install graphviz, or use --topology dot",
            strerror(error));
    }
    close(ends[0]);
    output->out = fdopen(ends[1], "w");
    return output->out != NULL || yk_refuse(why, YK_EXIT_INTERNAL, "out of memory");
}

static bool open_output(void *self, const struct yk_snoop *snoop, struct yk_refusal *why)
{
    struct output *output = self;

    output->out = stdout;
    if (snoop->options->topology == YK_TOPOLOGY_SVG && !open_painter(output, why)) {
        return false;
    }
    if (!snoop->options->listen_given) {
        yk_progress("listening; press Ctrl+C to print the graph");
    }
    return true;
}

static void draw(const struct yk_topology *topology, enum yk_topology_form form, FILE *out)
{
    switch (form) {
    case YK_TOPOLOGY_TEXT:
        yk_topology_text(topology, out);
        break;
    case YK_TOPOLOGY_JSON:
        yk_topology_json(topology, out);
        break;
    case YK_TOPOLOGY_DOT:
    case YK_TOPOLOGY_SVG:
        yk_topology_dot(topology, out);
        break;
    case YK_TOPOLOGY_NONE:
        break;
    }
}

/* Waits until graphviz has ended. Returns false when it failed; it has printed the reason
 * itself. */
static bool wait_for_painter(struct output *output)
{
    int status = 0;

    fclose(output->out);
    while (waitpid(output->painter, &status, 0) < 0 && errno == EINTR) {}
    return WIFEXITED(status) && WEXITSTATUS(status) == 0;
}

static enum yk_exit draw_all(const struct output *output, const struct yk_snoop *snoop, yk_time now)
{
    struct yk_topology topology;
    char sum[YK_REFUSAL_MAX];

    if (!yk_topology_init(&topology, snoop, now)) {
        yk_print_error("out of memory");
        return YK_EXIT_INTERNAL;
    }
    draw(&topology, snoop->options->topology, output->out);
    yk_topology_fini(&topology);
    yk_snoop_sum(snoop, sum);
    yk_print_error("%s", sum);
    return YK_EXIT_OK;
}

static enum yk_exit close_output(void *self, const struct yk_snoop *snoop, struct yk_timestamp at)
{
    struct output *output = self;
    enum yk_exit status = snoop->started ? draw_all(output, snoop, at.now) : YK_EXIT_OK;

    if (output->painter != 0 && !wait_for_painter(output) && snoop->started) {
        yk_print_error(
            "--topology svg: dot failed; check its error message, or use --topology dot");
        status = YK_EXIT_INTERNAL;
    }
    return status;
}

const struct yk_output yk_output_topology = {
    .is_wanted = is_wanted,
    .size = sizeof(struct output),
    .open = open_output,
    .close = close_output,
};
