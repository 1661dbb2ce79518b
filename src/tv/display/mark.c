#include "display/mark.h"

#include <jansson.h>
#include <string.h>

#include "base/file.h"

#define FILE_MAX 256
#define COUNT(array) (sizeof(array) / sizeof *(array))

static const char *const powers[] = {
    [YK_POWER_UNSET] = "", [YK_POWER_ON] = "on", [YK_POWER_OFF] = "off", [YK_POWER_AUTO] = "auto"};
static const char *const failures[] = {[YK_POWER_NO_FAILURE] = "",
                                       [YK_POWER_NOT_SWITCHED] = "not-switched",
                                       [YK_POWER_NO_INPUT] = "no-input",
                                       [YK_POWER_UNSUPPORTED] = "unsupported"};

/* Returns 0 for an unknown name. */
static unsigned index_of(const char *name, const char *const *names, size_t count)
{
    for (unsigned i = 1; i < count; i++) {
        if (strcmp(name, names[i]) == 0) {
            return i;
        }
    }
    return 0;
}

/* The optional members are missing in files of release 0.2.0. */
static bool decode(struct yk_power_mark *mark, json_t *root)
{
    json_int_t stamp, pairing, expires_at = 0, booted_at = 0, uptime_s = YK_POWER_UPTIME_MAX_S;
    const char *power, *failure = "", *seen = "";
    int is_paired, is_confirmed;

    if (json_unpack(root, "{s:s, s:I, s:I, s:b, s:b, s?I, s?s, s?s, s?I, s?I}", "power", &power,
                    "stamp", &stamp, "pairing", &pairing, "paired", &is_paired, "confirmed",
                    &is_confirmed, "expires_at", &expires_at, "failure", &failure, "seen", &seen,
                    "uptime_s", &uptime_s, "booted_at", &booted_at) != 0 ||
        uptime_s < 0 || uptime_s > YK_POWER_UPTIME_MAX_S || booted_at < 0) {
        return false;
    }
    *mark = (struct yk_power_mark){.order = {index_of(power, powers, COUNT(powers)),
                                             (uint64_t)stamp, (uint64_t)pairing, is_paired},
                                   .is_confirmed = is_confirmed,
                                   .expires_at = (yk_time)expires_at,
                                   .failure = index_of(failure, failures, COUNT(failures)),
                                   .seen = index_of(seen, powers, YK_POWER_OFF + 1),
                                   .uptime_s = (uint32_t)uptime_s,
                                   .booted_at = (yk_time)booted_at};
    return true;
}

bool yk_power_mark_load(struct yk_power_mark *mark, const char *path)
{
    uint8_t text[FILE_MAX];
    char cause[YK_CAUSE_MAX];
    struct stat facts;
    size_t size;
    json_t *root = yk_file_read(path, false, text, sizeof text, &size, &facts, cause)
                       ? json_loadb((const char *)text, size, 0, NULL)
                       : NULL;
    bool is_valid;

    *mark = (struct yk_power_mark){0};
    is_valid = decode(mark, root);
    json_decref(root);
    return is_valid;
}

char *yk_power_mark_encode(const struct yk_power_mark *mark)
{
    const struct yk_power_order *order = &mark->order;
    json_t *root =
        json_pack("{s:s, s:I, s:I, s:b, s:b, s:I, s:s, s:s, s:I, s:I}", "power",
                  powers[order->power], "stamp", (json_int_t)order->stamp, "pairing",
                  (json_int_t)order->pairing, "paired", order->is_paired, "confirmed",
                  mark->is_confirmed, "expires_at", (json_int_t)mark->expires_at, "failure",
                  failures[mark->failure], "seen", powers[mark->seen], "uptime_s",
                  (json_int_t)mark->uptime_s, "booted_at", (json_int_t)mark->booted_at);
    char *text = json_dumps(root, JSON_COMPACT);

    json_decref(root);
    return text;
}
