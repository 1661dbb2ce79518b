/* log: who switched what and when, and what has failed. */
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include "base/duration.h"
#include "base/escape.h"
#include "base/name.h"
#include "base/timestamp.h"
#include "cli/control/client.h"
#include "cli/control/log_problem.h"
#include "cli/control/zone_hint.h"
#include "command/place.h"
#include "command/print.h"
#include "command/verbs.h"

#define ROWS_USUAL 20
#define ROWS_MAX 1000  /* in one answer */
#define RETRIES_MAX 30 /* in a row, a second apart, while the server is busy */
#define DATA "data: "

/* Reads "2h", "10:30" (the last time that it was so), or a date with or without a time. */
static bool parse_local(const char *text, time_t *since)
{
    static const char *const forms[] = {"%H:%M", "%H:%M:%S", "%F",    "%F %H:%M",
                                        "%F %T", "%FT%H:%M", "%FT%T", "%s"};
    static const char units[] = "smhd";
    static const time_t seconds[] = {1, 60, 3600, 86400};
    size_t digits = strspn(text, "0123456789");
    time_t now = time(NULL);

    if (digits > 0 && digits < 6 && strlen(text) == digits + 1 &&
        strchr(units, text[digits]) != NULL) {
        *since = now - atol(text) * seconds[strchr(units, text[digits]) - units];
        return true;
    }
    for (size_t i = 0; i < sizeof forms / sizeof *forms; i++) {
        const char *end;
        struct tm parts;

        localtime_r(&now, &parts);
        parts.tm_hour = parts.tm_min = parts.tm_sec = 0;
        end = strptime(text, forms[i], &parts);
        parts.tm_isdst = -1;
        if (end != NULL && *end == 0 &&
            yk_date_exists(parts.tm_year + 1900, parts.tm_mon + 1, parts.tm_mday)) {
            if (forms[i][1] == 'H' && mktime(&parts) > now) {
                parts.tm_mday--;
            }
            parts.tm_isdst = -1;
            *since = mktime(&parts);
            return true;
        }
    }
    return false;
}

static bool parse_since(const char *text, int64_t *since_ms)
{
    size_t size;
    const char *start = yk_name_trim(text, &size);
    char trimmed[64];
    time_t seconds;

    if (size >= sizeof trimmed) {
        return false;
    }
    snprintf(trimmed, sizeof trimmed, "%.*s", (int)size, start);
    if (yk_timestamp_parse(trimmed, since_ms)) {
        return true;
    }
    return parse_local(trimmed, &seconds) && !__builtin_mul_overflow(seconds, 1000, since_ms);
}

static bool has_screen(const json_t *line, const json_t *id)
{
    const json_t *affected = json_object_get(line, "screens");

    for (size_t i = 0; i < json_array_size(affected); i++) {
        if (json_equal(json_array_get(affected, i), id)) {
            return true;
        }
    }
    return json_equal(json_object_get(line, "screen"), id);
}

static bool is_among(const json_t *screens, const json_t *line)
{
    for (size_t i = 0; i < json_array_size(screens); i++) {
        if (has_screen(line, json_array_get(screens, i))) {
            return true;
        }
    }
    return !json_is_array(screens);
}

static void print_head(const json_t *row)
{
    const char *address = yk_client_text(row, "address", NULL),
               *what = yk_client_text(row, "what", ""),
               *summary = yk_client_text(row, "summary", NULL),
               *detail = yk_client_text(row, "salvo", yk_client_text(row, "text", NULL));
    json_int_t ahead_ms = json_integer_value(json_object_get(row, "clock_ahead_ms"));
    const char *schedule = yk_client_text(row, "schedule", NULL);
    const char *takeover = yk_client_text(row, "takeover", nullptr);
    const char *presenter = yk_client_text(json_object_get(row, "presentation"), "presenter", NULL);
    char when[96] = "", distance[YK_DURATION_MAX], scheduled[YK_REFUSAL_MAX] = "";
    char actor[YK_REFUSAL_MAX] = "";

    if (presenter != nullptr) {
        yk_append(actor, sizeof actor, "", "presentation by %s", presenter);
    } else {
        yk_append(actor, sizeof actor, "", "%s",
                  json_object_get(row, "problem") != NULL ? "problem" : "control");
    }
    yk_client_time(when, row, "time");
    if (ahead_ms != 0) {
        yk_append(when, sizeof when, " ", "(server clock %s %s)",
                  yk_duration(distance, yk_time_of_ms((uint64_t)llabs(ahead_ms))),
                  ahead_ms > 0 ? "ahead" : "behind");
    }
    if (summary != NULL) {
        what = summary;
        detail = NULL;
    } else if (takeover != nullptr) {
        what = strcmp(takeover, "end") == 0 ? "end of takeover" : "takeover";
    } else if (strcmp(what, "salvo") == 0) {
        what = "preset";
    }
    if (summary == NULL && schedule != NULL) {
        yk_append(scheduled, sizeof scheduled, "", "%s (schedule %s%s)",
                  detail != NULL ? detail : "", schedule,
                  json_is_true(json_object_get(row, "late")) ? ", late" : "");
        detail = scheduled;
    }
    yk_print(stdout, "%s  %s%s%s: %s%s%s%s", when,
             yk_client_text(row, "account", yk_client_text(row, "sender", actor)),
             address != NULL ? " at " : "", address != NULL ? address : "", what,
             detail != NULL ? " " : "", detail != NULL ? detail : "",
             json_object_get(row, "past_lock") == json_true() ? ", LOCK BYPASSED"
             : yk_client_text(row, "sender", NULL) != NULL    ? ", bypassing the control server"
                                                              : "");
}

/* What the options select. The stream has all rows, so it is applied here too. */
struct selection {
    const json_t *screens; /* null: all */
    const char *source;
    bool has_problems, has_others;
};

/* Prints a row with its lines for the selected screens, if it has any. */
static void print_row(const json_t *row, const struct selection *selection, bool as_json)
{
    const json_t *lines = json_object_get(row, "lines"), *screens = selection->screens, *line;
    const json_t *problem = json_object_get(row, "problem");
    bool is_wanted = problem != NULL ? yk_log_problem_concerns(problem, screens, selection->source)
                                     : !json_is_array(screens);
    char text[YK_REFUSAL_MAX];
    size_t i;

    if (!(problem != NULL ? selection->has_problems : selection->has_others)) {
        return;
    }
    json_array_foreach (lines, i, line) {
        is_wanted = is_wanted || is_among(screens, line);
    }
    if (is_wanted && as_json) {
        yk_client_print_json(row);
    } else if (is_wanted) {
        print_head(row);
        yk_log_problem_print(problem);
        if (strcmp(yk_client_text(row, "what", ""), "box") == 0 &&
            json_is_true(json_object_get(row, "failed"))) {
            yk_print(stdout, "    %s", yk_client_text(row, "text", ""));
        }
        json_array_foreach (lines, i, line) {
            bool is_switch = json_object_get(line, "source") != NULL;

            if (is_among(screens, line)) {
                yk_print(stdout, "    %s%s%s", is_switch ? yk_client_text(line, "outcome", "") : "",
                         is_switch ? ": " : "", yk_client_line(text, line));
            }
        }
    }
}

/* Reading many pages can use up the account's share of the server for a moment. */
static json_t *read_page(const struct yk_options *options, const char *path, int *status)
{
    struct yk_refusal why;
    json_t *answer = yk_client_ask("GET", path, NULL, &why);

    for (int i = 0; i < RETRIES_MAX && strcmp(yk_client_text(answer, "error", ""), "wait") == 0;
         i++) {
        json_decref(answer);
        sleep(1);
        answer = yk_client_ask("GET", path, NULL, &why);
    }
    *status = yk_client_status(answer, &why);
    if (*status == YK_EXIT_OK) {
        return answer;
    }
    if (answer != NULL && options->json) {
        yk_client_print_json(answer);
    }
    json_decref(answer);
    return NULL;
}

/* Returns the last answer without its rows, or NULL after an error. The rows are appended to
 * `texts`, newest first and serialized: parsed, a full log would take ten times the memory. */
static json_t *read_log(const struct yk_options *options, int64_t since_ms, json_t *texts,
                        int *status)
{
    size_t most = options->since != NULL ? SIZE_MAX : ROWS_USUAL;
    json_t *answer = NULL, *row;
    json_int_t before = 0;

    do {
        size_t left = most - json_array_size(texts), i;
        char path[YK_CLIENT_PATH_MAX];

        snprintf(path, sizeof path, "/log?limit=%zu&since=%llde-3",
                 left < ROWS_MAX ? left : ROWS_MAX, since_ms > 0 ? (long long)since_ms : 0);
        if (before != 0) {
            yk_append(path, sizeof path, "&", "before=%" JSON_INTEGER_FORMAT, before);
        }
        yk_client_append(path, "&screen=", options->screen);
        yk_client_append(path, "&source=", options->source);
        yk_client_append(path, "&problems=",
                         options->problems      ? "true"
                         : options->no_problems ? "false"
                                                : NULL);
        yk_client_append(path, "&q=", options->search);
        json_decref(answer);
        answer = read_page(options, path, status);
        json_array_foreach (json_object_get(answer, "rows"), i, row) {
            char *text = json_dumps(row, YK_CONTROL_DUMP);

            if (json_array_append_new(texts, json_string_nocheck(text)) != 0) {
                yk_print_error("out of memory; choose a later time for --since");
                exit(YK_EXIT_INTERNAL);
            }
            free(text);
        }
        before = json_integer_value(json_object_get(answer, "before"));
    } while (before != 0 && json_array_size(texts) < most);
    json_object_del(answer, "rows");
    return answer;
}

/* Prints one document, as if the server had sent all rows in one answer. */
static void print_document(const json_t *answer, const json_t *texts)
{
    char *members = json_dumps(answer, YK_CONTROL_DUMP);
    const json_t *text;
    size_t i;

    if (members == NULL) {
        return;
    }
    yk_escape_json(stdout, members, strlen(members) - strlen("}"));
    fputs(",\"rows\":[", stdout);
    json_array_foreach (texts, i, text) {
        fputs(i > 0 ? "," : "", stdout);
        yk_escape_json(stdout, json_string_value(text), json_string_length(text));
    }
    puts("]}");
    free(members);
}

/* A row comes again whenever a screen has got further. People see it once, and a problem again at
 * its end. */
static bool is_new(const json_t *row)
{
    static json_int_t printed[ROWS_MAX];
    static size_t count;
    json_int_t request = json_integer_value(json_object_get(row, "request"));

    if (json_is_number(json_object_get(json_object_get(row, "problem"), "ended"))) {
        request = -request;
    }
    for (size_t i = 0; i < ROWS_MAX; i++) {
        if (printed[i] == request) {
            return false;
        }
    }
    printed[count++ % ROWS_MAX] = request;
    return true;
}

static int follow(FILE *stream, const struct selection *selection, bool as_json)
{
    size_t capacity = 0;
    char *line = NULL;

    while (fflush(stdout) == 0 && getline(&line, &capacity, stream) > 0) {
        json_t *event = strncmp(line, DATA, strlen(DATA)) == 0
                            ? json_loads(line + strlen(DATA), 0, NULL)
                            : NULL;
        const json_t *row = json_object_get(event, "switch");

        if (row != NULL && (as_json || is_new(row))) {
            print_row(row, selection, as_json);
        }
        if (json_object_get(event, "missed") != NULL) {
            yk_print_error("some entries were skipped because they arrived too fast; run \"yoke "
                           "log\" to see them");
        }
        json_decref(event);
    }
    free(line);
    if (!ferror(stdout)) {
        yk_print_error("the control server closed the log stream; run the command again");
    }
    return YK_EXIT_UNANSWERED;
}

static void print_rows(const json_t *texts, const struct selection *selection)
{
    for (size_t i = json_array_size(texts); i-- > 0;) {
        json_t *row = json_loads(json_string_value(json_array_get(texts, i)), 0, NULL);

        if (i < ROWS_MAX) {
            is_new(row);
        }
        print_row(row, selection, false);
        json_decref(row);
    }
}

static int run_log(const struct yk_options *options)
{
    int status = YK_EXIT_OK;
    json_t *answer, *texts;
    struct selection selection;
    struct yk_refusal why;
    FILE *stream = NULL;
    int64_t since_ms = 0;

    if (options->source != NULL && (options->screen != NULL || options->no_problems)) {
        return yk_client_usage("--source SOURCE, --screen SCREEN [--problems | --no-problems]");
    }
    if (options->problems && options->no_problems) {
        return yk_client_usage("--problems, --no-problems");
    }
    if (options->since != NULL && !parse_since(options->since, &since_ms)) {
        yk_print_error(
            "--since: \"%.64s\" is not a valid time; examples: 10:30, 2h, 2026-12-24T18:00, "
            "2026-12-24T18:00:00+01:00",
            options->since);
        return YK_EXIT_USAGE;
    }
    if (options->search != NULL && options->follow) {
        return yk_client_usage("--search WORDS, --follow");
    }
    /* The stream comes first, so that no row falls between the two. */
    if (options->follow && (stream = yk_client_open("GET", "/events", NULL, &why)) == NULL) {
        yk_print_error("%s", why.text);
        return (int)why.exit;
    }
    texts = json_array();
    answer = read_log(options, since_ms, texts, &status);
    selection = (struct selection){
        .screens = options->screen != NULL ? json_object_get(answer, "screens") : NULL,
        .source = yk_client_text(answer, "source", NULL),
        .has_problems = !options->no_problems,
        .has_others = !options->problems && options->source == NULL};
    if (answer != NULL && options->json) {
        print_document(answer, texts);
    } else if (answer != NULL) {
        print_rows(texts, &selection);
        yk_zone_hint_print();
    }
    json_decref(texts);
    fflush(stdout);
    yk_client_print_notes(answer);
    if (stream != NULL) {
        status = answer != NULL ? follow(stream, &selection, options->json) : status;
        fclose(stream);
    }
    json_decref(answer);
    return status;
}

const struct yk_verb yk_verb_log = {
    .name = "log",
    .words = "",
    .takes = YK_TAKES_LOG | YK_TAKES_JSON,
    .summary = "show the control server's activity log",
    .about = "Prints the last 20 entries of the control server's log, oldest first: switches,\n"
             "locks, edits, problems, and switches that bypassed the control server. Server\n"
             "warnings are printed to standard error.\n",
    .exit_statuses = YK_CLIENT_EXIT_STATUSES("success", "", ""),
    .run = run_log,
};
