/* watch_input PREFIX - for guests: prints the events of all present and future input devices whose
 * name starts with PREFIX. Lines: "open N", "gone N" and "event N TYPE CODE VALUE". */
#include <err.h>
#include <fcntl.h>
#include <linux/input.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/inotify.h>
#include <unistd.h>

#define DEVICES 16

static struct pollfd fds[DEVICES + 1]; /* of /dev/input/eventN, then of inotify */

/* Takes the name from sysfs, because opening and closing other devices is slow. */
static void open_device(int number, const char *prefix)
{
    char path[64], name[128] = "";
    FILE *file;

    snprintf(path, sizeof path, "/sys/class/input/event%d/device/name", number);
    file = fopen(path, "re");
    if (file == NULL) {
        return;
    }
    if (fgets(name, sizeof name, file) != NULL && strncmp(name, prefix, strlen(prefix)) == 0) {
        snprintf(path, sizeof path, "/dev/input/event%d", number);
        fds[number].fd = open(path, O_RDONLY);
    }
    if (fds[number].fd >= 0) {
        printf("open %d\n", number);
    }
    fclose(file);
}

static void print_events(int number)
{
    struct input_event events[256];
    ssize_t size = read(fds[number].fd, events, sizeof events);

    if (size <= 0) {
        printf("gone %d\n", number);
        close(fds[number].fd);
        fds[number].fd = -1;
    }
    for (ssize_t i = 0; i < size / (ssize_t)sizeof *events; i++) {
        if (events[i].type == EV_KEY || events[i].type == EV_REL) {
            printf("event %d %d %d %d\n", number, events[i].type, events[i].code, events[i].value);
        }
    }
}

int main(int argc, char **argv)
{
    int watch = inotify_init1(IN_NONBLOCK);
    char changes[4096];

    if (argc != 2 || inotify_add_watch(watch, "/dev/input", IN_CREATE) < 0) {
        errx(1, "needs a prefix, and /dev/input");
    }
    for (int i = 0; i < DEVICES; i++) {
        fds[i] = (struct pollfd){.fd = -1, .events = POLLIN};
    }
    fds[DEVICES] = (struct pollfd){.fd = watch, .events = POLLIN, .revents = POLLIN};
    do {
        if (fds[DEVICES].revents != 0) {
            (void)!read(watch, changes, sizeof changes);
        }
        for (int i = 0; i < DEVICES; i++) {
            if (fds[i].revents != 0) {
                print_events(i);
            }
            if (fds[i].fd < 0 && (fds[DEVICES].revents | fds[i].revents) != 0) {
                open_device(i, argv[1]);
            }
        }
    } while (fflush(stdout) == 0 && poll(fds, DEVICES + 1, -1) > 0);
    err(1, "cannot continue");
}
