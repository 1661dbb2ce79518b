#include "base/time_zone.h"

#include <ctype.h>
#include <fnmatch.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "base/nearest.h"

#define ZONE_MAX YK_TIME_ZONE_NAME_MAX
#define LINKS_MAX 8 /* in a chain; a link may point to another link */

/* Reads the next line "Z NAME ..." or "L TARGET NAME". A zone is its own target. */
static bool next_zone(FILE *list, char zone[ZONE_MAX], char target[ZONE_MAX])
{
    char line[256];

    while (fgets(line, sizeof line, list) != NULL) {
        if (sscanf(line, "Z %63s", zone) == 1) {
            memcpy(target, zone, strlen(zone) + 1);
            return true;
        }
        if (sscanf(line, "L %63s %63s", target, zone) == 2) {
            return true;
        }
    }
    return false;
}

/* Keeps only lower-case letters, digits and signs, so that "New York" equals "New_York". */
static const char *simplify(char out[ZONE_MAX], const char *name)
{
    size_t size = 0;

    for (; *name != 0 && size < ZONE_MAX - 1; name++) {
        if (isalnum((unsigned char)*name) || *name == '+' || *name == '-') {
            out[size++] = (char)tolower((unsigned char)*name);
        }
    }
    out[size] = 0;
    return out;
}

static const char *city_of(const char *zone)
{
    const char *slash = strrchr(zone, '/');

    return slash != NULL ? slash + 1 : zone;
}

/* True if `zone` is nearer to `name` than `best`, which may be "", by their cities. */
static bool is_nearer(const char *name, const char *zone, const char *best)
{
    char wanted[ZONE_MAX], old[ZONE_MAX], candidate[ZONE_MAX];
    const char *const cities[] = {simplify(old, city_of(best)), simplify(candidate, city_of(zone))};

    simplify(wanted, city_of(name));
    return strcmp(old, candidate) != 0 && yk_nearest(wanted, cities, 2) == candidate;
}

bool yk_time_zone_is_offset(const char *name)
{
    return fnmatch("[-+][01][0-9]:[0-5][0-9]", name, 0) == 0;
}

static bool find_line(FILE *list, const char *name, struct yk_time_zone_entry *line)
{
    if (fseek(list, 0, SEEK_SET) != 0) {
        return false;
    }
    while (next_zone(list, line->name, line->zone)) {
        if (strcasecmp(name, line->name) == 0) {
            return true;
        }
    }
    return false;
}

bool yk_time_zone_find(const char *name, const char *list, struct yk_time_zone_entry *entry)
{
    FILE *file = fopen(list, "re");
    struct yk_time_zone_entry next;
    bool is_found;

    if (file == NULL) {
        return false;
    }
    is_found = find_line(file, name, entry);
    for (int links = 1; is_found && links < LINKS_MAX && find_line(file, entry->zone, &next) &&
                        strcmp(next.name, next.zone) != 0;
         links++) {
        memcpy(entry->zone, next.zone, sizeof entry->zone);
    }
    (void)fclose(file);
    return is_found;
}

void yk_time_zone_names(char *out, size_t capacity, const char *list)
{
    char zone[ZONE_MAX], target[ZONE_MAX];
    FILE *file = fopen(list, "re");
    size_t size = 0;

    out[0] = 0;
    if (file == NULL) {
        return;
    }
    while (size + ZONE_MAX < capacity && next_zone(file, zone, target)) {
        size += (size_t)snprintf(out + size, capacity - size, "%s%s", size > 0 ? " " : "", zone);
    }
    (void)fclose(file);
}

bool yk_time_zone_check(const char *name, const char *list, const char *place,
                        struct yk_refusal *why)
{
    char zone[ZONE_MAX], target[ZONE_MAX], best[ZONE_MAX] = "";
    bool is_known = yk_time_zone_is_offset(name);
    FILE *file = fopen(list, "re");

    if (file == NULL) {
        return true;
    }
    while (!is_known && next_zone(file, zone, target)) {
        is_known = strcasecmp(name, zone) == 0;
        /* "UTC+1" is near "Etc/GMT+1", whose sign means the opposite. "CST" is near "EST". */
        if (strpbrk(name, "0123456789") == NULL && strlen(name) > strlen("CST") &&
            is_nearer(name, zone, best)) {
            memcpy(best, zone, sizeof best);
        }
    }
    (void)fclose(file);
    if (is_known) {
        return true;
    }
    yk_refuse(why, YK_EXIT_CONFIG, "%s: unknown time zone \"%.64s\", so no schedule runs", place,
              name);
    if (best[0] != 0) {
        yk_append(why->text, sizeof why->text, "; ", "did you mean \"%s\"?", best);
    } else {
        yk_append(why->text, sizeof why->text, "; ",
                  "use a name from \"timedatectl list-timezones\", such as \"Europe/London\"");
    }
    return false;
}
