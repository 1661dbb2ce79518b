#include "media/alsa.h"

#include <grp.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#define ALSA_CONFIG "/usr/share/alsa/alsa.conf"

/* dmix looks up the group "audio" whenever it opens, but a Landlock rule for /etc/group stops
 * working when adduser or a package replaces that file. ALSA loads /etc/asound.conf after the files
 * in ALSA_CONFIG_PATH, so it still takes precedence. */
static void pin_audio_group(void)
{
    const struct group *audio = getgrnam("audio");
    char paths[64];
    int file;

    if (audio == NULL || getenv("ALSA_CONFIG_PATH") != NULL || getenv("ALSA_CONFIG_DIR") != NULL ||
        access(ALSA_CONFIG, R_OK) != 0) {
        return;
    }
    file = memfd_create("alsa.conf", MFD_CLOEXEC); /* stays open: ALSA may read it again */
    if (file >= 0 && dprintf(file, "defaults.pcm.!ipc_gid \"%u\"\n", (unsigned)audio->gr_gid) > 0) {
        snprintf(paths, sizeof paths, ALSA_CONFIG ":/proc/self/fd/%d", file);
        setenv("ALSA_CONFIG_PATH", paths, 1);
    }
}

void yk_alsa_prepare(void)
{
    /* Without HOME, ALSA looks up the user to find ~/.asoundrc. Version 1.2.8 crashes when there
     * is no entry, and the sandbox hides /etc/passwd. */
    setenv("HOME", "/", 0);
    pin_audio_group();
}
