#include "snooper/outputs.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "base/file.h"
#include "command/print.h"
#include "snooper/capture.h"

static bool is_wanted(const struct yk_options *options)
{
    return options->record != NULL;
}

#define RECORDINGS_MAX 999 /* the most recordings with the same name */

static bool is_taken(const char *path)
{
    struct stat facts;

    return stat(path, &facts) == 0 && S_ISREG(facts.st_mode);
}

/* Chooses "site.pcap", or "site-2.pcap" and so on when that file exists: a service can record
 * again after a restart, and no recording is overwritten. With --read the name stays as it was
 * given. */
static void choose_path(char out[YK_PATH_MAX], const struct yk_options *options)
{
    const char *wanted = options->record;
    int most = options->read == NULL ? RECORDINGS_MAX : 1;
    const char *end = strrchr(yk_file_base(wanted), '.');
    int stem = (int)(end != NULL ? (size_t)(end - wanted) : strlen(wanted));

    snprintf(out, YK_PATH_MAX, "%s", wanted);
    for (int number = 2; number <= most && is_taken(out); number++) {
        snprintf(out, YK_PATH_MAX, "%.*s-%d%s", stem, wanted, number, end != NULL ? end : "");
    }
}

struct output {
    struct yk_capture_writer *writer;
};

static bool open_output(void *self, const struct yk_snoop *snoop, struct yk_refusal *why)
{
    struct output *output = self;
    struct yk_capture_group group = {.port = snoop->access.network.port};
    char path[YK_PATH_MAX];

    memcpy(group.ip, snoop->access.network.group, sizeof group.ip);
    choose_path(path, snoop->options);
    output->writer = yk_capture_create(path, group, why);
    if (output->writer != NULL && strcmp(path, snoop->options->record) != 0) {
        yk_print_error("%s: already exists; recording to %s instead", snoop->options->record, path);
    }
    return output->writer != NULL;
}

static void on_frame(void *self, const struct yk_snoop *snoop, struct yk_timestamp at,
                     const struct yk_received_frame *received)
{
    struct yk_datagram datagram = {received->raw, received->from};

    (void)snoop;
    yk_capture_add(((struct output *)self)->writer, &datagram, at.unix_ns);
}

static bool flush(void *self, const struct yk_snoop *snoop, struct yk_refusal *why)
{
    (void)snoop;
    return yk_capture_flush(((struct output *)self)->writer, why);
}

static enum yk_exit close_output(void *self, const struct yk_snoop *snoop, struct yk_timestamp at)
{
    struct yk_capture_writer *writer = ((struct output *)self)->writer;
    unsigned long long written = yk_capture_written(writer);
    char path[YK_PATH_MAX];
    struct yk_refusal why;

    (void)at;
    if (!snoop->started) {
        yk_capture_abandon(writer);
        return YK_EXIT_OK;
    }
    snprintf(path, sizeof path, "%s", yk_capture_path(writer));
    if (!yk_capture_finish(writer, &why)) {
        if (!snoop->over) { /* else the error was reported already */
            yk_print_error("%s", why.text);
        }
        return why.exit;
    }
    yk_print_error("%s: %llu datagrams recorded", path, written);
    return YK_EXIT_OK;
}

const struct yk_output yk_output_record = {
    .is_wanted = is_wanted,
    .size = sizeof(struct output),
    .open = open_output,
    .received = on_frame,
    .flush = flush,
    .close = close_output,
};
