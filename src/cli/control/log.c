/* log: who switched what, and when. */
#include <stdlib.h>
#include <time.h>

#include "cli/control/client.h"
#include "command/print.h"
#include "command/verbs.h"

#define ROWS_USUAL 20
#define ROWS_MAX 1000 /* with --since */
#define DATA "data: "

/* Reads "2h", "10:30" (the last time that it was so), or a date with or without a time. */
static bool parse_since(const char *text, time_t *since)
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
        if (end != NULL && *end == 0) {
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

static bool is_among(const json_t *screens, const json_t *line)
{
    for (size_t i = 0; i < json_array_size(screens); i++) {
        if (json_equal(json_array_get(screens, i), json_object_get(line, "screen"))) {
            return true;
        }
    }
    return !json_is_array(screens);
}

static void print_head(const json_t *row)
{
    time_t seconds = (time_t)json_number_value(json_object_get(row, "time"));
    const char *address = yk_client_text(row, "address", NULL),
               *what = yk_client_text(row, "what", ""),
               *summary = yk_client_text(row, "summary", NULL),
               *detail = yk_client_text(row, "salvo", yk_client_text(row, "text", NULL));
    char when[32] = "";
    struct tm parts;

    if (localtime_r(&seconds, &parts) != NULL) {
        strftime(when, sizeof when, "%F %T", &parts);
    }
    if (summary != NULL) {
        what = summary;
        detail = NULL;
    } else if (strcmp(what, "salvo") == 0) {
        what = "preset";
    }
    yk_print(stdout, "%s  %s%s%s: %s%s%s%s", when,
             yk_client_text(row, "account", yk_client_text(row, "sender", "control")),
             address != NULL ? " at " : "", address != NULL ? address : "", what,
             detail != NULL ? " " : "", detail != NULL ? detail : "",
             json_object_get(row, "past_lock") == json_true() ? ", LOCK BYPASSED"
             : yk_client_text(row, "sender", NULL) != NULL    ? ", bypassing the control server"
                                                              : "");
}

/* Prints a row with its lines for `screens`, if it has any; null stands for all. */
static void print_row(const json_t *row, const json_t *screens, bool as_json)
{
    const json_t *lines = json_object_get(row, "lines"), *line;
    bool is_wanted = !json_is_array(screens);
    char text[YK_REFUSAL_MAX];
    size_t i;

    json_array_foreach (lines, i, line) {
        is_wanted = is_wanted || is_among(screens, line);
    }
    if (is_wanted && as_json) {
        yk_client_print_json(row);
    } else if (is_wanted) {
        print_head(row);
        json_array_foreach (lines, i, line) {
            bool is_switch = json_object_get(line, "source") != NULL;

            if (is_among(screens, line)) {
                yk_print(stdout, "    %s%s%s", is_switch ? yk_client_text(line, "outcome", "") : "",
                         is_switch ? ": " : "", yk_client_line(text, line));
            }
        }
    }
}

/* Returns the new answer with up to `most` rows, however many calls the search takes. */
static json_t *read_log(const struct yk_options *options, time_t since, size_t most, int *status)
{
    json_t *rows = json_array(), *answer = NULL;
    json_int_t before = 0;

    do {
        char path[YK_CLIENT_PATH_MAX];

        snprintf(path, sizeof path, "/log?limit=%zu&since=%lld", most - json_array_size(rows),
                 since > 0 ? (long long)since : 0);
        if (before != 0) {
            yk_append(path, sizeof path, "&", "before=%" JSON_INTEGER_FORMAT, before);
        }
        yk_client_append(path, "&screen=", options->screen);
        json_decref(answer);
        answer = yk_client_call(options, "GET", path, NULL, status);
        json_array_extend(rows, json_object_get(answer, "rows"));
        before = json_integer_value(json_object_get(answer, "before"));
    } while (before != 0 && json_array_size(rows) < most && !options->json);
    json_object_set_new(answer, "rows", rows);
    return answer;
}

/* A row comes again whenever a screen has got further. People see it once. */
static bool is_new(const json_t *row)
{
    static json_int_t printed[ROWS_MAX];
    static size_t count;
    json_int_t request = json_integer_value(json_object_get(row, "request"));

    for (size_t i = 0; i < ROWS_MAX; i++) {
        if (printed[i] == request) {
            return false;
        }
    }
    printed[count++ % ROWS_MAX] = request;
    return true;
}

static int follow(FILE *stream, const json_t *screens, bool as_json)
{
    size_t capacity = 0;
    char *line = NULL;

    while (fflush(stdout) == 0 && getline(&line, &capacity, stream) > 0) {
        json_t *event = strncmp(line, DATA, strlen(DATA)) == 0
                            ? json_loads(line + strlen(DATA), 0, NULL)
                            : NULL;
        const json_t *row = json_object_get(event, "switch");

        if (row != NULL && (as_json || is_new(row))) {
            print_row(row, screens, as_json);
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

static int run_log(const struct yk_options *options)
{
    int status = YK_EXIT_OK;
    json_t *answer, *rows, *screens;
    struct yk_refusal why;
    FILE *stream = NULL;
    time_t since = 0;

    if (options->since != NULL && !parse_since(options->since, &since)) {
        yk_print_error(
            "--since: \"%.64s\" is not a valid time; examples: 10:30, 2h, 2026-12-24T18:00",
            options->since);
        return YK_EXIT_USAGE;
    }
    /* The stream comes first, so that no row falls between the two. */
    if (options->follow && (stream = yk_client_open("GET", "/events", NULL, &why)) == NULL) {
        yk_print_error("%s", why.text);
        return (int)why.exit;
    }
    answer = read_log(options, since, options->since != NULL ? ROWS_MAX : ROWS_USUAL, &status);
    rows = json_object_get(answer, "rows");
    screens = options->screen != NULL ? json_object_get(answer, "screens") : NULL;
    for (size_t i = json_array_size(rows); !options->json && i-- > 0;) {
        is_new(json_array_get(rows, i));
        print_row(json_array_get(rows, i), screens, false);
    }
    fflush(stdout);
    if (json_array_size(rows) == ROWS_MAX) {
        yk_print_error("showing only the newest %d entries; filter with --screen to see older ones",
                       ROWS_MAX);
    }
    yk_client_print_notes(answer);
    if (stream != NULL) {
        status = answer != NULL ? follow(stream, screens, options->json) : status;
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
             "locks, edits, and switches that bypassed the control server. Server warnings are\n"
             "printed to standard error.\n",
    .exit_statuses = YK_CLIENT_EXIT_STATUSES("success", "", ""),
    .run = run_log,
};
