#include "screen/logo.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "screen/restart.h"

/* A plain dark image, if none is given. */
static int make_plain_logo(void)
{
    static const char colour[] = {0x1b, 0x2a, 0x41};
    int file = memfd_create("logo", MFD_CLOEXEC);

    if (file >= 0) {
        dprintf(file, "P6\n16 9\n255\n");
        for (int i = 0; i < 16 * 9; i++) {
            (void)!write(file, colour, sizeof colour);
        }
    }
    return file;
}

/* mpv would try to play anything. */
static bool is_image(int file)
{
    uint8_t start[3] = {0};

    return pread(file, start, sizeof start, 0) == sizeof start &&
           (memcmp(start, "\x89PN", sizeof start) == 0 ||
            memcmp(start, "\xff\xd8\xff", sizeof start) == 0);
}

bool yk_logo_is_plain(int logo)
{
    return !is_image(logo);
}

int yk_logo_open(int control, const char *path)
{
    int logo = path != NULL ? open(path, O_RDONLY | O_CLOEXEC) : -1;
    struct yk_refusal why;

    if (logo >= 0 && is_image(logo)) {
        return logo;
    }
    if (path != NULL) {
        yk_refuse(&why, YK_EXIT_USAGE, "logo %.100s: %s", path,
                  logo >= 0
                      ? "not a PNG or JPEG image; convert it"
                      : "not readable by this user; copy it to /usr/local/share with mode 644");
        yk_restart_complain(control, &why);
    }
    return make_plain_logo();
}
