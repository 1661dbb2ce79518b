#include "service/log.h"

#include <poll.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/escape.h"
#include "core/wire/body_hash.h"

static struct {
    enum yk_log_level level;
    bool journal;
    unsigned lost; /* lines that could not be written to standard error */
    struct yk_log_limit limit;
} state = {.level = YK_LOG_INFO};

static const char *const level_names[] = {
    [YK_LOG_ERROR] = "error",
    [YK_LOG_WARNING] = "warning",
    [YK_LOG_INFO] = "info",
    [YK_LOG_DEBUG] = "debug",
};
static const int level_priorities[] = {
    [YK_LOG_ERROR] = 3, [YK_LOG_WARNING] = 4, [YK_LOG_INFO] = 6, [YK_LOG_DEBUG] = 7};

enum yk_log_level yk_log_level_from_string(struct yk_slice word)
{
    for (int level = YK_LOG_ERROR; level <= YK_LOG_DEBUG; level++) {
        if (yk_slice_equal(word, yk_slice_of(level_names[level]))) {
            return (enum yk_log_level)level;
        }
    }
    return 0;
}

/* Systemd sets JOURNAL_STREAM to the stream that it connected. If standard error was redirected
 * since, it is a different one. */
static bool is_journal(void)
{
    const char *stream = getenv("JOURNAL_STREAM");
    char own[64];
    struct stat facts;

    if (stream == NULL || fstat(STDERR_FILENO, &facts) != 0) {
        return false;
    }
    snprintf(own, sizeof own, "%ju:%ju", (uintmax_t)facts.st_dev, (uintmax_t)facts.st_ino);
    return strcmp(stream, own) == 0;
}

void yk_log_init(enum yk_log_level level)
{
    memset(&state, 0, sizeof state);
    state.level = level;
    state.journal = is_journal();
}

void yk_log_set_level(enum yk_log_level level)
{
    state.level = level;
}

/* Writes local time with its offset from UTC, like 2026-03-01T09:30:00.250+0100. */
static void write_time(char *out, size_t capacity)
{
    struct timespec now;
    struct tm local;
    char date[32], zone[8];

    clock_gettime(CLOCK_REALTIME, &now);
    localtime_r(&now.tv_sec, &local);
    strftime(date, sizeof date, "%Y-%m-%dT%H:%M:%S", &local);
    strftime(zone, sizeof zone, "%z", &local);
    snprintf(out, capacity, "%s.%03ld%s ", date, now.tv_nsec / 1000000, zone);
}

/* A write to a full pipe would block the agent. */
static bool can_write(void)
{
    struct pollfd fd = {.fd = STDERR_FILENO, .events = POLLOUT};

    return poll(&fd, 1, 0) == 1;
}

static void write_line(enum yk_log_level level, const char *text)
{
    char line[YK_LOG_LINE_MAX];
    char head[64] = "";
    size_t size;

    if (!can_write()) {
        state.lost++;
        return;
    }
    if (state.journal) {
        snprintf(head, sizeof head, "<%d>", level_priorities[level]);
    } else {
        write_time(head, sizeof head);
        strcat(head, level_names[level]);
        strcat(head, " ");
    }
    size = (size_t)snprintf(line, sizeof line - 1, "%s%s", head, text);
    if (size > sizeof line - 2) {
        size = sizeof line - 2;
    }
    line[size++] = '\n';
    if (write(STDERR_FILENO, line, size) != (ssize_t)size) {
        state.lost++;
    }
}

static void write_lost(void)
{
    char text[64];
    unsigned lost = state.lost;

    if (lost > 0 && can_write()) {
        state.lost = 0;
        snprintf(text, sizeof text, "log: %u lines could not be written", lost);
        write_line(YK_LOG_WARNING, text);
    }
}

/* FNV-1a hash of at most `most` bytes of a text; never 0. */
static uint64_t key_of(const char *text, size_t most)
{
    return yk_slice_hash((struct yk_slice){(const uint8_t *)text, strnlen(text, most)}) | 1;
}

static bool is_wanted(const struct yk_log_source *source, enum yk_log_level level)
{
    return level <= (source != NULL && source->level != 0 ? source->level : state.level);
}

static struct yk_log_limit *limit_of(const struct yk_log_source *source)
{
    return source != NULL && source->limit != NULL ? source->limit : &state.limit;
}

static void write_entry(const struct yk_log_source *source, enum yk_log_level level,
                        const char *text, unsigned left_out)
{
    char escaped[YK_LOG_LINE_MAX];
    size_t size = 0;

    write_lost();
    if (source != NULL && source->name != NULL) {
        size = (size_t)snprintf(escaped, sizeof escaped, "%.*s: ", YK_ID_MAX, source->name);
    }
    yk_escape(escaped + size, sizeof escaped - size, text, strlen(text));
    size = strlen(escaped);
    if (left_out > 0) {
        snprintf(escaped + size, sizeof escaped - size, " (%u similar messages suppressed)",
                 left_out);
    }
    write_line(level, escaped);
}

/* Entries with the same format string are of one kind for the rate limit. If the format is only
 * "%s", entries that begin with the same text are of one kind. */
__attribute__((format(printf, 4, 0))) static void log_list(const struct yk_log_source *source,
                                                           enum yk_log_level level,
                                                           const char *kind, const char *format,
                                                           va_list arguments)
{
    char text[YK_LOG_LINE_MAX];
    unsigned left_out;

    if (!is_wanted(source, level) || vsnprintf(text, sizeof text, format, arguments) < 0) {
        return;
    }
    if (kind == NULL) {
        write_entry(source, level, text, 0);
        return;
    }
    if (strcmp(kind, "%s") == 0) {
        kind = text;
    }
    if (yk_log_limit_allow(limit_of(source), key_of(kind, YK_LOG_NAME_MAX), text, (int)level,
                           yk_now(), &left_out)) {
        write_entry(source, level, text, left_out);
    }
}

void yk_log(enum yk_log_level level, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    log_list(NULL, level, format, format, arguments);
    va_end(arguments);
}

void yk_log_kind(enum yk_log_level level, const char *kind, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    log_list(NULL, level, kind, format, arguments);
    va_end(arguments);
}

void yk_log_from(const struct yk_log_source *source, enum yk_log_level level, const char *format,
                 ...)
{
    va_list arguments;

    va_start(arguments, format);
    log_list(source, level, format, format, arguments);
    va_end(arguments);
}

void yk_log_kind_from(const struct yk_log_source *source, enum yk_log_level level, const char *kind,
                      const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    log_list(source, level, kind, format, arguments);
    va_end(arguments);
}

static enum yk_log_level event_level(enum yk_event event)
{
    switch (event) {
    case YK_NOTE_SEQ_EXHAUSTED:
    case YK_NOTE_ID_CONFLICT:
    case YK_NOTE_TWO_SENDERS:
    case YK_NOTE_CLOCK_AHEAD:
        return YK_LOG_ERROR;
    case YK_EVENT_DRIVER_ERROR:
    case YK_EVENT_PEER_LOST:
    case YK_EVENT_RX_DROP:
    case YK_NOTE_INTENT_REFUSED:
    case YK_NOTE_CLOCK_APART:
        return YK_LOG_WARNING;
    case YK_EVENT_PAIRING_APPLIED:
    case YK_EVENT_MEDIA_UP:
    case YK_EVENT_MEDIA_PENDING:
    case YK_EVENT_MEDIA_DOWN:
    case YK_EVENT_DRIVER_RETRY:
    case YK_EVENT_PEER_RETURNED:
    case YK_EVENT_STARTED:
    case YK_EVENT_STOPPING:
    case YK_EVENT_IDENTIFY:
    case YK_EVENT_IDENTIFIED:
    case YK_EVENT_SET:
    case YK_EVENT_NETWORK:
    case YK_EVENT_REMOVED:
    case YK_EVENT_CANNOT_SAVE:
    case YK_EVENT_ANNOUNCE:
    case YK_NOTE_SETTINGS_APPLIED:
    case YK_NOTE_SETTINGS_RESENT:
    case YK_NOTE_PEER_NEW:
    case YK_NOTE_PEER_GONE:
    case YK_NOTE_NODE_LOST:
    case YK_NOTE_NODE_RETURNED:
    case YK_NOTE_REISSUED:
    case YK_NOTE_CLOCK_LEVEL:
        return YK_LOG_INFO;
    case YK_NOTE_SAVE_FAILED: /* comes at each retry; the agent logs the cause and the recovery */
    case YK_EVENT_NONE:
    case YK_EVENT_END:
        break;
    }
    return YK_LOG_DEBUG;
}

void yk_log_event_from(const struct yk_log_source *source, enum yk_event event,
                       struct yk_slice detail, yk_time now)
{
    enum yk_log_level level = event_level(event);
    const char *word = yk_event_name(event);
    char text[YK_LOG_LINE_MAX];
    unsigned left_out;

    if (!is_wanted(source, level) ||
        !yk_log_limit_allow(limit_of(source), key_of(word, YK_LOG_NAME_MAX), word, (int)level, now,
                            &left_out)) {
        return;
    }
    snprintf(text, sizeof text, "%s %.*s", word, (int)detail.size, (const char *)detail.data);
    write_entry(source, level, text, left_out);
}

void yk_log_event(enum yk_event event, struct yk_slice detail, yk_time now)
{
    yk_log_event_from(NULL, event, detail, now);
}

void yk_log_flush_from(const struct yk_log_source *source, yk_time now)
{
    struct yk_log_kind *kind;
    char text[YK_LOG_LINE_MAX];

    while ((kind = yk_log_limit_quiet(limit_of(source), now)) != NULL) {
        snprintf(text, sizeof text, "%s: %u more suppressed", kind->name, kind->left_out);
        kind->left_out = 0;
        write_entry(source, (enum yk_log_level)kind->level, text, 0);
    }
}

void yk_log_flush(yk_time now)
{
    yk_log_flush_from(NULL, now);
}
