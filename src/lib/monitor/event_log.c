#include "monitor/event_log.h"

#include <inttypes.h>
#include <stdlib.h>

#include "base/escape.h"

#define AROUND_MAX 256 /* bytes of a message besides its JSON */

void yk_event_log_init(struct yk_event_log *event_log, uint64_t life)
{
    memset(event_log, 0, sizeof *event_log);
    snprintf(event_log->life, sizeof event_log->life, "%016" PRIx64, life);
}

void yk_event_log_fini(struct yk_event_log *event_log)
{
    for (size_t i = 0; i < event_log->count; i++) {
        free(event_log->kept[i].text);
    }
    free(event_log->heartbeat);
}

void yk_event_log_id(char out[YK_EVENT_LOG_ID_MAX], const struct yk_event_log *event_log,
                     uint64_t number)
{
    snprintf(out, YK_EVENT_LOG_ID_MAX, "%s-%" PRIu64, event_log->life, number);
}

bool yk_event_log_begin(struct yk_event_log *event_log, yk_time now)
{
    event_log->newest++;
    if (now >= event_log->second_end) {
        event_log->second_end = now + YK_SECOND;
        event_log->in_second = 0;
    }
    return event_log->in_second++ < YK_EVENT_LOG_PER_SECOND;
}

/* Returns a copy from malloc in the form in which it is sent; NULL when it does not fit in a
 * message or there is no memory. */
static char *copy_escaped(struct yk_slice json, size_t *size)
{
    char *text = NULL;
    FILE *stream = open_memstream(&text, size);

    if (stream == NULL) {
        return NULL;
    }
    yk_escape_json(stream, (const char *)json.data, json.size);
    if (fclose(stream) != 0 || *size + AROUND_MAX > YK_HTTP_MESSAGE_MAX) {
        free(text);
        return NULL;
    }
    return text;
}

/* Forgets the oldest event that the list of notable events does not need. */
static void make_room(struct yk_event_log *event_log)
{
    struct yk_kept_event *event = event_log->kept;

    while (event->is_notable && event_log->notable_count <= YK_EVENT_LOG_LISTED) {
        event++;
    }
    free(event->text);
    event_log->notable_count -= event->is_notable;
    event_log->count--;
    memmove(event, event + 1, (size_t)(event_log->kept + event_log->count - event) * sizeof *event);
}

void yk_event_log_add(struct yk_event_log *event_log, struct yk_slice json, bool is_notable)
{
    struct yk_kept_event event = {.number = event_log->newest, .is_notable = is_notable};

    event.text = copy_escaped(json, &event.size);
    if (event.text == NULL) {
        return;
    }
    if (event_log->count == sizeof event_log->kept / sizeof event) {
        make_room(event_log);
    }
    event_log->kept[event_log->count++] = event;
    event_log->notable_count += is_notable;
}

void yk_event_log_heartbeat(struct yk_event_log *event_log, struct yk_slice json)
{
    size_t size;
    char *text = copy_escaped(json, &size);

    if (text != NULL) {
        free(event_log->heartbeat);
        event_log->heartbeat = text;
        event_log->heartbeat_number++;
    }
}

void yk_event_log_list(const struct yk_event_log *event_log, enum yk_event_list list, FILE *out)
{
    size_t left = list == YK_ALL_EVENTS ? event_log->count : event_log->notable_count;

    for (const struct yk_kept_event *event = event_log->kept; left > 0; event++) {
        bool is_listed = list == YK_ALL_EVENTS || event->is_notable;

        left -= is_listed;
        if (is_listed && left < YK_EVENT_LOG_LISTED) {
            fprintf(out, "%s%s", event->text, left > 0 ? "," : "");
        }
    }
}

/* Reads the number from an event's id. Returns false when the id is invalid or from an earlier
 * start. */
static bool parse_id(const struct yk_event_log *event_log, const char *id, uint64_t *number)
{
    size_t size = strlen(event_log->life);
    unsigned long long value;
    char *end;

    if (strncmp(id, event_log->life, size) != 0 || id[size] != '-' || id[size + 1] < '0' ||
        id[size + 1] > '9') {
        return false;
    }
    value = strtoull(id + size + 1, &end, 10);
    if (*end != '\0' || value > event_log->newest) {
        return false;
    }
    *number = value;
    return true;
}

void yk_event_log_follow(const struct yk_event_log *event_log, struct yk_http_cursor *cursor,
                         const char *after)
{
    *cursor = (struct yk_http_cursor){.event = event_log->newest};
    cursor->lost = after != NULL && !parse_id(event_log, after, &cursor->event);
}

static size_t write_missed(const struct yk_event_log *event_log, uint64_t newest,
                           const char *missed, char *out)
{
    char id[YK_EVENT_LOG_ID_MAX];

    yk_event_log_id(id, event_log, newest);
    return (size_t)snprintf(out, AROUND_MAX,
                            "id: %s\nevent: missed\ndata: "
                            "{\"v\":1,\"type\":\"missed\",\"missed\":%s,\"event\":\"%s\"}\n\n",
                            id, missed, id);
}

/* The first event after `number` that a client can still read; NULL: none. */
static const struct yk_kept_event *event_after(const struct yk_event_log *event_log,
                                               uint64_t number)
{
    const struct yk_kept_event *first = NULL;

    for (size_t i = event_log->count; i > 0; i--) {
        const struct yk_kept_event *event = &event_log->kept[i - 1];

        if (event->number <= number || event->number + YK_EVENT_LOG_MAX <= event_log->newest) {
            break;
        }
        first = event;
    }
    return first;
}

static size_t write_gap(const struct yk_event_log *event_log, struct yk_http_cursor *cursor,
                        uint64_t last, char *out)
{
    char missed[24];

    snprintf(missed, sizeof missed, "%" PRIu64, last - cursor->event);
    cursor->event = last;
    return write_missed(event_log, last, missed, out);
}

size_t yk_event_log_read(const struct yk_event_log *event_log, struct yk_http_cursor *cursor,
                         char *out)
{
    size_t size = 0;

    if (cursor->heartbeat != event_log->heartbeat_number) {
        cursor->heartbeat = event_log->heartbeat_number;
        return (size_t)snprintf(out, YK_HTTP_MESSAGE_MAX, "event: beat\ndata: %s\n\n",
                                event_log->heartbeat);
    }
    if (cursor->lost) {
        cursor->lost = false;
        return write_missed(event_log, cursor->event, "null", out);
    }
    while (cursor->event < event_log->newest) {
        const struct yk_kept_event *next = event_after(event_log, cursor->event);
        uint64_t last_missed = next != NULL ? next->number - 1 : event_log->newest;
        bool is_next = next != NULL && last_missed == cursor->event;
        char id[YK_EVENT_LOG_ID_MAX];

        if (size + (is_next ? next->size : 0) + AROUND_MAX > YK_HTTP_MESSAGE_MAX) {
            break;
        }
        if (!is_next) {
            size += write_gap(event_log, cursor, last_missed, out + size);
            continue;
        }
        yk_event_log_id(id, event_log, ++cursor->event);
        size += (size_t)snprintf(out + size, YK_HTTP_MESSAGE_MAX - size,
                                 "id: %s\nevent: change\ndata: %s\n\n", id, next->text);
    }
    return size;
}
