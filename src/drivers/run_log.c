#include "drivers/run_log.h"

#include <ctype.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#define TEXT_MAX (YK_PROCESS_NAME_MAX + YK_PROCESS_HOW_MAX)
#define DIGITS "0123456789"

static bool is_word(struct yk_slice word, const char *text)
{
    return word.size == strlen(text) && strncasecmp((const char *)word.data, text, word.size) == 0;
}

/* True for a short number that names a cause, as in "status 3" or HTTP's "401 Unauthorized".
 * `before` is the word before it, and `number` points into the line. */
static bool is_code(struct yk_slice before, const char *number, size_t size)
{
    const char *after = number + size;
    bool is_part = (before.size > 0 && strchr(".,:", number[-1]) && isdigit((uint8_t)number[-2])) ||
                   (after[0] != '\0' && strchr(".:", after[0]) && isdigit((uint8_t)after[1]));
    bool is_time = strncmp(after, " ms", 3) == 0 || strncmp(after, " milli", 6) == 0;

    if (size > 3 || strspn(number, DIGITS) != size || is_part || is_time) {
        return false;
    }
    return is_word(before, "status") || is_word(before, "error") || is_word(before, "errno") ||
           is_word(before, "code") ||
           (size == 3 && (number[0] == '4' || number[0] == '5') && !is_word(before, "pid"));
}

/* True for letters that at most three digits follow, as in "h264" or "video0". */
static bool is_name(const char *word, size_t size)
{
    size_t letters = strcspn(word, DIGITS);

    return letters >= size ||
           (letters > 0 && size - letters <= 3 && letters + strspn(word + letters, DIGITS) == size);
}

/* Leaves out what differs at each attempt, such as times, pointers and addresses: hexadecimal
 * numbers, and other words with a digit that are neither names nor codes. */
static uint64_t fingerprint(const char *line)
{
    struct yk_slice before = {NULL, 0};
    uint64_t hash = 0;

    for (size_t size = 0; *line != '\0'; line += size > 0 ? size : 1) {
        bool is_hex = true;

        for (size = 0; isalnum((uint8_t)line[size]) || (uint8_t)line[size] > 0x7f; size++) {
            is_hex &= isxdigit((uint8_t)line[size]) != 0;
        }
        if (size == 0) {
            continue;
        }
        if ((!is_hex && is_name(line, size)) || is_code(before, line, size)) {
            for (size_t i = 0; i < size; i++) {
                hash = hash * 257 + (uint8_t)line[i];
            }
        }
        before = (struct yk_slice){(const uint8_t *)line, size};
    }
    return hash;
}

/* Remembers the text. False when it is known, or there is no room for it. */
static bool admit(struct yk_run_log *log, const struct yk_driver_env *env, bool is_retry,
                  const char *text)
{
    uint64_t hash = fingerprint(text);
    yk_time now = uv_hrtime();

    if (now >= log->forget_at) {
        *log = (struct yk_run_log){.forget_at = now + YK_HOUR};
    }
    for (size_t i = 0; i < log->count; i++) {
        if (log->seen[i] == hash) {
            return false;
        }
    }
    if (log->count < YK_RUN_LOG_LINES_MAX) {
        log->seen[log->count++] = hash;
        return true;
    }
    if (is_retry && !log->has_overflowed) {
        log->has_overflowed = true;
        env->log(env->host, YK_LOG_WARNING,
                 "over %d different lines in an hour; to see all retries, set log_level to debug",
                 YK_RUN_LOG_LINES_MAX);
    }
    return false;
}

void yk_run_log_output(struct yk_run_log *log, const struct yk_driver_env *env, bool is_retry,
                       const char *name, const char *line)
{
    char text[TEXT_MAX];

    snprintf(text, sizeof text, "%s output: %s", name, line);
    if (admit(log, env, is_retry, text)) {
        /* The rate limit counts lines by their format, except for this one. It would otherwise hide
         * a cause that follows a long banner. */
        env->log(env->host, YK_LOG_INFO, "%s", text);
    } else {
        env->log(env->host, is_retry ? YK_LOG_DEBUG : YK_LOG_INFO, "%s output: %s", name, line);
    }
}

void yk_run_log_step(struct yk_run_log *log, const struct yk_driver_env *env, bool is_retry,
                     enum yk_log_level level, const char *format, ...)
{
    char text[TEXT_MAX];
    va_list arguments;

    va_start(arguments, format);
    vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    if (admit(log, env, is_retry, text) || !is_retry) {
        env->log(env->host, level, "%s", text);
    } else { /* with a rate limit of its own */
        env->log(env->host, YK_LOG_DEBUG, "again: %s", text);
    }
}
