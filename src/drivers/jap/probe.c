#include "drivers/jap/probe.h"

#include <arpa/inet.h>
#include <jansson.h>
#include <stdlib.h>
#include <sys/resource.h>

#include "drivers/jap/client.h"
#include "drivers/jap/firmware.h"
#include "drivers/jap/mismatch.h"
#include "drivers/jap/settings.h"

/* An unused address costs 3 s of ARP, so a /24 is queried in one round. More would risk the
 * kernel's default limit of 1024 neighbours. */
#define PARALLEL_MAX 256
#define DESCRIPTORS_PER_CLIENT 3 /* its socket, and libcurl's wake-up pair */
#define DESCRIPTORS_RESERVED 64

struct batch {
    uv_loop_t loop;
    struct yk_probe *probes;
    size_t count, started, done;
    yk_probe_progress *progress;
    struct yk_refusal *why;
    bool has_failed;
};

/* Works on one probe after another. */
struct worker {
    struct batch *batch;
    struct yk_probe *probe;
    struct yk_jap_client *client;
};

/* ---- reading the responses */

/* Converts a JSON string back to plain text. One that was cut is copied as it is. */
static void unquote(char out[YK_PROBE_WORD_MAX], const char *quoted)
{
    json_t *value = json_loads(quoted, JSON_DECODE_ANY, NULL);

    snprintf(out, YK_PROBE_WORD_MAX, "%s",
             json_is_string(value) ? json_string_value(value) : quoted);
    json_decref(value);
}

static void add_problem(struct yk_probe *probe, const char *text)
{
    yk_append(probe->problem, sizeof probe->problem, "; it also ", "%s", text);
}

static void read_device(struct yk_probe *probe, const struct yk_jap_device *device)
{
    char warning[YK_JAP_REASON_MAX];

    unquote(probe->model, device->model);
    unquote(probe->firmware, device->firmware);
    unquote(probe->mac, device->mac);
    unquote(probe->status, device->status);
    probe->parsed_mac = device->parsed_mac;
    probe->role = yk_jap_identity_of(device).role;
    probe->has_old_firmware = yk_jap_firmware_warning(device->firmware, warning);
    if (probe->has_old_firmware) {
        snprintf(probe->problem, sizeof probe->problem, "needs a firmware update: %s", warning);
    }
}

static void read_channel(struct yk_probe *probe, const struct yk_jap_answer *answer)
{
    if (answer->fate == YK_JAP_ANSWERED) {
        probe->channel = answer->channel;
        if (probe->role == YK_ROLE_PRODUCER && probe->channel == YK_JAP_PARK_CHANNEL) {
            add_problem(probe, "sends on the channel to which unpaired receivers are tuned by "
                               "default; choose another in its web interface");
        }
    } else if (!answer->is_declined) {
        add_problem(probe, answer->reason);
    } else if (!probe->has_old_firmware) {
        probe->seems_flexible = true;
        if (probe->role == YK_ROLE_PRODUCER) {
            add_problem(probe, "does not report its channel, as in Flexible mode; take the video "
                               "channel from its web interface");
        }
    }
}

/* A device that is not in multicast mode accepts channel commands, but they have no effect. */
static void read_system(struct yk_probe *probe, const struct yk_jap_answer *answer)
{
    char text[YK_PROBE_TEXT_MAX];

    if (answer->system[0] != '\0' && strcmp(answer->system, "\"multicast\"") != 0) {
        snprintf(text, sizeof text,
                 "has the system mode %s, so it ignores channels; set the system up for multicast "
                 "switching",
                 answer->system);
        add_problem(probe, text);
    }
}

/* Returns the next request; YK_JAP_ASK_END: the probe is finished. */
static enum yk_jap_ask read_answer(struct yk_probe *probe, const struct yk_jap_answer *answer)
{
    bool is_responsive =
        answer->fate == YK_JAP_ANSWERED || answer->fate == YK_JAP_REFUSED || answer->is_declined;
    enum yk_jap_ask next = YK_JAP_ASK_END;

    if (answer->ask == YK_JAP_ASK_DEVICE && answer->fate != YK_JAP_ANSWERED) {
        probe->outcome =
            answer->fate == YK_JAP_UNSENT ? YK_PROBE_UNREACHABLE : YK_PROBE_UNRECOGNIZED;
        add_problem(probe, answer->reason);
        return YK_JAP_ASK_END;
    }
    if (answer->ask == YK_JAP_ASK_DEVICE) {
        read_device(probe, &answer->device);
        next = YK_JAP_ASK_CHANNEL;
    } else if (answer->ask == YK_JAP_ASK_CHANNEL) {
        read_channel(probe, answer);
        next = YK_JAP_ASK_SYSTEM;
    } else if (answer->ask == YK_JAP_ASK_SYSTEM) {
        read_system(probe, answer);
        next = probe->wants_name ? YK_JAP_ASK_NAME : YK_JAP_ASK_END;
    } else {
        snprintf(probe->name, sizeof probe->name, "%s", answer->name);
    }
    probe->outcome = yk_probe_outcome_of(probe);
    return is_responsive ? next : YK_JAP_ASK_END;
}

/* ---- running the probes */

static void start_next(void *context);

static void ask(struct worker *worker, enum yk_jap_ask request)
{
    if (!yk_jap_client_ask(worker->client, request, 0)) {
        worker->batch->has_failed = true;
        yk_refuse(worker->batch->why, YK_EXIT_INTERNAL, "out of memory");
        yk_jap_client_close(worker->client, start_next);
    }
}

static void on_answer(void *context, const struct yk_jap_answer *answer)
{
    struct worker *worker = context;
    enum yk_jap_ask next = read_answer(worker->probe, answer);

    if (next != YK_JAP_ASK_END) {
        ask(worker, next);
        return;
    }
    worker->batch->progress(++worker->batch->done, worker->batch->count);
    yk_jap_client_close(worker->client, start_next);
}

static void start_next(void *context)
{
    struct worker *worker = context;
    struct batch *batch = worker->batch;
    char host[INET_ADDRSTRLEN];

    if (batch->has_failed || batch->started == batch->count) {
        return;
    }
    worker->probe = &batch->probes[batch->started++];
    worker->probe->channel = YK_NO_CHANNEL;
    inet_ntop(AF_INET, worker->probe->address.ip, host, sizeof host);
    worker->client = yk_jap_client_open(&batch->loop, host, worker->probe->address.port, worker,
                                        on_answer, batch->why);
    if (worker->client == NULL) {
        batch->has_failed = true;
    } else {
        ask(worker, YK_JAP_ASK_DEVICE);
    }
}

/* A request that finds no free descriptor would look like an unreachable device. */
static size_t count_workers(void)
{
    struct rlimit limit;
    rlim_t fitting;

    if (getrlimit(RLIMIT_NOFILE, &limit) != 0 ||
        limit.rlim_cur < DESCRIPTORS_RESERVED + DESCRIPTORS_PER_CLIENT) {
        return 1;
    }
    fitting = (limit.rlim_cur - DESCRIPTORS_RESERVED) / DESCRIPTORS_PER_CLIENT;
    return fitting < PARALLEL_MAX ? (size_t)fitting : PARALLEL_MAX;
}

bool yk_jap_probe(struct yk_probe *probes, size_t count, yk_probe_progress *progress,
                  struct yk_refusal *why)
{
    struct batch batch = {.probes = probes, .count = count, .progress = progress, .why = why};
    struct worker workers[PARALLEL_MAX];
    size_t parallel = count_workers();

    if (uv_loop_init(&batch.loop) != 0) {
        return yk_refuse(why, YK_EXIT_INTERNAL,
                         "cannot create the event loop; check the memory and open file limits");
    }
    for (size_t i = 0; i < parallel; i++) {
        workers[i] = (struct worker){.batch = &batch};
        start_next(&workers[i]);
    }
    uv_run(&batch.loop, UV_RUN_DEFAULT);
    uv_loop_close(&batch.loop);
    return !batch.has_failed;
}
