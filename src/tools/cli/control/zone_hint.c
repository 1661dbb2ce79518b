#include "cli/control/zone_hint.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "base/time_zone.h"
#include "cli/control/client.h"
#include "command/print.h"

/* Zeroed if it cannot be found. */
static struct tm local_time(time_t now)
{
    struct tm parts;

    tzset();
    return localtime_r(&now, &parts) != NULL ? parts : (struct tm){0};
}

static long offset_in(const char *zone, time_t now)
{
    const char *own = getenv("TZ");

    own = own != NULL ? strdupa(own) : NULL;
    setenv("TZ", zone, 1);

    long offset_s = local_time(now).tm_gmtoff;

    if (own != NULL) {
        setenv("TZ", own, 1);
    } else {
        unsetenv("TZ");
    }
    tzset();
    return offset_s;
}

void yk_zone_hint_print(void)
{
    struct yk_refusal ignored;
    json_t *state = isatty(STDERR_FILENO) ? yk_client_ask("GET", "/state", NULL, &ignored) : NULL;
    const char *name = yk_client_text(json_object_get(state, "site"), "time_zone", NULL);
    time_t now = time(NULL);
    struct yk_time_zone_entry site;

    if (name != NULL && yk_time_zone_find(name, YK_TIME_ZONE_LIST, &site) &&
        offset_in(site.zone, now) != local_time(now).tm_gmtoff) {
        (void)fflush(stdout);
        yk_print_error("times are in this shell's time zone, not in the site's; to change that, "
                       "run: export TZ=%s",
                       site.zone);
    }
    json_decref(state);
}
