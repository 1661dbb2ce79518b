#include "web/jail.h"

#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/module.h"
#include "base/packet.h"
#include "web/browser.h"

#define ZONES "/zoneinfo/"
#define PROGRAM "/yoke-web" /* inside the jail */
#define FIRST_SPARE_DESCRIPTOR 10
#define LOG_SIZE 4096
#define SHARE(path) "--ro-bind-try", path, path
#define LINK(name) "--symlink", "usr/" name, "/" name

static const char *host_time_zone(char path[PATH_MAX])
{
    const char *zones = realpath("/etc/localtime", path) != NULL ? strstr(path, ZONES) : NULL;

    return zones != NULL ? zones + strlen(ZONES) : "UTC";
}

/* The jail shares the host's process IDs: a container may forbid mounting a new /proc. */
static void run_bubblewrap(const struct yk_encoder_settings *settings, const char *key_hash)
{
    const struct yk_page_options *page = &settings->page;
    char program[PATH_MAX] = "", zone[PATH_MAX], size[32], zoom[16];

    yk_module_path(program, sizeof program, "yoke-web", &(struct yk_refusal){0});
    snprintf(size, sizeof size, "%dx%d", settings->width, settings->height);
    snprintf(zoom, sizeof zoom, "%d", page->zoom);
    /* clang-format off */
    execl("/usr/bin/bwrap", "bwrap",
          "--unshare-user", "--unshare-net", "--unshare-ipc", "--uid", "1000", "--gid", "1000",
          "--die-with-parent", "--new-session",
          SHARE("/usr"), LINK("bin"), LINK("lib"), LINK("lib64"),
          SHARE("/etc/ld.so.cache"), SHARE("/etc/fonts"), SHARE("/var/cache/fontconfig"),
          "--bind", "/proc", "/proc", "--dev", "/dev", "--dir", "/tmp", "--chdir", "/tmp",
          "--dir", YK_BROWSER_POLICIES, "--perms", "0500", "--dir", YK_BROWSER_CRASH_DUMPS,
          "--clearenv", "--setenv", "HOME", "/tmp", "--setenv", "LANG", "C.UTF-8",
          "--setenv", "TZ", page->time_zone[0] != '\0' ? page->time_zone : host_time_zone(zone),
          "--ro-bind", program, PROGRAM, PROGRAM, YK_BROWSER_OPTION, size, zoom,
          settings->language, key_hash, (char *)NULL);
    /* clang-format on */
    perror("bwrap");
}

/* `descriptors` become 0, 1, 2 and so on, and all others are closed. */
static void renumber(int *descriptors, int count)
{
    for (int i = 0; i < count; i++) {
        descriptors[i] = fcntl(descriptors[i], F_DUPFD, FIRST_SPARE_DESCRIPTOR);
    }
    for (int i = 0; i < count; i++) {
        dup2(descriptors[i], i);
    }
    closefrom(count);
}

bool yk_jail_start(struct yk_jail *jail, const struct yk_encoder_settings *settings,
                   const char *key_hash)
{
    int devtools[2], handover[2], log[2];

    *jail = (struct yk_jail){-1, -1, -1, -1};
    /* The log is not read once the browser runs, so writing to it must not block. */
    if (socketpair(AF_UNIX, SOCK_STREAM, 0, devtools) != 0 ||
        socketpair(AF_UNIX, SOCK_SEQPACKET, 0, handover) != 0 || pipe2(log, O_NONBLOCK) != 0) {
        return false;
    }
    if (fork() == 0) {
        int null = open("/dev/null", O_RDWR);

        renumber((int[]){null, null, log[1], devtools[1], devtools[1], handover[1]},
                 YK_BROWSER_HANDOVER + 1);
        run_bubblewrap(settings, key_hash);
        _exit(YK_EXIT_INTERNAL);
    }
    close(devtools[1]);
    close(handover[1]);
    close(log[1]);
    jail->devtools = devtools[0];
    jail->log = log[0];
    yk_packet_receive(handover[0], &(char){0}, 1, &jail->listener, 0);
    yk_packet_receive(handover[0], &(char){0}, 1, &jail->display, 0);
    close(handover[0]);
    return jail->listener >= 0 && jail->display >= 0;
}

void yk_jail_print_log(const struct yk_jail *jail)
{
    char text[LOG_SIZE];
    ssize_t size = read(jail->log, text, sizeof text);

    fprintf(stderr, "the browser did not start:\n%.*s", size > 0 ? (int)size : 0, text);
}
