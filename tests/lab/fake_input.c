/* fake_input - for guests: input that qemu's devices cannot make. It starts at SIGUSR1.
 *
 *     fake_input mouse           moves right by one, 8,000 times a second
 *     fake_input keys CODE...    presses and releases each key */
#include <err.h>
#include <fcntl.h>
#include <linux/uinput.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/timerfd.h>
#include <unistd.h>

#define REPORTS_PER_MS 8
#define KEY_US 40000

static int create(void)
{
    int fd = open("/dev/uinput", O_WRONLY);

    ioctl(fd, UI_SET_EVBIT, EV_KEY);
    ioctl(fd, UI_SET_EVBIT, EV_REL);
    ioctl(fd, UI_SET_RELBIT, REL_X);
    for (int code = KEY_ESC; code <= BTN_TASK; code++) {
        ioctl(fd, UI_SET_KEYBIT, code);
    }
    if (ioctl(fd, UI_DEV_SETUP, &(struct uinput_setup){.name = "fake"}) != 0 ||
        ioctl(fd, UI_DEV_CREATE) != 0) {
        err(1, "/dev/uinput");
    }
    return fd;
}

static void report(int fd, __u16 type, __u16 code, int value)
{
    const struct input_event events[2] = {{.type = type, .code = code, .value = value}};

    if (write(fd, events, sizeof events) < 0) {
        err(1, "write");
    }
}

static void move(int fd)
{
    const struct timespec ms = {.tv_nsec = 1000000};
    int timer = timerfd_create(CLOCK_MONOTONIC, 0);
    __u64 elapsed;

    timerfd_settime(timer, 0, &(struct itimerspec){ms, ms}, NULL);
    while (read(timer, &elapsed, sizeof elapsed) > 0) {
        for (__u64 i = 0; i < elapsed * REPORTS_PER_MS; i++) {
            report(fd, EV_REL, REL_X, 1);
        }
    }
}

int main(int argc, char **argv)
{
    sigset_t start;
    int fd;

    if (argc < 2) {
        errx(1, "needs \"mouse\" or \"keys CODE...\"");
    }
    sigemptyset(&start);
    sigaddset(&start, SIGUSR1);
    sigprocmask(SIG_BLOCK, &start, NULL);
    fd = create();
    sigwaitinfo(&start, NULL);
    if (strcmp(argv[1], "mouse") == 0) {
        move(fd);
    }
    for (int i = 2; i < argc; i++) {
        for (int value = 1; value >= 0; value--) {
            report(fd, EV_KEY, (__u16)strtol(argv[i], NULL, 10), value);
            usleep(KEY_US);
        }
    }
    pause(); /* removing the device would discard unread events */
    return 0;
}
