/* The line protocol for control systems and scripts (docs/api/panel-protocols.md#line-protocol). A request
 * is answered when all before it are, and it has one of `reply`, `status` and `watch`. */
#include <ctype.h>
#include <stdlib.h>

#include "base/charset.h"
#include "base/escape.h"
#include "control/core/model/values.h"
#include "control/panels/extron.h"
#include "control/panels/panel.h"
#include "core/wire/fault.h"

#define DIGITS "0123456789"
#define BLANKS " \t"
#define WORDS_MAX 4
#define TEXT_MAX 512 /* bytes of an error's text */
#define NAMES_MAX 80 /* bytes of names in it, after which the others are only counted */
#define NO_LINE_ENDING "last request ignored because it has no line ending; terminate it with LF"

struct line {
    struct yk_panel panel;
    bool is_watching;
};

struct word {
    char text[YK_PANEL_LINE_MAX]; /* without its quotes */
    bool is_number;
};

struct command {
    struct yk_panel *panel;
    struct word words[WORDS_MAX];
    size_t count;
    char echo[YK_PANEL_LINE_MAX]; /* the words after the verb, for the reply */
};

/* ---- replies */

static json_t *error_reply(const char *word, const char *text, const char *more)
{
    char escaped[TEXT_MAX], quoted[2 * TEXT_MAX], *out = quoted;

    yk_escape(escaped, sizeof escaped, text, text != NULL ? strlen(text) : 0);
    for (const char *at = escaped; *at != 0; *out++ = *at++) {
        if (*at == '"') {
            *out++ = '\\';
        }
    }
    *out = 0;
    return json_sprintf("ERR %s \"%s\"%s", word, quoted, more);
}

static void reply_unknown(struct yk_panel *panel, const char *word, enum yk_role role)
{
    char text[TEXT_MAX] = "";

    yk_append(text, sizeof text, "", "%s: no such %s; see the Devices tab of the web UI", word,
              role == YK_ROLE_CONSUMER ? "screen" : "source");
    yk_panel_reply(panel, error_reply("unknown", text, ""));
}

/* True for a saved setting that its display or receiver has not followed. */
static bool is_not_applied(const json_t *line)
{
    const json_t *verdict = json_object_get(line, "verdict");

    return json_object_get(line, "set") != NULL &&
           yk_text_is(yk_text_of(line, "outcome"), "saved") &&
           (yk_flag_of(line, "unconfirmed") ||
            (yk_text_is(yk_text_of(verdict, "node"), yk_text_of(line, "screen")) &&
             !yk_fault_is(yk_fault_parse(yk_slice_of(yk_text_of(verdict, "code"))),
                          YK_IS_NO_PLAYER)));
}

/* The line of a switch that went worst; NULL: all succeeded. */
static const json_t *find_worst(const json_t *answer, bool has_followers)
{
    static const char *const outcomes[] = {"forbidden",  "locked",  "refused",
                                           "unanswered", "waiting", "superseded"};
    const json_t *line;
    size_t i;

    for (size_t rank = 0; rank < sizeof outcomes / sizeof *outcomes; rank++) {
        json_array_foreach (json_object_get(answer, "results"), i, line) {
            if (yk_text_is(yk_text_of(line, "outcome"), outcomes[rank]) &&
                !yk_flag_of(line, "released") && (has_followers || !yk_flag_of(line, "follower"))) {
                return line;
            }
        }
    }
    json_array_foreach (json_object_get(answer, "results"), i, line) {
        if (is_not_applied(line)) {
            return line;
        }
    }
    return NULL;
}

/* Writes "TV 1, TV 2: TEXT" for all the results with the same text as `problem`. */
static const char *name_screens(char out[TEXT_MAX], const struct yk_matrix *matrix,
                                const json_t *results, const json_t *problem)
{
    const char *text = yk_text_of(problem, "text");
    const json_t *result;
    size_t i, more = 0;

    json_array_foreach (results, i, result) {
        if (!yk_text_is(yk_text_of(result, "text"), text)) {
            continue;
        }
        if (strlen(out) < NAMES_MAX) {
            yk_append(out, TEXT_MAX, ", ", "%s",
                      yk_matrix_name(matrix, yk_text_of(result, "screen")));
        } else {
            more++;
        }
    }
    if (more > 0) {
        yk_append(out, TEXT_MAX, " ", "and %zu more", more);
    }
    yk_append(out, TEXT_MAX, ": ", "%s", text);
    return out;
}

/* `problem` is an error of the API, or one of the results of a switch. */
static json_t *describe(const struct yk_matrix *matrix, const char *word, const json_t *problem,
                        const json_t *results)
{
    const char *reason = yk_text_of(problem, "reason");
    char minutes[16], text[TEXT_MAX] = "";

    if (yk_text_is(word, "locked")) {
        snprintf(minutes, sizeof minutes, " %d",
                 (int)((yk_integer_of(problem, "left_ms") + 59999) / 60000));
        return error_reply(word, yk_text_of(problem, "by"), minutes);
    }
    if (yk_text_is(word, "waiting") || yk_text_is(word, "unanswered")) {
        return error_reply(word, yk_matrix_name(matrix, yk_text_of(problem, "screen")), "");
    }
    if (is_not_applied(problem)) {
        return error_reply("not-applied", yk_text_of(problem, "text"), "");
    }
    return error_reply(reason != NULL ? reason : word,
                       json_object_get(problem, "set") != NULL && !yk_text_is(reason, "unknown")
                           ? name_screens(text, matrix, results, problem)
                           : yk_text_of(problem, "text"),
                       "");
}

static void answered(struct yk_panel *panel, size_t index, const json_t *answer)
{
    json_t *request = json_array_get(panel->requests, index);
    const char *error = yk_text_of(answer, "error"), *verb = yk_text_of(request, "verb");
    const json_t *problem = error != NULL ? answer : find_worst(answer, yk_text_is(verb, "SALVO"));
    const char *word = error != NULL ? error : yk_text_of(problem, "outcome");

    json_object_set_new(request, "reply",
                        problem == NULL ? json_incref(json_object_get(request, "ok"))
                        : verb != NULL  ? describe(&panel->panels->matrix, word, problem,
                                                   json_object_get(answer, "results"))
                                        : json_string(yk_extron_error(word)));
}

static void write_status(const struct yk_panel *panel, const char *start, unsigned output)
{
    fprintf(panel->out, "%sSTATUS %u %u\r\n", start, output + 1,
            yk_matrix_input(&panel->panels->matrix, output));
}

/* Writes the screens that have changed or gone since the last time, or all that there are. */
static void write_routes(struct yk_panel *panel, bool are_all)
{
    const struct yk_matrix *matrix = &panel->panels->matrix;
    const struct yk_cell *cells = matrix->cells[YK_COLUMN_ROUTES];

    for (unsigned output = 0; output < matrix->outputs_ever; output++) {
        if (are_all ? cells[output].value != 0 : cells[output].changed > panel->seen) {
            write_status(panel, "* ", output);
        }
    }
    panel->seen = matrix->clock;
}

/* A name in a third encoding is never found, so that error mentions the conversion. */
static void write_reply(const struct yk_panel *panel, const json_t *request)
{
    static const char unknown[] = "ERR unknown \"";
    const char *text = yk_text_of(request, "reply");

    if (yk_flag_of(request, "converted") && strncmp(text, unknown, strlen(unknown)) == 0) {
        fprintf(panel->out, "%.*s (the request is not UTF-8, and was read as Windows-1252)\"\r\n",
                (int)strlen(text) - 1, text);
    } else {
        fprintf(panel->out, "%s\r\n", text);
    }
}

static void write_due(struct yk_panel *panel)
{
    struct line *line = (struct line *)panel;

    for (const json_t *request; (request = json_array_get(panel->requests, 0)) != NULL;
         json_array_remove(panel->requests, 0)) {
        if (yk_text_of(request, "reply") != NULL) {
            write_reply(panel, request);
        } else if (yk_integer_of(request, "status") != 0) {
            write_status(panel, "", (unsigned)yk_integer_of(request, "status") - 1);
        } else if (yk_flag_of(request, "watch")) {
            fputs("OK WATCH\r\n", panel->out);
            write_routes(panel, true);
            line->is_watching = true;
        } else {
            break;
        }
    }
    if (line->is_watching) {
        write_routes(panel, false);
    }
}

/* ---- verbs */

/* Returns what the API calls a word's device; NULL: no device has that number, and that was
 * answered. */
static const char *resolve(const struct command *command, size_t index, enum yk_role role)
{
    const struct word *word = &command->words[index];
    const char *name = word->is_number ? yk_matrix_id(&command->panel->panels->matrix, role,
                                                      strtoul(word->text, NULL, 10))
                                       : word->text;

    if (name == NULL) {
        reply_unknown(command->panel, word->text, role);
    }
    return name;
}

static json_t *request_of(const struct command *command, const char *verb)
{
    return json_pack("{s:s, s:o}", "verb", verb, "ok",
                     json_sprintf("OK %s %s", verb, command->echo));
}

static void run_route(const struct command *command)
{
    const char *screen = resolve(command, 1, YK_ROLE_CONSUMER), *source = NULL;
    bool is_none = command->words[2].is_number && strtoul(command->words[2].text, NULL, 10) == 0;

    if (screen != NULL && (is_none || (source = resolve(command, 2, YK_ROLE_PRODUCER)) != NULL)) {
        yk_panel_route(command->panel, request_of(command, "ROUTE"), screen, source);
    }
}

/* The core checks the key and the value. */
static void run_set(const struct command *command)
{
    const struct word *value = &command->words[3];
    const char *screen = resolve(command, 1, YK_ROLE_CONSUMER), *text = value->text;
    char key[YK_PANEL_LINE_MAX] = "";

    for (size_t i = 0; command->words[2].text[i] != 0; i++) {
        key[i] = (char)tolower((unsigned char)command->words[2].text[i]);
    }
    if (screen != NULL && yk_text_is(key, "fallback") && value->is_number) {
        text = strtoul(text, NULL, 10) == 0 ? "" : resolve(command, 3, YK_ROLE_PRODUCER);
    }
    if (screen != NULL && text != NULL) {
        yk_panel_call(command->panel, request_of(command, "SET"), "POST", "/switch", NULL,
                      json_pack("{s:[s], s:{s:s}, s:b}", "screens", screen, "set", key, text,
                                "partial", true));
    }
}

static void run_salvo(const struct command *command)
{
    yk_panel_call(command->panel, request_of(command, "SALVO"), "POST", "/salvos/#/run",
                  command->words[1].text, json_pack("{s:b}", "partial", true));
}

/* The core refuses minutes that are not a number. */
static void run_lock(const struct command *command)
{
    const char *screen = resolve(command, 1, YK_ROLE_CONSUMER);
    const char *minutes = command->words[2].text;
    const char *rest = minutes + strspn(minutes, DIGITS);
    bool is_number = rest > minutes && (*rest == 0 || strcmp(rest, ".0") == 0);

    if (screen != NULL) {
        yk_panel_call(command->panel, request_of(command, "LOCK"), "PUT", "/locks", NULL,
                      json_pack("{s:[s], s:o*}", "screens", screen, "minutes",
                                is_number            ? json_integer(strtoll(minutes, NULL, 10))
                                : command->count > 2 ? json_string(minutes)
                                                     : NULL));
    }
}

static void run_unlock(const struct command *command)
{
    const char *screen = resolve(command, 1, YK_ROLE_CONSUMER);

    if (screen != NULL) {
        yk_panel_call(command->panel, request_of(command, "UNLOCK"), "DELETE", "/locks/#", screen,
                      json_pack("{s:s}", "reason", command->words[2].text));
    }
}

static void run_status(const struct command *command)
{
    const char *screen = resolve(command, 1, YK_ROLE_CONSUMER);
    json_t *problem = NULL;
    unsigned number =
        screen != NULL ? yk_matrix_number(&command->panel->panels->matrix, screen, &problem) : 0;

    if (number != 0) {
        json_array_append_new(command->panel->requests, json_pack("{s:i}", "status", number));
    } else if (problem != NULL && !command->words[1].is_number) {
        yk_panel_reply(command->panel, error_reply("unknown", yk_text_of(problem, "text"), ""));
    } else if (screen != NULL) {
        reply_unknown(command->panel, command->words[1].text, YK_ROLE_CONSUMER);
    }
    json_decref(problem);
}

static void run_ping(const struct command *command)
{
    yk_panel_reply(command->panel, json_string("PONG"));
}

static void run_watch(const struct command *command)
{
    json_array_append_new(command->panel->requests, json_pack("{s:b}", "watch", true));
}

static const struct {
    const char *name;
    size_t least, most; /* words, with the verb */
    void (*run)(const struct command *command);
} verbs[] = {
    {"ROUTE", 3, 3, run_route},   {"SALVO", 2, 2, run_salvo},   {"LOCK", 2, 3, run_lock},
    {"UNLOCK", 2, 3, run_unlock}, {"STATUS", 2, 2, run_status}, {"PING", 1, 1, run_ping},
    {"WATCH", 1, 1, run_watch},   {"SET", 4, 4, run_set},
};

/* ---- what is received */

/* Reads one word into zeroed memory. Returns its end; NULL: its quotes are wrong. */
static const char *read_word(struct word *word, const char *at)
{
    size_t size = strcspn(at, BLANKS);

    if (*at != '"') {
        memcpy(word->text, at, size);
        word->is_number = strspn(at, DIGITS) == size;
        return at + size;
    }
    for (size = 0, at++; *at != '"' && *at != 0; word->text[size++] = *at++) {
        at += at[0] == '\\' && at[1] != 0;
    }
    return *at == '"' && strcspn(at + 1, BLANKS) == 0 ? at + 1 : NULL;
}

static bool split(struct command *command, const char *at)
{
    for (const char *end; *(at += strspn(at, BLANKS)) != 0; at = end) {
        struct word *word = command->words + command->count;

        if (command->count == WORDS_MAX || (end = read_word(word, at)) == NULL) {
            return false;
        }
        while (word->is_number && *at == '0' && at + 1 < end) {
            at++;
        }
        if (command->count++ > 0) {
            yk_append(command->echo, sizeof command->echo, " ", "%.*s", (int)(end - at), at);
        }
    }
    return true;
}

static void run_command(struct yk_panel *panel, const char *text)
{
    struct command command = {.panel = panel};
    bool is_split = strchr(text, YK_PANEL_NUL) == NULL && split(&command, text);

    for (size_t i = 0; is_split && i < sizeof verbs / sizeof *verbs; i++) {
        if (strcasecmp(command.words[0].text, verbs[i].name) == 0 &&
            command.count >= verbs[i].least && command.count <= verbs[i].most) {
            verbs[i].run(&command);
            return;
        }
    }
    yk_panel_reply(
        panel,
        error_reply("syntax",
                    "invalid command; use ROUTE screen source, SET screen key value, SALVO name, "
                    "LOCK screen minutes, UNLOCK screen, STATUS screen, PING or WATCH, and put "
                    "names that contain spaces in straight double quotes",
                    ""));
}

static void run_line(struct yk_panel *panel, const char *line)
{
    char text[YK_CHARSET_MAX(YK_PANEL_LINE_MAX)];

    if (yk_charset_to_utf8(text, line, strlen(line)) >= YK_PANEL_LINE_MAX) {
        yk_panel_reply(
            panel, error_reply("too-large", "request is too long after conversion to UTF-8", ""));
        return;
    }
    run_command(panel, text);
    if (strcmp(text, line) != 0) {
        json_object_set_new(json_array_get(panel->requests, json_array_size(panel->requests) - 1),
                            "converted", json_true());
    }
}

static bool begins_with_verb(const char *text)
{
    size_t size = strcspn(text, BLANKS);

    for (size_t i = 0; i < sizeof verbs / sizeof *verbs; i++) {
        if (size == strlen(verbs[i].name) && strncasecmp(text, verbs[i].name, size) == 0) {
            return true;
        }
    }
    return false;
}

static bool read_request(struct yk_panel *panel)
{
    char text[YK_PANEL_LINE_MAX];

    if (!begins_with_verb(panel->input.text + strspn(panel->input.text, BLANKS "\r\n")) &&
        yk_extron_read(panel)) {
        return true;
    }
    while (yk_panel_line(panel, "\r\n", text)) {
        if (text[0] != 0) {
            run_line(panel, text);
            return true;
        }
    }
    if (yk_panel_is_cut_off(panel, false, NO_LINE_ENDING)) {
        yk_panel_reply(panel, error_reply("syntax", NO_LINE_ENDING, ""));
        return true;
    }
    return false;
}

const struct yk_dialect yk_dialect_line = {
    .size = sizeof(struct line),
    .too_many = "ERR wait \"too many connections; close one, and connect again\"\r\n",
    .read = read_request,
    .answered = answered,
    .write = write_due,
};
