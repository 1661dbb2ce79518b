#include "snooper/outputs.h"

#include <stdlib.h>

#include "base/build.h"
#include "base/listen.h"
#include "base/module.h"
#include "command/print.h"
#include "monitor/http_view.h"
#include "monitor/metrics.h"
#include "snooper/page.h"

#define HEARTBEAT (2 * YK_SECOND)
#define FRESH (100 * YK_MS)

struct output {
    struct yk_http_view view;
    const struct yk_http_table *table;
    struct yk_http *http;
    uint64_t woken;       /* number of the newest event that the server was told about */
    yk_time heartbeat_at; /* time of the last heartbeat */
};

static bool is_wanted(const struct yk_options *options)
{
    return options->http;
}

/* ---- content for the server */

static bool make_state(void *owner, FILE *out, struct yk_http_making *making)
{
    return yk_http_view_state(&((struct output *)owner)->view, out, making);
}

static bool make_metrics(void *owner, FILE *out, struct yk_http_making *making)
{
    const struct output *output = owner;
    struct yk_http_counts counts = output->table->counts(output->http);

    return yk_http_view_metrics(&output->view, &counts, out, making);
}

static void heartbeat(struct output *output, yk_time now)
{
    output->heartbeat_at = now;
    yk_http_view_heartbeat(&output->view);
}

static void begin_stream(void *owner, struct yk_http_cursor *cursor, const char *after)
{
    struct output *output = owner;

    if (output->view.at.now >=
        output->heartbeat_at + FRESH) { /* a new client begins with a current heartbeat */
        heartbeat(output, output->view.at.now);
    }
    yk_event_log_follow(&output->view.event_log, cursor, after);
}

static size_t read_stream(void *owner, struct yk_http_cursor *cursor, char *out)
{
    const struct output *output = owner;

    return yk_event_log_read(&output->view.event_log, cursor, out);
}

static const struct yk_http_document documents[] = {
    {"/api/v1/state", "application/json", make_state},
    {YK_METRICS_PATH, YK_METRICS_TYPE, make_metrics},
};

/* ---- the output */

static bool serve(struct output *output, const struct yk_options *options, struct yk_refusal *why)
{
    struct yk_http_content content = {.owner = output,
                                      .names = &options->http_names,
                                      .names_option = "--http-name HOST",
                                      .files = yk_page_files,
                                      .file_count = yk_page_file_count,
                                      .documents = documents,
                                      .document_count = sizeof documents / sizeof documents[0],
                                      .stream_path = "/api/v1/events",
                                      .stream_begin = begin_stream,
                                      .stream_read = read_stream};
    struct yk_endpoint endpoint = options->http_at;
    char text[YK_ENDPOINT_TEXT_MAX];
    int listener;

    output->table = yk_module_table(YK_HTTP_MODULE, sizeof *output->table, why);
    if (output->table == NULL || (listener = yk_listen(&endpoint, "--http", why)) < 0 ||
        (output->http = output->table->open(&content, listener, why)) == NULL) {
        return false;
    }
    yk_print_error(
        "http://%s/ shows this site's status%s", yk_endpoint_text(text, &endpoint),
        yk_endpoint_is_loopback(&endpoint) ? "" : ", open to anyone who can reach this address");
    return true;
}

static enum yk_exit close_output(void *self, const struct yk_snoop *snoop, struct yk_timestamp at)
{
    struct output *output = self;

    (void)snoop;
    (void)at;
    if (output->http != NULL) {
        output->table->close(output->http);
    }
    yk_http_view_fini(&output->view);
    return YK_EXIT_OK;
}

static bool open_output(void *self, const struct yk_snoop *snoop, struct yk_refusal *why)
{
    struct output *output = self;

    output->view = (struct yk_http_view){.observer = snoop->observer,
                                         .reception = &snoop->reception,
                                         .source = "snooper",
                                         .program = "yoke-snoop",
                                         .commit = yk_build_commit};
    if (!yk_http_view_init(&output->view, why) || !serve(output, snoop->options, why)) {
        close_output(output, snoop, output->view.at);
        return false;
    }
    return true;
}

static void set_time(struct output *output, struct yk_timestamp at)
{
    if (output->view.started.now == 0) {
        output->view.started = at;
    }
    output->view.at = at;
}

static void on_frame(void *self, const struct yk_snoop *snoop, struct yk_timestamp at,
                     const struct yk_received_frame *received)
{
    struct output *output = self;

    (void)snoop;
    (void)at;
    yk_rates_receive(&output->view.rates, received);
}

static void changed(void *self, const struct yk_snoop *snoop, struct yk_timestamp at,
                    const struct yk_change *change)
{
    (void)snoop;
    yk_http_view_changed(&((struct output *)self)->view, at, change);
}

static bool flush(void *self, const struct yk_snoop *snoop, struct yk_refusal *why)
{
    struct output *output = self;
    bool heartbeats = snoop->passed.now >= output->heartbeat_at + HEARTBEAT;

    (void)why;
    set_time(output, snoop->passed);
    yk_rates_pass(&output->view.rates, snoop->passed.now);
    if (heartbeats) {
        heartbeat(output, snoop->passed.now);
    }
    if (heartbeats || output->woken != output->view.event_log.newest) {
        output->woken = output->view.event_log.newest;
        output->table->wake(output->http);
    }
    return true;
}

static yk_time deadline(const void *self)
{
    return ((const struct output *)self)->heartbeat_at + HEARTBEAT;
}

static int descriptor(const void *self)
{
    const struct output *output = self;

    return output->table->descriptor(output->http);
}

static bool ready(void *self, const struct yk_snoop *snoop, struct yk_timestamp at)
{
    struct output *output = self;

    (void)snoop;
    set_time(output, at);
    output->table->run(output->http);
    return true;
}

const struct yk_output yk_output_http = {
    .is_wanted = is_wanted,
    .size = sizeof(struct output),
    .open = open_output,
    .received = on_frame,
    .changed = changed,
    .flush = flush,
    .deadline = deadline,
    .descriptor = descriptor,
    .ready = ready,
    .close = close_output,
};
