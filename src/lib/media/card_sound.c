#include "media/card_sound.h"

#include <glob.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include "base/sysfs.h"

bool yk_card_sound_find(char out[YK_CARD_SOUND_MAX], const char *path)
{
    char interface[64], pattern[128], number[8], card[8], device[8];
    glob_t found = {0};
    struct stat node;

    if (stat(path, &node) != 0) {
        return false;
    }
    snprintf(interface, sizeof interface, "/sys/dev/char/%u:%u/device", major(node.st_rdev),
             minor(node.st_rdev));
    /* Video and sound are interfaces of one USB device. On other buses, a sibling is another card. */
    snprintf(pattern, sizeof pattern, "%s/../*/sound/card*/pcmC*D*c", interface);

    bool has_sound =
        yk_sysfs_line(number, sizeof number, "%s/bInterfaceNumber", interface) &&
        glob(pattern, 0, NULL, &found) == 0 &&
        sscanf(strrchr(found.gl_pathv[0], '/'), "/pcmC%7[0-9]D%7[0-9]", card, device) == 2;

    if (has_sound) {
        snprintf(out, YK_CARD_SOUND_MAX, "hw:%s,%s", card, device);
    }
    globfree(&found);
    return has_sound;
}
