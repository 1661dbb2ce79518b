#include "monitor/event_log.h"

#include <inttypes.h>
#include <stdio.h>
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
    for (size_t i = 0; i < YK_EVENT_LOG_MAX; i++) {
        free(event_log->ring[i].text);
    }
    free(event_log->heartbeat);
}

void yk_event_log_id(char out[YK_EVENT_LOG_ID_MAX], const struct yk_event_log *event_log,
                     uint64_t number)
{
    snprintf(out, YK_EVENT_LOG_ID_MAX, "%s-%" PRIu64, event_log->life, number);
}

static size_t place_of(uint64_t number)
{
    return (size_t)(number % YK_EVENT_LOG_MAX);
}

bool yk_event_log_begin(struct yk_event_log *event_log, yk_time now)
{
    size_t slot = place_of(++event_log->newest);

    free(event_log->ring[slot].text);
    memset(&event_log->ring[slot], 0, sizeof event_log->ring[slot]);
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

void yk_event_log_add(struct yk_event_log *event_log, struct yk_slice json)
{
    size_t slot = place_of(event_log->newest);

    event_log->ring[slot].text = copy_escaped(json, &event_log->ring[slot].size);
    if (event_log->ring[slot].text != NULL) {
        event_log->ring[slot].number = event_log->newest;
    }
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

struct yk_slice yk_event_log_get(const struct yk_event_log *event_log, uint64_t number)
{
    size_t slot = place_of(number);

    if (number == 0 || event_log->ring[slot].number != number) {
        return (struct yk_slice){NULL, 0};
    }
    return (struct yk_slice){(const uint8_t *)event_log->ring[slot].text,
                             event_log->ring[slot].size};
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

static size_t write_gap(const struct yk_event_log *event_log, struct yk_http_cursor *cursor,
                        char *out)
{
    uint64_t next = cursor->event + 1;
    char missed[24];

    if (next + YK_EVENT_LOG_MAX <= event_log->newest) {
        next = event_log->newest - YK_EVENT_LOG_MAX + 1; /* older events were overwritten */
    }
    while (next <= event_log->newest && yk_event_log_get(event_log, next).size == 0) {
        next++;
    }
    snprintf(missed, sizeof missed, "%" PRIu64, next - 1 - cursor->event);
    cursor->event = next - 1;
    return write_missed(event_log, cursor->event, missed, out);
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
        struct yk_slice json = yk_event_log_get(event_log, cursor->event + 1);
        char id[YK_EVENT_LOG_ID_MAX];

        if (size + json.size + AROUND_MAX > YK_HTTP_MESSAGE_MAX) {
            break;
        }
        if (json.size == 0) {
            size += write_gap(event_log, cursor, out + size);
            continue;
        }
        yk_event_log_id(id, event_log, ++cursor->event);
        size += (size_t)snprintf(out + size, YK_HTTP_MESSAGE_MAX - size,
                                 "id: %s\nevent: change\ndata: %.*s\n\n", id, (int)json.size,
                                 (const char *)json.data);
    }
    return size;
}
