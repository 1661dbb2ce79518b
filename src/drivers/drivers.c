#include "drivers/driver.h"

#include <stdio.h>
#include <string.h>

#include "base/module.h"
#include "base/nearest.h"
#include "drivers/command/command.h"
#include "drivers/igmp/igmp.h"
#include "drivers/input/input.h"
#include "drivers/null/null.h"
#include "drivers/usbip/usbip.h"

#define NAMES_MAX 128 /* bytes of the list of all names */

static const struct {
    const char *name;
    const struct yk_driver_ops *producer, *consumer; /* NULL: loaded from the module of that name */
} drivers[] = {{"command", &yk_driver_command_source, &yk_driver_command_screen},
               {"igmp", &yk_driver_igmp, &yk_driver_igmp},
               {"input", &yk_driver_input_desk, &yk_driver_input_computer},
               {"jap", NULL, NULL},
               {"null", &yk_driver_null, &yk_driver_null},
               {"usbip", &yk_driver_usbip_producer, &yk_driver_usbip_consumer}};
#define DRIVERS (sizeof drivers / sizeof drivers[0])

static const struct yk_driver_ops *load(const char *name, struct yk_refusal *why)
{
    struct yk_refusal cause;
    const struct yk_driver_ops *ops = yk_module_table(name, sizeof *ops, &cause);

    if (ops == NULL) {
        yk_refuse(why, cause.exit, "driver.type: cannot load the \"%s\" module: %s", name,
                  cause.text);
    }
    return ops;
}

static void refuse_unknown(const char *name, struct yk_refusal *why)
{
    const char *known[DRIVERS], *nearest;

    for (size_t i = 0; i < DRIVERS; i++) {
        known[i] = drivers[i].name;
    }
    nearest = yk_nearest(name, known, DRIVERS);
    if (nearest != NULL) {
        yk_refuse(why, YK_EXIT_CONFIG, "driver.type: \"%.64s\" is unknown; did you mean \"%s\"?",
                  name, nearest);
    } else {
        yk_refuse(why, YK_EXIT_CONFIG, "driver.type: \"%.64s\" is unknown; use one of: %s", name,
                  yk_driver_names());
    }
}

const struct yk_driver_ops *yk_driver_find(const char *name, enum yk_role role,
                                           struct yk_refusal *why)
{
    for (size_t i = 0; i < DRIVERS; i++) {
        if (strcmp(drivers[i].name, name) == 0) {
            const struct yk_driver_ops *ops =
                role == YK_ROLE_CONSUMER ? drivers[i].consumer : drivers[i].producer;

            return ops != NULL ? ops : load(name, why);
        }
    }
    refuse_unknown(name, why);
    return NULL;
}

const char *yk_driver_names(void)
{
    static char names[NAMES_MAX];

    names[0] = '\0';
    for (size_t i = 0; i < DRIVERS; i++) {
        yk_append(names, sizeof names, ", ", "%s", drivers[i].name);
    }
    return names;
}
