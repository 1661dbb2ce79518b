#include "base/retry.h"

#include <stdlib.h>
#include <sys/param.h>
#include <time.h>

int64_t yk_retry_pause(struct yk_retry *retry, int64_t least, int64_t most)
{
    int64_t pause = MIN(MAX(retry->waited / 4, least), most);

    retry->waited += pause;
    return pause;
}

bool yk_retry_after_applies(int64_t status)
{
    return status >= 400 && status != 404;
}

int64_t yk_retry_after(const char *value)
{
    struct tm date = {0};
    bool is_date = strptime(value, " %a, %d %b %Y %T", &date) != NULL ||
                   strptime(value, " %a, %d-%b-%y %T", &date) != NULL ||
                   strptime(value, " %a %b %d %T %Y", &date) != NULL;
    int64_t seconds = is_date ? timegm(&date) - time(NULL) : strtoll(value, NULL, 10);

    return MIN(MAX(seconds, 0), YK_PAUSE_ASKED_MAX_MS / 1000) * 1000;
}
