#include "drivers/jap/inspect.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "drivers/identity_file.h"
#include "drivers/jap/client.h"
#include "drivers/jap/firmware.h"
#include "drivers/jap/mismatch.h"

/* Sends one request after another, on a loop of its own. */
struct inspection {
    uv_loop_t loop;
    struct yk_jap_client *client;
    struct yk_jap_answer answer;
    bool done;
    bool is_own; /* the device is the node's */
    struct yk_mac mac;
};

static void answered(void *context, const struct yk_jap_answer *answer)
{
    struct inspection *inspection = context;

    inspection->answer = *answer;
    inspection->done = true;
}

static const struct yk_jap_answer *ask(struct inspection *inspection, enum yk_jap_ask question)
{
    inspection->done = false;
    if (!yk_jap_client_ask(inspection->client, question, 0)) {
        yk_jap_answer_fail(&inspection->answer, question, YK_JAP_UNSENT,
                           "could not be queried: out of memory");
        return &inspection->answer;
    }
    while (!inspection->done) {
        uv_run(&inspection->loop, UV_RUN_ONCE);
    }
    return &inspection->answer;
}

static const char *word(const char *text)
{
    return text[0] != 0 ? text : "unknown";
}

/* Without the agent's view of the site, only the files on this host are known. */
static bool find_owner(void *state_file, struct yk_mac mac, enum yk_owner_scope scope,
                       struct yk_id *owner)
{
    return scope == YK_OWNERS_ALL && yk_identity_find_owner(state_file, mac, owner);
}

static bool check_identity(struct inspection *inspection, const char *host,
                           const struct yk_driver_facts *site, void (*warn)(const char *line),
                           struct yk_refusal *why)
{
    char state_file[PATH_MAX], cause[YK_CAUSE_MAX], reason[YK_REPORT_DETAIL_MAX];
    struct yk_identity_checker checker = {
        .role = site->role, .find_owner = find_owner, .context = state_file};
    const struct yk_jap_device *device = &inspection->answer.device;
    struct yk_identity_result result;

    snprintf(state_file, sizeof state_file, "%s", site->state_file);
    if (!yk_identity_load(state_file, &checker.record, cause)) {
        yk_refuse(why, YK_EXIT_CONFIG,
                  "%s" YK_IDENTITY_SUFFIX ": %s; the MAC address is not checked", state_file,
                  cause);
        warn(why->text);
    }
    result = yk_identity_check(&checker, yk_jap_identity_of(device), uv_hrtime());
    inspection->is_own = yk_identity_allows_commands(result.verdict);
    inspection->mac = device->parsed_mac;
    if (inspection->is_own) {
        return true;
    }
    yk_refuse(why, YK_EXIT_CONFIG, "driver.host: %s %s", host,
              yk_jap_explain_mismatch(reason, site->role, device, &result));
    if (result.verdict == YK_IDENTITY_UNDECIDED) {
        warn(why->text);
    }
    return result.verdict == YK_IDENTITY_UNDECIDED;
}

static bool inspect_device(struct inspection *inspection, const struct yk_jap_settings *settings,
                           const struct yk_driver_facts *site, void (*fact)(const char *line),
                           void (*warn)(const char *line), struct yk_refusal *why)
{
    const struct yk_jap_answer *answer = ask(inspection, YK_JAP_ASK_DEVICE);
    const struct yk_jap_device *device = &answer->device;
    char line[5 * YK_JAP_WORD_MAX];
    char warning[YK_JAP_REASON_MAX], text[2 * YK_JAP_REASON_MAX];

    if (answer->fate != YK_JAP_ANSWERED) {
        return yk_refuse(why, YK_EXIT_CONFIG, "driver.host: %s %s", settings->host, answer->reason);
    }
    snprintf(line, sizeof line, "device: %s at %s, firmware %s, mode %s, status %s",
             word(device->model), settings->host, word(device->firmware), word(device->mode),
             word(device->status));
    fact(line);
    if (yk_jap_firmware_warning(device->firmware, warning)) {
        snprintf(text, sizeof text, "driver.host: %s: %s", settings->host, warning);
        warn(text);
    }
    return check_identity(inspection, settings->host, site, warn, why);
}

/* A device that is not in multicast mode accepts channel commands, but they have no effect. */
static void inspect_system(struct inspection *inspection, const struct yk_jap_settings *settings,
                           void (*warn)(const char *line))
{
    const struct yk_jap_answer *answer = ask(inspection, YK_JAP_ASK_SYSTEM);
    char text[2 * YK_JAP_REASON_MAX];

    if (answer->fate == YK_JAP_ANSWERED && answer->system[0] != 0 &&
        strcmp(answer->system, "\"multicast\"") != 0) {
        snprintf(
            text, sizeof text,
            "driver.host: %s: its system mode is %s, but channel switching requires \"multicast\"",
            settings->host, answer->system);
        warn(text);
    }
}

static bool is_still_own(void *context, const struct yk_jap_device *device, enum yk_jap_ask command,
                         const char *body)
{
    const struct inspection *inspection = context;

    (void)command;
    (void)body;
    return inspection->is_own && yk_mac_equal(inspection->mac, device->parsed_mac);
}

static void print_raw(const struct yk_jap_answer *answer, void (*fact)(const char *line))
{
    char line[2 * YK_JAP_REASON_MAX];

    if (answer->ask != YK_JAP_ASK_DEVICE && answer->raw[0] != 0) {
        snprintf(line, sizeof line, "raw answer to %s: %s", yk_jap_request_name(answer->ask),
                 answer->raw);
        fact(line);
    }
}

static bool inspect_channel(struct inspection *inspection, const struct yk_jap_settings *settings,
                            enum yk_role role, int announced, void (*fact)(const char *line),
                            struct yk_refusal *why)
{
    const struct yk_jap_answer reading = *ask(inspection, YK_JAP_ASK_CHANNEL), *answer = &reading;
    bool is_unreadable = answer->is_declined && settings->mode != YK_JAP_UNIFIED;
    char line[YK_JAP_REASON_MAX];

    print_raw(answer, fact);
    if (role == YK_ROLE_CONSUMER && (is_unreadable || settings->mode == YK_JAP_FLEXIBLE)) {
        yk_jap_client_allow_commands(inspection->client, is_still_own);
        print_raw(ask(inspection, YK_JAP_ASK_PARAMETER), fact);
    }
    if (is_unreadable) {
        fact("channel: not reported, so the device seems to be in Flexible mode");
        return true;
    }
    if (answer->fate != YK_JAP_ANSWERED) {
        return yk_refuse(why, YK_EXIT_CONFIG, "driver.host: %s %s", settings->host, answer->reason);
    }
    if (role == YK_ROLE_CONSUMER) {
        snprintf(line, sizeof line, "channel: %u; park channel: %u", answer->channel,
                 settings->park_channel);
    } else {
        snprintf(line, sizeof line, "channel: %u", answer->channel);
    }
    fact(line);
    if (settings->mode == YK_JAP_FLEXIBLE) {
        fact("mode: flexible, so that channel may be an old number");
        return true;
    }
    return announced < 0 || announced == answer->channel ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     "media.channel: %d is announced, but %s sends on %u; change one to match",
                     announced, settings->host, answer->channel);
}

static void closed(void *context)
{
    (void)context;
}

static void end_inspection(struct inspection *inspection)
{
    if (inspection->client != NULL) {
        yk_jap_client_close(inspection->client, closed);
    }
    uv_run(&inspection->loop, UV_RUN_DEFAULT);
    uv_loop_close(&inspection->loop);
}

/* After a success, end_inspection has to follow. */
static bool begin_inspection(struct inspection *inspection, const struct yk_jap_settings *settings,
                             struct yk_refusal *why)
{
    if (uv_loop_init(&inspection->loop) != 0) {
        return yk_refuse(why, YK_EXIT_INTERNAL,
                         "cannot create the event loop; check the memory and open file limits");
    }
    inspection->client = yk_jap_client_open(&inspection->loop, settings->host, settings->port,
                                            inspection, answered, why);
    if (inspection->client == NULL) {
        end_inspection(inspection);
    }
    return inspection->client != NULL;
}

bool yk_jap_inspect(const struct yk_jap_settings *settings, const struct yk_driver_facts *site,
                    int announced, void (*fact)(const char *line), void (*warn)(const char *line),
                    struct yk_refusal *why)
{
    struct inspection inspection;
    bool ok;

    if (!begin_inspection(&inspection, settings, why)) {
        return false;
    }
    ok = inspect_device(&inspection, settings, site, fact, warn, why);
    if (ok) {
        inspect_system(&inspection, settings, warn);
        ok = inspect_channel(&inspection, settings, site->role, announced, fact, why);
    }
    end_inspection(&inspection);
    return ok;
}
