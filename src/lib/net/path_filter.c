#include "net/path_filter.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define WINDOW (10 * YK_SECOND)
#define NAME "IPReversePathFilter"

/* Reads the counter from /proc/net/netstat, which has two lines per group: "TcpExt: NAME NAME
 * ..." and "TcpExt: VALUE VALUE ...". */
static uint64_t read_count(void)
{
    char names[8192], values[8192];
    char *name, *value, *next_name = names, *next_value = values;
    FILE *file = fopen("/proc/net/netstat", "re");
    uint64_t count = 0;

    if (file == NULL) {
        return 0;
    }
    if (fgets(names, sizeof names, file) != NULL && fgets(values, sizeof values, file) != NULL) {
        while ((name = strsep(&next_name, " \n")) != NULL &&
               (value = strsep(&next_value, " \n")) != NULL) {
            count = strcmp(name, NAME) == 0 ? strtoull(value, NULL, 10) : count;
        }
    }
    fclose(file);
    return count;
}

uint64_t yk_path_filter_recent(struct yk_path_filter *filter, yk_time now)
{
    uint64_t count = read_count();

    if (filter->since == 0) {
        *filter = (struct yk_path_filter){.since = now, .then = count};
    } else if (now >= filter->since + WINDOW) {
        *filter = (struct yk_path_filter){now, count, count - filter->then};
    }
    return filter->before + (count - filter->then);
}
