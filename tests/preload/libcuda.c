/* libcuda.so - stands in for NVIDIA's library. Its cuInit needs what that of driver 570 is reported
 * to need, and writes the results to /dev/nvidiactl. */
#define _GNU_SOURCE
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <sys/socket.h>
#include <unistd.h>

int cuInit(unsigned flags);

static int report;

static void try_file(const char *label, const char *path, int flags)
{
    int file = open(path, flags | O_CLOEXEC, 0600);

    dprintf(report, "%s: %s\n", label, file >= 0 ? "allowed" : "denied");
    close(file);
}

static void *name_thread(void *unused)
{
    char path[64];

    snprintf(path, sizeof path, "/proc/self/task/%d/comm", (int)gettid());
    try_file("thread name", path, O_WRONLY | O_CREAT | O_TRUNC);
    return unused;
}

int cuInit(unsigned flags)
{
    pthread_t thread;

    report = open("/dev/nvidiactl", O_WRONLY | O_APPEND | O_CLOEXEC);
    if (pthread_create(&thread, NULL, name_thread, NULL) == 0) {
        pthread_join(thread, NULL);
    }
    try_file("tools", "/dev/nvidia-uvm-tools", O_RDWR);
    try_file("lowest address", "/proc/sys/vm/mmap_min_addr", O_RDONLY);
    try_file("other files", "/etc/passwd", O_RDONLY);
    dprintf(report, "socket: %s\n", socket(AF_UNIX, SOCK_SEQPACKET, 0) >= 0 ? "allowed" : "denied");
    return (int)flags;
}
