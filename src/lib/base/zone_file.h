/* zone_file.h - reads the rules of the site's time zone from the system's tz database. */
#pragma once

#include <stdbool.h>
#include <sys/stat.h>

#include "base/zone.h"

constexpr size_t YK_ZONE_TZ_SIZE = YK_ZONE_NAME_SIZE + 32;

struct yk_zone_file {
    char tz[YK_ZONE_TZ_SIZE];          /* the zone, as a value of TZ; "": it is unknown */
    char chosen[YK_ZONE_NAME_SIZE];    /* the name that was asked for; "": none */
    char inherited[YK_ZONE_NAME_SIZE]; /* TZ, as the process got it */
    char fallback[YK_ZONE_NAME_SIZE];  /* applies if none is chosen, and the host has UTC */
    bool is_host_zone, is_fallback;
    struct stat facts; /* of its file, when it was read */
    struct yk_zone zone;
};

/* Reads the zone `name`, a value of site.time_zone; NULL: the host's. This sets TZ for the process,
 * so it must be called before there are threads. */
void yk_zone_file_open(struct yk_zone_file *file, const char *name);
/* Reads another zone; NULL: the host's. `fallback` may be NULL. Returns false if it has both. */
bool yk_zone_file_choose(struct yk_zone_file *file, const char *name, const char *fallback);
/* Reads it again if its file has changed: the host has another zone, or tzdata was upgraded.
 * Returns true if it did. */
bool yk_zone_file_update(struct yk_zone_file *file);
