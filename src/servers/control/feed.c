#include "control/feed.h"

#include <inttypes.h>

#include "base/clock.h"
#include "command/place.h"
#include "control/core/model/values.h"

#define BYTES_MAX (1024 * 1024)

struct yk_feed *yk_feed_new(const char *account, uint64_t life)
{
    struct yk_feed *feed = yk_allocate(sizeof *feed);

    feed->account = strcpy(yk_allocate(strlen(account) + 1), account);
    snprintf(feed->life, sizeof feed->life, "%016" PRIx64, life);
    feed->messages = json_array();
    feed->heartbeats = 1;
    return feed;
}

void yk_feed_free(struct yk_feed *feed)
{
    json_decref(feed->messages);
    json_decref(feed->heartbeat);
    free(feed->account);
    free(feed);
}

json_t *yk_feed_id(const struct yk_feed *feed)
{
    return json_sprintf("%s-%" PRIu64, feed->life, feed->newest);
}

/* Returns the new message of an object, which it owns. */
static json_t *message_of(const struct yk_feed *feed, json_t *object)
{
    const char *type = yk_text_of(object, "type");
    json_t *message;
    char *text;

    json_object_set_new(object, "event", yk_feed_id(feed));
    text = json_dumps(object, YK_CONTROL_DUMP);
    message = yk_text_is(type, "beat") ? json_sprintf("event: beat\ndata: %s\n\n", text)
                                       : json_sprintf("id: %s\nevent: %s\ndata: %s\n\n",
                                                      yk_text_of(object, "event"), type, text);
    free(text);
    json_decref(object);
    return message;
}

void yk_feed_add(struct yk_feed *feed, json_t *change)
{
    const char *what = yk_text_of(change, "what");
    json_t *message;

    /* What came before may be more than the account is allowed to see now. */
    if (yk_text_is(yk_text_of(json_object_get(change, "account"), "name"), feed->account) ||
        (yk_flag_of(json_object_get(change, what), "gone") && !yk_text_is(what, "lock"))) {
        feed->rights_from = feed->newest;
    }
    while (feed->bytes > BYTES_MAX) {
        feed->bytes -= json_string_length(json_array_get(feed->messages, 0));
        json_array_remove(feed->messages, 0);
    }
    feed->newest++;
    message = message_of(feed, json_copy(change));
    feed->bytes += json_string_length(message);
    json_array_append_new(feed->messages, message);
}

void yk_feed_heartbeat(struct yk_feed *feed, json_t *notes)
{
    json_decref(feed->heartbeat);
    feed->heartbeat =
        message_of(feed, json_pack("{s:i, s:s, s:f, s:o}", "v", 1, "type", "beat", "time",
                                   (double)yk_wall_now() / 1e9, "notes", notes));
}

void yk_feed_follow(const struct yk_feed *feed, struct yk_feed_reader *reader, const char *after)
{
    struct yk_http_cursor *cursor = &reader->cursor;
    char life[sizeof feed->life], more;

    cursor->event = feed->newest;
    cursor->lost = after != NULL &&
                   (sscanf(after, "%16[^-]-%18" SCNu64 "%c", life, &cursor->event, &more) != 2 ||
                    !yk_text_is(life, feed->life) || cursor->event > feed->newest ||
                    cursor->event < feed->rights_from);
}

/* Returns a new reference; NULL: the reader has all. */
static json_t *next_message(const struct yk_feed *feed, struct yk_http_cursor *cursor)
{
    uint64_t behind = feed->newest - cursor->event, kept = json_array_size(feed->messages);
    json_t *count;

    if (cursor->heartbeat != feed->heartbeats) {
        cursor->heartbeat = feed->heartbeats;
        return json_incref(feed->heartbeat);
    }
    if (!cursor->lost && behind <= kept) {
        cursor->event += behind > 0;
        return json_incref(json_array_get(feed->messages, (size_t)(kept - behind)));
    }
    count = cursor->lost ? json_null() : json_integer((json_int_t)behind);
    cursor->lost = false;
    cursor->event = feed->newest;
    return message_of(feed,
                      json_pack("{s:i, s:s, s:o}", "v", 1, "type", "missed", "missed", count));
}

size_t yk_feed_read_events(const struct yk_feed *feed, struct yk_feed_reader *reader, char *out)
{
    size_t size = 0;

    while (size < YK_HTTP_MESSAGE_MAX &&
           (reader->message != NULL ||
            (reader->message = next_message(feed, &reader->cursor)) != NULL)) {
        size_t left = json_string_length(reader->message) - reader->offset;
        size_t part = left < YK_HTTP_MESSAGE_MAX - size ? left : YK_HTTP_MESSAGE_MAX - size;

        memcpy(out + size, json_string_value(reader->message) + reader->offset, part);
        size += part;
        reader->offset += part;
        if (part == left) {
            json_decref(reader->message);
            *reader = (struct yk_feed_reader){.cursor = reader->cursor};
        }
    }
    return size;
}
