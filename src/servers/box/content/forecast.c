#include "box/content/forecast.h"

#include <time.h>

#define GAPS_MAX 7
#define HORIZON (366 * YK_DAY_MINUTES)

static yk_local_time local_now(const struct yk_content_list *files)
{
    return yk_zone_reached(&files->zone, (int64_t)time(NULL) * 1000);
}

static json_t *local_value(yk_local_time local)
{
    return local != YK_LOCAL_NEVER ? json_string(YK_LOCAL_TEXT(local)) : json_null();
}

void yk_forecast_add_file(json_t *row, const struct yk_content_store *store,
                          const struct yk_content_item *file)
{
    enum yk_hours_phase phase = yk_content_phase(store, file);
    yk_local_time next = yk_hours_next(&file->hours, local_now(&store->files)).from;

    json_object_update_new(
        row, json_pack("{s:b, s:b, s:o}", "expired", phase == YK_HOURS_ENDED, "plays_now",
                       phase == YK_HOURS_DUE, "next_local",
                       local_value(phase == YK_HOURS_WAITING ? next : YK_LOCAL_NEVER)));
}

static void add_gap(json_t *gaps, struct yk_hours_span gap, yk_local_time now)
{
    json_array_append_new(gaps, json_pack("{s:o, s:o}", "from_local",
                                          local_value(gap.from > now ? gap.from : YK_LOCAL_NEVER),
                                          "until_local", local_value(gap.until)));
}

/* The next few gaps, and the endless one however far off it is. */
void yk_forecast_add_gaps(json_t *listing, const struct yk_content_list *files)
{
    struct yk_hours hours[YK_CONTENT_FILES_MAX] = {0};
    yk_local_time now = local_now(files);
    struct yk_hours_span gap = {.until = now};
    json_t *gaps = json_array();

    for (size_t i = 0; i < files->count; i++) {
        hours[i] = files->items[i].hours;
    }
    while (json_array_size(gaps) < GAPS_MAX &&
           (gap = yk_hours_next_gap(hours, files->count, gap.until, now + HORIZON)).until !=
               YK_LOCAL_NEVER) {
        add_gap(gaps, gap, now);
    }
    gap = (struct yk_hours_span){yk_hours_last_stop(hours, files->count, now), YK_LOCAL_NEVER};
    if (gap.from != YK_LOCAL_NEVER) {
        add_gap(gaps, gap, now);
    }
    json_object_update_new(listing, json_pack("{s:s?, s:o}", "time_zone",
                                              files->zone.count > 0 ? files->zone.name : NULL,
                                              "gaps", gaps));
}
