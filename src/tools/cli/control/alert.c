/* alert: lists the open alerts, silences one, or tests the webhook. */
#include "cli/control/client.h"
#include "cli/control/zone_hint.h"
#include "command/print.h"
#include "command/verbs.h"

static void print_alert(const json_t *alert)
{
    yk_print(stdout, "%s  %" JSON_INTEGER_FORMAT "  %s", YK_CLIENT_TIME(alert, "since"),
             json_integer_value(json_object_get(alert, "id")),
             yk_client_text(alert, "summary", ""));
}

static void print_silence(const json_t *silence)
{
    const char *reason = yk_client_text(silence, "reason", NULL);

    yk_print(stdout, "%s (%s) is silenced until %s by %s%s%s", yk_client_text(silence, "id", ""),
             yk_client_text(silence, "summary", ""), YK_CLIENT_TIME(silence, "until"),
             yk_client_text(silence, "by", ""), reason != NULL ? ": " : "",
             reason != NULL ? reason : "");
}

static void print_alerts(const json_t *answer)
{
    const json_t *alerts = json_object_get(answer, "alerts");
    const json_t *silences = json_object_get(answer, "silences");
    json_int_t queued = json_integer_value(json_object_get(answer, "queued"));

    for (size_t i = 0; i < json_array_size(alerts); i++) {
        print_alert(json_array_get(alerts, i));
    }
    if (json_array_size(alerts) == 0 && json_is_true(json_object_get(answer, "configured"))) {
        yk_print(stdout, "no open alerts");
    }
    for (size_t i = 0; i < json_array_size(silences); i++) {
        print_silence(json_array_get(silences, i));
    }
    if (queued > 0) {
        yk_print(stdout, "messages waiting for delivery: %" JSON_INTEGER_FORMAT, queued);
    }
    if (json_array_size(alerts) + json_array_size(silences) > 0) {
        yk_zone_hint_print();
    }
}

static void print_receipts(const json_t *answer)
{
    const json_t *channels = json_object_get(answer, "channels");

    for (size_t i = 0; i < json_array_size(channels); i++) {
        const json_t *channel = json_array_get(channels, i);

        if (json_is_true(json_object_get(channel, "delivered"))) {
            yk_print(stdout, "%s", yk_client_text(channel, "text", "test alert delivered"));
        }
    }
}

static int silence(const struct yk_options *options)
{
    char path[YK_CLIENT_PATH_MAX] = "";
    int status = YK_EXIT_OK;
    json_t *body = options->end
                       ? NULL
                       : json_pack("{s:o*, s:s*}", "minutes",
                                   options->minutes != 0 ? json_integer(options->minutes) : NULL,
                                   "reason", options->reason);

    yk_client_append(path, "/silences/", options->silence);

    json_t *answer = yk_client_call(options, options->end ? "DELETE" : "PUT", path, body, &status);

    if (answer != NULL && !options->json && options->end) {
        yk_print(stdout, "%s is no longer silenced", yk_client_text(answer, "id", ""));
    } else if (answer != NULL && !options->json) {
        print_silence(answer);
        yk_zone_hint_print();
    }
    json_decref(answer);
    return status;
}

static int list_or_test(const struct yk_options *options)
{
    int status = YK_EXIT_OK;
    json_t *answer = options->test
                         ? yk_client_call(options, "POST", "/alerts/test", json_object(), &status)
                         : yk_client_call(options, "GET", "/alerts", NULL, &status);
    const char *problem = yk_client_text(answer, options->test ? "text" : "problem", NULL);

    if (answer != NULL && !options->json && !options->test) {
        print_alerts(answer);
    } else if (answer != NULL && !options->json) {
        print_receipts(answer);
    }
    if (problem != NULL) {
        yk_print_error("%s", problem);
        status = YK_EXIT_NO;
    }
    json_decref(answer);
    return status;
}

static int run_alert(const struct yk_options *options)
{
    bool has_terms = options->minutes != 0 || options->reason != NULL;

    if (options->silence != NULL ? options->test || (options->end && has_terms)
                                 : options->end || has_terms) {
        return yk_client_usage(
            "--test, --silence ID [--for TIME] [--reason TEXT], --silence ID --end");
    }
    return options->silence != NULL ? silence(options) : list_or_test(options);
}

const struct yk_verb yk_verb_alert = {
    .name = "alert",
    .words = "",
    .takes = YK_TAKES_ALERT | YK_TAKES_JSON,
    .summary = "list, silence or test alerts",
    .about = "Lists the problems that the control server has reported to its webhook and that\n"
             "have not ended. Set up alerts in the web UI, or in /etc/yoke/control.json.\n"
             "A silenced problem raises no alert until the silence ends. Requires an admin\n"
             "account with all rooms.\n",
    .exit_statuses = "  0   success\n"
                     "  1   request rejected, alerts are off, or the webhook fails\n"
                     "  64  invalid command line\n"
                     "  69  no control server on this host\n"
                     "  70  internal error, or cannot write to standard output\n",
    .run = run_alert,
};
