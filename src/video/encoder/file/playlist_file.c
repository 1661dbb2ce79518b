#include "encoder/file/playlist_file.h"

#include <errno.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "base/document.h"
#include "base/escape.h"
#include "base/nearest.h"
#include "base/zone_file.h"
#include "base/zone_json.h"

#define BYTES_MAX (1 << 20)
#define FILES_MAX 1000
#define UNKNOWN_LOGGED_MAX 10
#define SECONDS_MAX 86400
#define UNTIL_MAX 300000000000 /* after the year 9999; rejects milliseconds */
#define BYTE_ORDER_MARK "\xef\xbb\xbf"

#define DAMAGE(listing, format, ...)                                                        \
    yk_fail(&(listing)->damage, YK_FAULT_FILE_UNREADABLE, "correct or delete the playlist", \
            YK_PLAYLIST_NAME ": " format, __VA_ARGS__)

static struct yk_zone_file named_zone; /* only the playlist's thread uses it */

void yk_playlist_file_init(void)
{
    yk_zone_file_open(&named_zone, NULL);
}

/* The rules that a box has stored, or else those of the named zone or the host's. An unknown TZ
 * matters only to entries with times. */
static bool read_zone(struct yk_listing *listing, struct yk_zone *zone, const json_t *document)
{
    if (!yk_zone_read(zone, document)) {
        return DAMAGE(listing, "%s", "\"utc_offsets\" must list [Unix time, seconds] in order");
    }

    bool is_named = zone->name[0] != '\0';

    if (zone->count == 0) {
        (void)(yk_zone_file_choose(&named_zone, is_named ? zone->name : NULL, nullptr) ||
               yk_zone_file_update(&named_zone));
        *zone = named_zone.zone;
    }
    return zone->count > 0 || !is_named ||
           DAMAGE(listing, "time_zone: \"%.64s\" is unknown; use a name such as \"Europe/London\"",
                  zone->name);
}

static bool is_optional_integer(const json_t *value, json_int_t max)
{
    return value == NULL || json_is_null(value) ||
           (json_is_integer(value) && json_integer_value(value) >= 0 &&
            json_integer_value(value) <= max);
}

static bool add_entry(struct yk_listing *listing, const struct yk_broker *broker, const json_t *row,
                      const struct yk_zone *zone)
{
    const char *name = json_string_value(json_object_get(row, "file"));
    const char *label = json_string_value(json_object_get(row, "name"));
    const json_t *seconds = json_object_get(row, "seconds"), *until = json_object_get(row, "until");
    struct yk_listing_entry *entry = &listing->entries[listing->count];
    size_t number = ++listing->count;
    int64_t until_s = json_integer_value(until);
    struct yk_hours hours = {0};
    struct yk_refusal why;
    char path[PATH_MAX];

    if (name == NULL || name[0] == '\0' || name[0] == '.' || strchr(name, '/') != NULL ||
        strlen(name) > NAME_MAX || !yk_broker_path(broker, name, path)) {
        return DAMAGE(listing, "entry %zu: \"file\" must name a visible file in this folder",
                      number);
    }
    for (const struct yk_listing_entry *other = listing->entries; other < entry; other++) {
        if (strcmp(other->file.name, name) == 0) {
            return DAMAGE(listing, "entry %zu: \"%s\" is listed twice", number, name);
        }
    }
    if (!is_optional_integer(seconds, SECONDS_MAX)) {
        return DAMAGE(listing, "entry %zu: \"seconds\" must be an integer from 1 to %d", number,
                      SECONDS_MAX);
    }
    if (!is_optional_integer(until, UNTIL_MAX)) {
        return DAMAGE(listing, "entry %zu: \"until\" must be a Unix time in whole seconds", number);
    }
    if (yk_hours_read(&hours, row, &why) != NULL) {
        return DAMAGE(listing, "entry %zu: %s", number, why.text);
    }
    if (zone->count == 0 &&
        (hours.first_day | hours.end_day | hours.minutes | hours.weekdays) != 0) {
        return DAMAGE(
            listing,
            "entry %zu has times, but TZ \"%.64s\" is unknown; correct TZ, or add \"time_zone\"",
            number, zone->name);
    }
    snprintf(entry->file.name, sizeof entry->file.name, "%s", name);
    snprintf(entry->file.label, sizeof entry->file.label, "%s", label != NULL ? label : "");
    entry->file.seconds = (int)json_integer_value(seconds);
    entry->phase = yk_hours_phase(hours, until_s != 0 ? until_s : yk_hours_until(&hours, zone),
                                  zone, time(NULL));
    (void)stat(path, &entry->file.info); /* a missing file is reported when it is opened */
    return true;
}

/* A source that sends black is healthy to screens and servers of any release. */
static void add_black_if_off_hours(struct yk_listing *listing)
{
    for (size_t i = 0; i < listing->count; i++) {
        if (listing->entries[i].phase == YK_HOURS_DUE) {
            listing->is_off_hours = false;
            return;
        }
        listing->is_off_hours |= listing->entries[i].phase == YK_HOURS_WAITING;
    }
    if (listing->is_off_hours) {
        listing->entries[listing->count++].file = (struct yk_file){.name = YK_BLACK_NAME};
    }
}

/* `logged` has the names so far, so that a mistake in every entry takes one line. */
static void log_unknown(json_t *object, const char *place, const char *const *known, size_t count,
                        json_t *logged)
{
    const char *name;
    const json_t *value;

    json_object_foreach (object, name, value) {
        const char *nearest = yk_nearest(name, known, count);
        char shown[64], advice[64] = "";

        if ((nearest != NULL && strcmp(nearest, name) == 0) ||
            json_object_get(logged, name) != NULL ||
            json_object_size(logged) == UNKNOWN_LOGGED_MAX) {
            continue;
        }
        json_object_set_new(logged, name, json_true());
        yk_escape(shown, sizeof shown, name, strlen(name));
        if (nearest != NULL) {
            snprintf(advice, sizeof advice, "; did you mean \"%s\"?", nearest);
        }
        fprintf(stderr, YK_PLAYLIST_NAME ": %sthe unknown member \"%s\" is ignored%s\n", place,
                shown, advice);
    }
}

static void log_unknown_members(json_t *document)
{
    static const char *const of_list[] = {"files", "time_zone", "utc_offsets"};
    static const char *const of_entry[] = {"file",     "name", "seconds", "until", "first_day",
                                           "last_day", "days", "hours",   "paused"};
    json_t *logged = json_object(), *row;
    size_t index;

    log_unknown(document, "", of_list, sizeof of_list / sizeof *of_list, logged);
    json_array_foreach (json_object_get(document, "files"), index, row) {
        char place[32];

        snprintf(place, sizeof place, "entry %zu: ", index + 1);
        log_unknown(row, place, of_entry, sizeof of_entry / sizeof *of_entry, logged);
    }
    json_decref(logged);
}

static void parse(struct yk_listing *listing, const struct yk_broker *broker, const char *text,
                  size_t size, bool is_new)
{
    size_t start = size >= 3 && memcmp(text, BYTE_ORDER_MARK, 3) == 0 ? 3 : 0;
    json_error_t error;
    json_t *document = yk_document_parse(text + start, size - start, &error);
    const json_t *rows = json_object_get(document, "files");
    size_t count = json_array_size(rows);
    struct yk_zone zone;

    if (document == NULL) { /* error.text quotes the file, and the whole site sees a fault */
        DAMAGE(listing, "line %d, column %d: not valid JSON in UTF-8", error.line, error.column);
    } else if (!json_is_array(rows) || count > FILES_MAX) {
        DAMAGE(listing, "\"files\" must be an array of at most %d entries", FILES_MAX);
    } else if ((listing->entries = calloc(count + 1, sizeof *listing->entries)) == NULL) {
        DAMAGE(listing, "%s", strerror(ENOMEM));
    } else if (read_zone(listing, &zone, document)) {
        for (size_t i = 0; i < count && add_entry(listing, broker, json_array_get(rows, i), &zone);
             i++) {}
        add_black_if_off_hours(listing);
    }
    if (is_new && json_object_get(document, "v") == NULL) { /* a box adds members of its own */
        log_unknown_members(document);
    }
    json_decref(document);
}

bool yk_playlist_file_read(struct yk_listing *listing, const struct yk_broker *broker)
{
    static char text[BYTES_MAX + 1];   /* only the playlist's thread reads */
    static struct timespec changed_at; /* of the version that was parsed last */
    char path[PATH_MAX];

    if (!yk_broker_path(broker, YK_PLAYLIST_NAME, path) || lstat(path, &(struct stat){0}) != 0) {
        return false;
    }

    int fd = yk_broker_open(broker, YK_PLAYLIST_NAME);
    ssize_t size = fd < 0 ? -1 : read(fd, text, sizeof text);

    listing->has_playlist = true;
    if (size < 0) {
        int error = errno;

        yk_fail(&listing->damage, YK_FAULT_FILE_UNREADABLE,
                "check the playlist's permissions and its disk", YK_PLAYLIST_NAME ": %s",
                error == EINVAL ? "not a regular file" : strerror(error));
        listing->damage.needs_restart = error == EPIPE; /* the broker has exited */
    } else if (size > BYTES_MAX) {
        DAMAGE(listing, "larger than %d MiB", BYTES_MAX >> 20);
    } else {
        struct stat info = {.st_mode = 0};

        (void)fstat(fd, &info);
        parse(listing, broker, text, (size_t)size,
              info.st_ctim.tv_sec != changed_at.tv_sec ||
                  info.st_ctim.tv_nsec != changed_at.tv_nsec);
        changed_at = info.st_ctim;
    }
    if (fd >= 0) {
        close(fd);
    }
    return true;
}
