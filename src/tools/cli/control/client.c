#include "cli/control/client.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

#include "base/escape.h"
#include "base/file.h"
#include "cli/message_text.h"
#include "command/place.h"
#include "command/print.h"

#define AFFECTED_MAX 8 /* screens that a line names */
#define SILENCE_S 30   /* a switch and its followers take 11 s at most */
/* With HTTP/1.0 the body of the answer is all that follows, as it is. */
#define REQUEST "%s " YK_CONTROL_API "%s HTTP/1.0\r\nContent-Length: %zu\r\n\r\n%s"

static unsigned time_limit_s = SILENCE_S;
static const char *silence_advice = "or switch with \"yoke pair\"";

void yk_client_set_time_limit(unsigned seconds, const char *advice)
{
    time_limit_s = seconds;
    silence_advice = advice;
}

void yk_client_append(char *path, const char *before, const char *text)
{
    yk_append(path, YK_CLIENT_PATH_MAX, "", "%s", text != NULL ? before : "");
    for (size_t i = 0; text != NULL && text[i] != 0 && i < YK_CLIENT_PATH_MAX; i++) {
        yk_append(path, YK_CLIENT_PATH_MAX, "", "%%%02X", (unsigned char)text[i]);
    }
}

/* Linux does not restart a call on a socket that has a time limit, even if no handler ran: see
 * signal(7). Ctrl-Z interrupts it, and so does the kernel after libuv has closed an io_uring. */
static ssize_t read_answer(void *fd, char *bytes, size_t size)
{
    return TEMP_FAILURE_RETRY(read((int)(intptr_t)fd, bytes, size));
}

static int close_answer(void *fd)
{
    return close((int)(intptr_t)fd);
}

/* Returns the stream of the answer. */
static FILE *send_request(const char *request, struct yk_refusal *why)
{
    const struct sockaddr_un address = {.sun_family = AF_UNIX, .sun_path = YK_CONTROL_SOCKET};
    const struct timeval limit = {.tv_sec = time_limit_s};
    const cookie_io_functions_t functions = {.read = read_answer, .close = close_answer};
    int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    FILE *answer;

    setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
    setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
    if (TEMP_FAILURE_RETRY(connect(fd, (const struct sockaddr *)&address, sizeof address)) == 0 &&
        (answer = fopencookie((void *)(intptr_t)fd, "r", functions)) != NULL) {
        (void)yk_file_write_all(fd, request, strlen(request)); /* a refusal may still be read */
        return answer;
    }
    if (errno == EACCES) {
        yk_refuse(why, YK_EXIT_NO,
                  "access to the control server requires membership in the group " YK_CONTROL_GROUP
                  "; as root, run \"usermod -aG " YK_CONTROL_GROUP " USER\", then log in again");
    } else {
        yk_refuse(why, YK_EXIT_UNANSWERED,
                  "the control server is not running on this host; run this on the server's host, "
                  "or switch with \"yoke pair\"; if this is its host or the site has no server, "
                  "start it with \"yoke control --start\"");
    }
    close(fd);
    return NULL;
}

static void refuse_silence(struct yk_refusal *why)
{
    yk_refuse(why, YK_EXIT_UNANSWERED,
              "the control server did not respond, but may have applied the request; check \"yoke "
              "log\", %s",
              silence_advice);
}

FILE *yk_client_open(const char *method, const char *path, json_t *body, struct yk_refusal *why)
{
    char *text = body != NULL ? json_dumps(body, JSON_COMPACT) : NULL, line[256] = "", *request;
    FILE *connection = NULL;

    if (text == NULL && (strcmp(method, "PUT") == 0 || strcmp(method, "POST") == 0)) {
        yk_refuse(why, YK_EXIT_USAGE,
                  "an argument is not valid UTF-8; set the terminal's encoding to UTF-8");
    } else if (asprintf(&request, REQUEST, method, path, text != NULL ? strlen(text) : 0,
                        text != NULL ? text : "") < 0) {
        yk_refuse(why, YK_EXIT_INTERNAL, "out of memory");
    } else {
        connection = send_request(request, why);
        free(request);
    }
    free(text);
    json_decref(body);
    while (connection != NULL && strcmp(line, "\r\n") != 0) {
        if (fgets(line, sizeof line, connection) == NULL) {
            refuse_silence(why);
            fclose(connection);
            return NULL;
        }
    }
    return connection;
}

json_t *yk_client_ask(const char *method, const char *path, json_t *body, struct yk_refusal *why)
{
    FILE *connection = yk_client_open(method, path, body, why);
    json_t *answer = NULL;

    if (connection != NULL) {
        answer = json_loadf(connection, JSON_DISABLE_EOF_CHECK, NULL);
        refuse_silence(why);
        fclose(connection);
    }
    return answer;
}

void yk_client_print_json(const json_t *value)
{
    char *text = json_dumps(value, YK_CONTROL_DUMP);

    if (text != NULL) {
        yk_escape_json(stdout, text, strlen(text));
        putchar('\n');
    }
    free(text);
}

void yk_client_print_notes(const json_t *answer)
{
    const json_t *note;
    size_t i;

    json_array_foreach (json_object_get(answer, "notes"), i, note) {
        const char *id = yk_client_text(note, "id", "");

        yk_print_error("%s%s%s", id, id[0] != 0 ? ": " : "", yk_client_text(note, "text", ""));
    }
}

void yk_client_print_dependents(const json_t *answer)
{
    const json_t *name;
    size_t i;

    fflush(stdout);
    json_array_foreach (json_object_get(answer, "schedules"), i, name) {
        yk_print_error("schedule %s depends on %s, and will not run until you change it",
                       json_string_value(name), yk_client_text(answer, "id", ""));
    }
}

static json_t *put_in(const char *list, const char *word, json_t *body, struct yk_refusal *why)
{
    char path[YK_CLIENT_PATH_MAX] = "";

    yk_client_append(path, list, word);
    return yk_client_ask("PUT", path, json_incref(body), why);
}

/* A device in the body can be unknown too. The text begins with the word that is. */
static bool is_unknown(const json_t *answer, const char *word)
{
    const char *text = yk_client_text(answer, "text", "");

    return strcmp(yk_client_text(answer, "error", ""), "unknown") == 0 &&
           strncmp(text, word, strlen(word)) == 0 && strchr(": ", text[strlen(word)]) != NULL;
}

json_t *yk_client_put_device(const char *word, json_t *body, struct yk_refusal *why)
{
    json_t *screen = put_in("/screens/", word, body, why);
    json_t *source = strcmp(yk_client_text(screen, "error", ""), "unknown") == 0
                         ? put_in("/sources/", word, body, why)
                         : NULL;
    bool is_source = source != NULL && !is_unknown(source, word);

    json_decref(body);
    json_decref(is_source ? screen : source);
    return is_source ? source : screen;
}

int yk_client_status(const json_t *answer, const struct yk_refusal *why)
{
    const char *error = yk_client_text(answer, "error", NULL);

    if (answer != NULL && error == NULL) {
        return YK_EXIT_OK;
    }
    yk_print_error("%s", yk_client_text(answer, "text", why->text));
    return error == NULL                  ? (int)why->exit
           : strcmp(error, "locked") == 0 ? YK_EXIT_NOT_YET
                                          : YK_EXIT_NO;
}

json_t *yk_client_call(const struct yk_options *options, const char *method, const char *path,
                       json_t *body, int *status)
{
    struct yk_refusal why;
    json_t *answer = yk_client_ask(method, path, body, &why);

    if (answer != NULL && options->json) {
        yk_client_print_json(answer);
    }
    *status = yk_client_status(answer, &why);
    if (*status != YK_EXIT_OK) {
        json_decref(answer);
        return NULL;
    }
    return answer;
}

const char *yk_client_text(const json_t *object, const char *member, const char *otherwise)
{
    const char *text = json_string_value(json_object_get(object, member));

    return text != NULL ? text : otherwise;
}

json_t *yk_client_words(const struct yk_options *options, size_t first)
{
    json_t *words = json_array();

    for (size_t i = first; i < options->word_count; i++) {
        if (json_array_append_new(words, json_string(options->words[i])) != 0) {
            json_decref(words);
            return NULL;
        }
    }
    return words;
}

/* A message that was sent has an end; one in a preset has a duration or a time of day. */
static void append_message(char out[YK_REFUSAL_MAX], const json_t *value)
{
    const char *style = yk_client_text(value, "style", "");
    struct yk_message message = {.end = json_integer_value(json_object_get(value, "end")),
                                 .style = yk_message_style_find(yk_slice_of(style))};
    json_int_t seconds = json_integer_value(json_object_get(value, "for"));
    char text[YK_MESSAGE_DESCRIPTION_MAX];

    snprintf(message.text, sizeof message.text, "%s", yk_client_text(value, "text", ""));
    if (message.end != 0) {
        yk_append(out, YK_REFUSAL_MAX, " ", "%s", yk_message_describe(text, &message));
        return;
    }
    yk_append(out, YK_REFUSAL_MAX, " ", "message=\"%s\" style=%s", message.text, style);
    if (json_object_get(value, "until") != nullptr) {
        yk_append(out, YK_REFUSAL_MAX, " ", "until=%s", yk_client_text(value, "until", ""));
    } else if (seconds != 0) {
        yk_append(out, YK_REFUSAL_MAX, " ", "for=%" JSON_INTEGER_FORMAT "%s",
                  seconds % 60 == 0 ? seconds / 60 : seconds, seconds % 60 == 0 ? "m" : "s");
    }
}

void yk_client_append_settings(char out[YK_REFUSAL_MAX], json_t *settings)
{
    const char *key;
    json_t *value;

    json_object_foreach (settings, key, value) {
        const char *reset = strcmp(key, "message") == 0 ? "(none)" : "(default)";
        const char *text = json_is_boolean(value) ? (json_is_true(value) ? "on" : "off")
                                                  : yk_client_text(settings, key, reset);

        if (json_is_object(value)) {
            append_message(out, value);
        } else if (json_is_integer(value)) {
            yk_append(out, YK_REFUSAL_MAX, " ", "%s=%" JSON_INTEGER_FORMAT, key,
                      json_integer_value(value));
        } else {
            yk_append(out, YK_REFUSAL_MAX, " ", "%s=%s", key, text);
        }
    }
}

void yk_client_append_tile(char out[YK_REFUSAL_MAX], const json_t *line)
{
    int rows, columns, row, column;

    if (json_unpack(json_object_get(line, "tile"), "[iiii]", &rows, &columns, &row, &column) == 0) {
        yk_append(out, YK_REFUSAL_MAX, " ", "(row %d, column %d of a %dx%d wall)", row, column,
                  rows, columns);
    }
}

/* " (on tv-1, tv-2 and 3 more)" for the screens of a channel change. */
static void append_affected(char out[YK_REFUSAL_MAX], const json_t *screens)
{
    size_t count = json_array_size(screens), named = count < AFFECTED_MAX ? count : AFFECTED_MAX;

    for (size_t i = 0; i < named; i++) {
        yk_append(out, YK_REFUSAL_MAX, i == 0 ? " (on " : ", ", "%s",
                  json_string_value(json_array_get(screens, i)));
    }
    if (count > named) {
        yk_append(out, YK_REFUSAL_MAX, " ", "and %zu more", count - named);
    }
    yk_append(out, YK_REFUSAL_MAX, "", "%s", count > 0 ? ")" : "");
}

const char *yk_client_line(char out[YK_REFUSAL_MAX], const json_t *line)
{
    const char *text = yk_client_text(line, "text", NULL),
               *outcome = yk_client_text(line, "outcome", "");
    const json_t *verdict = json_object_get(line, "verdict");

    snprintf(out, YK_REFUSAL_MAX, "%s", yk_client_text(line, "screen", ""));
    if (json_object_get(line, "set") != NULL) {
        yk_client_append_settings(out, json_object_get(line, "set"));
        append_affected(out, json_object_get(line, "screens"));
    } else if (json_object_get(line, "released") != NULL) {
        yk_append(out, YK_REFUSAL_MAX, " ", "releases %s",
                  yk_client_text(line, "before", "its source"));
    } else if (json_object_get(line, "source") != NULL && strcmp(outcome, "forbidden") != 0 &&
               strcmp(outcome, "refused") != 0) {
        yk_append(out, YK_REFUSAL_MAX, " ", "%sto %s",
                  json_object_get(line, "follower") != NULL ? "follows " : "",
                  yk_client_text(line, "source", "no source"));
        yk_client_append_tile(out, line);
    }
    if (verdict != NULL) {
        yk_append(out, YK_REFUSAL_MAX, strcmp(outcome, "waiting") == 0 ? ": " : ", but ", "%s; %s",
                  text != NULL ? text : yk_client_text(verdict, "detail", ""),
                  yk_client_text(verdict, "remedy", ""));
    } else if (text != NULL && json_object_get(line, "unconfirmed") != NULL) {
        yk_append(out, YK_REFUSAL_MAX, ", but ", "%s; see yoke why %s", text,
                  yk_client_text(line, "screen", ""));
    } else if (text != NULL && json_object_get(line, "off") != NULL) {
        yk_append(out, YK_REFUSAL_MAX, ", but ", "%s; to switch it on, run: yoke set %s power=on",
                  text, yk_client_text(line, "screen", ""));
    } else if (text != NULL) {
        yk_append(out, YK_REFUSAL_MAX, json_object_get(line, "caution") != NULL ? ", but " : ": ",
                  "%s", text);
    }
    return out;
}

const char *yk_client_time(char out[YK_CLIENT_TIME_SIZE], const json_t *object, const char *member)
{
    time_t seconds = (time_t)json_number_value(json_object_get(object, member));
    struct tm parts;

    if (localtime_r(&seconds, &parts) == NULL ||
        strftime(out, YK_CLIENT_TIME_SIZE, "%F %T", &parts) == 0) {
        out[0] = 0;
    }
    return out;
}

int yk_client_usage(const char *usage)
{
    yk_print_error("invalid combination of arguments; use one of: %s", usage);
    return YK_EXIT_USAGE;
}
