/* schedule: lists and edits the schedules of the control server, and delays or skips their runs. */
#include <string.h>
#include <strings.h>

#include "cli/control/client.h"
#include "command/print.h"
#include "command/verbs.h"

#define WEEKDAYS 7
#define SEPARATORS ", "

static const char *const weekdays[WEEKDAYS] = {"monday", "tuesday",  "wednesday", "thursday",
                                               "friday", "saturday", "sunday"};

/* ---- printing */

static void join(char out[YK_REFUSAL_MAX], const json_t *list)
{
    for (size_t i = 0; i < json_array_size(list); i++) {
        yk_append(out, YK_REFUSAL_MAX, ", ", "%s", json_string_value(json_array_get(list, i)));
    }
}

static void print_run(const char *label, const json_t *run)
{
    const char *status = yk_client_text(run, "status", "");
    const char *by = yk_client_text(run, "by", NULL);
    size_t tuners = json_array_size(json_object_get(run, "tuners"));
    size_t count = json_array_size(json_object_get(run, "screens")) - tuners;
    size_t locked = json_array_size(json_object_get(run, "locked"));
    bool waits = json_is_true(json_object_get(run, "waits"));
    char rest[YK_REFUSAL_MAX] = "";

    if (tuners > 0) {
        yk_append(rest, sizeof rest, "", " and %zu tuner%s", tuners, tuners == 1 ? "" : "s");
    }
    if (waits) {
        yk_append(rest, sizeof rest, "", ", due %s, waits for a lock until then",
                  yk_client_text(run, "due_local", ""));
    } else if (strcmp(status, "delayed") == 0) {
        yk_append(rest, sizeof rest, "", ", delayed from %s by %s",
                  yk_client_text(run, "due_local", ""), by);
    } else if (by != NULL) {
        yk_append(rest, sizeof rest, "", ", %s by %s", status, by);
    }
    if (locked > 0 && !waits) {
        yk_append(rest, sizeof rest, "", ", will wait for a lock on %zu", locked);
    }
    yk_print(stdout, "%s: %s on %zu screen%s%s", label, yk_client_text(run, "time_local", ""),
             count, count == 1 ? "" : "s", rest);
}

static void print_upcoming(const json_t *answer)
{
    const json_t *runs = json_object_get(answer, "runs");
    const char *summary = yk_client_text(answer, "summary", NULL);

    if (summary != NULL) {
        yk_print(stdout, "%s", summary);
    } else if (json_array_size(runs) == 0) {
        yk_print(stdout, "no runs are planned on your screens");
    }
    for (size_t i = 0; i < json_array_size(runs); i++) {
        print_run(yk_client_text(json_array_get(runs, i), "schedule", ""), json_array_get(runs, i));
    }
}

static void print_exception_dates(json_t *dates)
{
    const char *date = NULL;
    json_t *change = NULL;

    json_object_foreach (dates, date, change) {
        char at[YK_REFUSAL_MAX] = "";

        join(at, json_object_get(change, "times"));
        yk_print(stdout, "    on %s (%s): %s%s", date, yk_client_text(change, "name", ""),
                 at[0] != 0 ? "at " : "skipped", at);
    }
}

static void print_schedule(const json_t *schedule)
{
    const json_t *days = json_object_get(schedule, "days");
    const json_t *last = json_object_get(schedule, "last");
    const char *next = yk_client_text(schedule, "next_local", NULL);
    const char *problem = yk_client_text(schedule, "problem", NULL);
    char on[YK_REFUSAL_MAX] = "";
    char at[YK_REFUSAL_MAX] = "";
    const char *night_until = yk_client_text(schedule, "night_until", NULL);
    const json_t *item = NULL;
    size_t i = 0;

    if (json_is_true(json_object_get(schedule, "gone"))) {
        yk_print(stdout, "%s: removed", yk_client_text(schedule, "name", ""));
        return;
    }
    join(on, days);
    join(at, json_object_get(schedule, "times"));
    yk_print(stdout, "%s: preset %s, %s%s at %s, as %s", yk_client_text(schedule, "name", ""),
             yk_client_text(schedule, "salvo", ""), json_array_size(days) < WEEKDAYS ? "on " : "",
             json_array_size(days) < WEEKDAYS ? yk_client_text(schedule, "date", on) : "daily", at,
             yk_client_text(schedule, "owner", ""));
    if (night_until != NULL) {
        yk_print(stdout, "    night: times until %s belong to the evening before", night_until);
    }
    json_array_foreach (json_object_get(schedule, "except"), i, item) {
        yk_print(stdout, "    except: %s", json_string_value(item));
    }
    print_exception_dates(json_object_get(schedule, "exception_dates"));
    json_array_foreach (json_object_get(schedule, "deferred"), i, item) {
        print_run("    this time", item);
    }
    if (next != NULL) {
        yk_print(stdout, "    next: %s (%s)", next, yk_client_text(schedule, "time_zone", ""));
    } else {
        yk_print(stdout, "    next: none%s",
                 json_is_true(json_object_get(schedule, "enabled")) ? "" : " (disabled)");
    }
    if (json_is_object(last)) {
        yk_print(stdout, "    last: %s, %s: %s", yk_client_text(last, "due_local", ""),
                 yk_client_text(last, "result", ""), yk_client_text(last, "text", ""));
    }
    if (problem != NULL) {
        yk_print(stdout, "    problem: %s", problem);
    }
    json_array_foreach (json_object_get(schedule, "conflicts"), i, item) {
        yk_print(stdout, "    warning: %s", yk_client_text(item, "text", ""));
    }
    if (json_is_true(json_object_get(schedule, "conflicts_pending"))) {
        yk_print(stdout, "    conflicts: not known yet; ask again in a moment");
    }
}

static void print_answer(const json_t *answer)
{
    const json_t *schedules = json_object_get(answer, "schedules");

    if (json_object_get(answer, "runs") != NULL) {
        print_upcoming(answer);
    } else if (schedules == NULL) {
        print_schedule(answer);
    } else if (json_array_size(schedules) == 0) {
        yk_print(stdout, "no schedules; add one with: yoke schedule NAME --preset PRESET --on "
                         "daily --at HH:MM");
    }
    for (size_t i = 0; i < json_array_size(schedules); i++) {
        print_schedule(json_array_get(schedules, i));
    }
    yk_client_print_notes(answer);
}

/* ---- the request; the server checks dates and times */

/* Returns -1 unless the text is a weekday, or three or more letters of one. */
static int find_weekday(const char *text, size_t size)
{
    for (int day = 0; day < WEEKDAYS && size >= 3; day++) {
        if (strncasecmp(text, weekdays[day], size) == 0) {
            return day;
        }
    }
    return -1;
}

/* Adds a weekday or a range such as "fri-sun", which may wrap. False: it is neither. */
static bool add_days(json_t *days, const char *text, size_t size)
{
    const char *dash = memchr(text, '-', size);
    int day = find_weekday(text, dash != NULL ? (size_t)(dash - text) : size);
    int last = dash != NULL ? find_weekday(dash + 1, size - (size_t)(dash + 1 - text)) : day;

    for (; day >= 0 && last >= 0; day = (day + 1) % WEEKDAYS) {
        json_array_append_new(days, json_stringn(weekdays[day], 3));
        if (day == last) {
            return true;
        }
    }
    return false;
}

static bool set_days(json_t *body, const char *given)
{
    const char *list = strcasecmp(given, "daily") == 0 ? "mon-sun" : given;
    json_t *days = json_array();

    json_object_set_new(body, "days", days);
    for (const char *at = list; *(at += strspn(at, SEPARATORS)) != 0;) {
        size_t size = strcspn(at, SEPARATORS);

        if (!add_days(days, at, size)) {
            yk_print_error("--on: \"%.*s\" is not a valid list of days; examples: daily, mon-fri, "
                           "sat,sun, 2026-12-31",
                           (int)size, at);
            return false;
        }
        at += size;
    }
    return true;
}

/* Takes over `text`, a string that is NULL if it was not UTF-8. */
static bool set_text(json_t *body, const char *member, json_t *text)
{
    if (text == NULL) {
        yk_print_error("an argument is not valid UTF-8; set the terminal's encoding to UTF-8");
        return false;
    }
    if (member != NULL) {
        json_object_set_new(body, member, text);
    } else {
        json_array_append_new(body, text);
    }
    return true;
}

static bool set_list(json_t *body, const char *member, const char *list)
{
    json_t *items = json_array();

    json_object_set_new(body, member, items);
    for (const char *at = list; *(at += strspn(at, SEPARATORS)) != 0;) {
        size_t size = strcspn(at, SEPARATORS);

        if (!set_text(items, NULL, json_stringn(at, size))) {
            return false;
        }
        at += size;
    }
    return true;
}

static bool is_none(const char *text)
{
    return strcasecmp(text, "none") == 0;
}

/* Prints what is wrong, if anything. */
static bool fill_body(json_t *body, const struct yk_options *options)
{
    const char *on = options->on;
    const char *night = options->night_until;
    const char *except = options->except;

    if (options->enable || options->disable) {
        json_object_set_new(body, "enabled", json_boolean(options->enable));
    }
    return (options->preset == NULL || set_text(body, "salvo", json_string(options->preset))) &&
           (on == NULL || (on[0] >= '0' && on[0] <= '9' ? set_text(body, "date", json_string(on))
                                                        : set_days(body, on))) &&
           (options->at == NULL || set_list(body, "times", options->at)) &&
           (night == NULL ||
            set_text(body, "night_until", is_none(night) ? json_null() : json_string(night))) &&
           (except == NULL || set_list(body, "except", is_none(except) ? "" : except)) &&
           (options->name == NULL || set_text(body, "name", json_string(options->name)));
}

static int count_deferrals(const struct yk_options *options)
{
    return (options->minutes != 0) + options->skip + options->restores_run;
}

static bool is_one_request(const struct yk_options *options, bool changes)
{
    int deferrals = count_deferrals(options);
    int on_name = changes + options->remove + deferrals;

    return (size_t)on_name <= options->word_count && !(options->next && options->word_count > 0) &&
           !(options->enable && options->disable) && (options->screen == NULL || deferrals > 0);
}

/* Completes the request for a delay, skip or restore. */
static bool add_deferral(char *path, json_t *body, const struct yk_options *options)
{
    const char *action = options->skip ? "/skip" : options->restores_run ? "/restore" : "/delay";

    yk_client_append(path, action, "");
    if (options->minutes != 0) {
        json_object_set_new(body, "minutes", json_integer(options->minutes));
    }
    if (options->screen == NULL) {
        return true;
    }
    json_object_set_new(body, "screens", json_array());
    return set_text(json_object_get(body, "screens"), NULL, json_string(options->screen));
}

/* `body` has the edits. */
static int send_request(const struct yk_options *options, json_t *body)
{
    char path[YK_CLIENT_PATH_MAX] = "/schedules";
    bool defers = count_deferrals(options) > 0;
    bool has_body = defers || json_object_size(body) > 0;
    const char *method = defers ? "POST" : has_body ? "PUT" : options->remove ? "DELETE" : "GET";
    int status = YK_EXIT_USAGE;

    yk_client_append(path, "/", options->words[0]);
    if (defers && !add_deferral(path, body, options)) {
        return status;
    }

    json_t *answer = yk_client_call(options, method, options->next ? "/upcoming" : path,
                                    has_body ? json_incref(body) : NULL, &status);

    if (answer != NULL && !options->json) {
        print_answer(answer);
    }
    json_decref(answer);
    return status;
}

/* ---- exception dates */

static void print_exception(const json_t *answer)
{
    const json_t *part = NULL;
    size_t i = 0;

    yk_print(stdout, "%s: %s", yk_client_text(answer, "date", ""),
             yk_client_text(answer, "name", "no exception"));
    json_array_foreach (json_object_get(answer, "schedules"), i, part) {
        const json_t *times = json_object_get(part, "times");
        char at[YK_REFUSAL_MAX] = "";

        join(at, json_is_array(times) ? times : json_object_get(part, "usual"));
        yk_print(stdout, "    %s: %s%s%s", yk_client_text(part, "schedule", ""),
                 at[0] != 0 ? "at " : "skipped", at, json_is_array(times) ? "" : ", as usual");
    }
    yk_client_print_notes(answer);
}

/* `edits` may have only the times. */
static bool is_one_exception(const struct yk_options *options, const json_t *edits)
{
    size_t has_times = options->at != NULL;

    return options->exception != NULL && json_object_size(edits) == has_times &&
           has_times + options->skip + options->restores_run == options->word_count &&
           options->minutes == 0 && options->screen == NULL && !options->next &&
           !(options->remove && (options->word_count > 0 || options->exception_name != NULL));
}

static bool fill_exception(json_t *body, const struct yk_options *options, json_t *times)
{
    json_t *change = NULL;

    if (options->word_count > 0) {
        change = json_pack("{s:O?}", "times", times);
        json_object_update_new(body, json_pack("{s:b, s:[o]}", "merge", true, "changes", change));
    }
    if (options->skip) {
        json_object_set_new(change, "times", json_array());
    }
    return (change == NULL || set_text(change, "schedule", json_string(options->words[0]))) &&
           (options->exception_name == NULL ||
            set_text(body, "name", json_string(options->exception_name)));
}

static int send_exception(const struct yk_options *options, const json_t *edits)
{
    char path[YK_CLIENT_PATH_MAX] = "/exceptions";
    json_t *body = json_object(), *answer = NULL;
    int status = YK_EXIT_USAGE;

    yk_client_append(path, "/", options->exception);
    if (!is_one_exception(options, edits)) {
        yk_client_usage("NAME --exception DATE {--at TIMES | --skip | --restore} [--name TEXT], "
                        "--exception DATE [--name TEXT | --remove]");
    } else if (fill_exception(body, options, json_object_get(edits, "times"))) {
        bool has_body = json_object_size(body) > 0;

        answer = yk_client_call(options,
                                has_body          ? "PUT"
                                : options->remove ? "DELETE"
                                                  : "GET",
                                path, has_body ? json_incref(body) : NULL, &status);
    }
    if (answer != NULL && !options->json) {
        print_exception(answer);
    }
    json_decref(answer);
    json_decref(body);
    return status;
}

/* ---- the verb */

static int run_schedule(const struct yk_options *options)
{
    json_t *body = json_object();
    bool is_valid = fill_body(body, options);
    int status = YK_EXIT_USAGE;

    if (is_valid && (options->exception != NULL || options->exception_name != NULL)) {
        status = send_exception(options, body);
    } else if (is_valid && !is_one_request(options, json_object_size(body) > 0)) {
        yk_client_usage(
            "no arguments, --next, NAME [--preset PRESET] [--on DAYS] [--at TIMES] "
            "[--night-until TIME] [--except DATES] [--enable | --disable] [--rename NEW], "
            "NAME {--delay MINUTES | --skip | --restore} [--screen SCREEN], NAME --remove");
    } else if (is_valid) {
        status = send_request(options, body);
    }
    json_decref(body);
    return status;
}

const struct yk_verb yk_verb_schedule = {
    .name = "schedule",
    .words = "[NAME]",
    .word_values = {YK_VALUE_SCHEDULE},
    .needs_none = true,
    .takes = YK_TAKES_SCHEDULE | YK_TAKES_JSON,
    .summary = "run presets at set times",
    .about = "Lists all schedules with their next run and last result, or shows, creates or\n"
             "modifies one. Omitted settings keep their values. Times are in the site's time\n"
             "zone. With --night-until, Friday at 01:00 is in the night after Friday.\n"
             "\n"
             "  yoke schedule opening --preset Open --on mon-sat --at 10:30\n"
             "  yoke schedule closing --preset Close --on fri --at 01:00 --night-until 06:00\n"
             "  yoke schedule final --preset Match --on 2030-07-21 --at 19:45\n"
             "  yoke schedule opening --except 2030-12-24..2030-12-26\n"
             "  yoke schedule closing --exception 2030-12-31 --name Party --at 03:00\n"
             "  yoke schedule closing --delay 30 --screen room:Bar\n"
             "\n"
             "A schedule runs with the rights of the account that last changed it. On a locked\n"
             "screen, it waits up to 12 h for the lock's end. After an outage, runs that are up\n"
             "to 12 h late are caught up in order, except on screens that somebody has changed\n"
             "since.\n",
    .exit_statuses = YK_CLIENT_EXIT_STATUSES("success", "", ""),
    .run = run_schedule,
};
