#include "display/mark.h"

#include <errno.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "base/atomic.h"
#include "base/file.h"

#define FILE_MAX 256
#define FORMAT(last) "{s:s, s:I, s:I, s:b, s:b, " last "}"

static const char *const powers[] = {
    [YK_POWER_UNSET] = "", [YK_POWER_ON] = "on", [YK_POWER_OFF] = "off", [YK_POWER_AUTO] = "auto"};

void yk_power_mark_load(struct yk_power_mark *mark, const char *path)
{
    uint8_t text[FILE_MAX];
    char cause[YK_CAUSE_MAX];
    struct stat facts;
    size_t size;
    json_t *root = yk_file_read(path, false, text, sizeof text, &size, &facts, cause)
                       ? json_loadb((const char *)text, size, 0, NULL)
                       : NULL;
    json_int_t stamp, pairing, expires_at = 0;
    int is_paired, is_confirmed;
    const char *name;

    *mark = (struct yk_power_mark){0};
    if (json_unpack(root, FORMAT("s?I"), "power", &name, "stamp", &stamp, "pairing", &pairing,
                    "paired", &is_paired, "confirmed", &is_confirmed, "expires_at",
                    &expires_at) == 0) {
        for (enum yk_power power = YK_POWER_ON; power <= YK_POWER_AUTO; power++) {
            if (strcmp(name, powers[power]) == 0) {
                *mark =
                    (struct yk_power_mark){{power, (uint64_t)stamp, (uint64_t)pairing, is_paired},
                                           is_confirmed,
                                           (yk_time)expires_at};
            }
        }
    }
    json_decref(root);
}

int yk_power_mark_save(const struct yk_power_mark *mark, const char *path)
{
    const struct yk_power_order *order = &mark->order;
    json_t *root =
        json_pack(FORMAT("s:I"), "power", powers[order->power], "stamp", (json_int_t)order->stamp,
                  "pairing", (json_int_t)order->pairing, "paired", order->is_paired, "confirmed",
                  mark->is_confirmed, "expires_at", (json_int_t)mark->expires_at);
    char *text = json_dumps(root, JSON_COMPACT);
    const char *step;
    int error =
        text != NULL ? yk_atomic_write(path, text, strlen(text), YK_ATOMIC_REPLACE, &step) : ENOMEM;

    free(text);
    json_decref(root);
    return error;
}
