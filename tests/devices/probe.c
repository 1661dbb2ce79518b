/* probe - enters the sandbox of each role, tries system calls through the C library, and opens the
 * paths in its arguments. Prints "ROLE NAME: allowed", "denied" or another error for each. */
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/media.h>
#include <poll.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/select.h>
#include <sys/sem.h>
#include <sys/shm.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "media/sandbox.h"
#include "screen/devices.h"

#define KEY 0x796b
#define PAGE 4096

static const char *const role_names[] = {[YK_SANDBOX_ENCODER] = "encoder",
                                         [YK_SANDBOX_RECORDER] = "recorder",
                                         [YK_SANDBOX_NETWORK] = "network",
                                         [YK_SANDBOX_PLAYER] = "player"};
static const char *role_name;

static void report(const char *name, bool worked)
{
    const char *failure = errno == EPERM || errno == EACCES ? "denied" : strerror(errno);

    printf("%s %s: %s\n", role_name, name, worked ? "allowed" : failure);
}

static void *do_nothing(void *argument)
{
    return argument;
}

static void try_basics(const int sockets[2])
{
    int file = memfd_create("probe", 0), ends[2];
    struct timespec time = {.tv_nsec = 1};
    struct timeval timeout = {0};
    struct statfs file_system;
    struct stat status;
    pthread_t thread;
    char byte;

    report("send", send(sockets[0], "x", 1, 0) == 1);
    report("recv", recv(sockets[1], &byte, 1, MSG_DONTWAIT) == 1);
    report("ftruncate", ftruncate(file, PAGE) == 0);
    report("lseek", lseek(file, 1, SEEK_SET) == 1);
    report("stat", fstat(file, &status) == 0 && lstat("/", &status) == 0 &&
                       fstatfs(file, &file_system) == 0);
    report("fcntl", fcntl(file, F_SETFL, O_NONBLOCK) == 0);
    report("mmap", mmap(NULL, PAGE, PROT_READ, MAP_SHARED, file, 0) != MAP_FAILED);
    report("pipe", pipe(ends) == 0);
    report("poll", ppoll(NULL, 0, &time, NULL) == 0 && select(0, NULL, NULL, NULL, &timeout) == 0);
    report("time", nanosleep(&time, NULL) == 0 &&
                       clock_getres(CLOCK_THREAD_CPUTIME_ID, &time) == 0 &&
                       clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time) == 0);
    report("ids", (int)(getuid() | geteuid() | getgid() | getegid()) >= 0);
    report("thread",
           pthread_create(&thread, NULL, do_nothing, NULL) == 0 && pthread_join(thread, NULL) == 0);
#ifdef __arm__
    report("cacheflush", syscall(__ARM_NR_cacheflush, &byte, &byte + 1, 0) == 0);
#endif
}

/* A request that passes the filter fails with EBADF. */
static bool may_request(unsigned long request)
{
    return ioctl(-1, request, NULL) < 0 && errno == EBADF;
}

/* Intel's media driver uses mode 0666. */
static void try_driver_calls(void)
{
    int segment = shmget(KEY, PAGE, IPC_CREAT | 0666), semaphore = semget(KEY, 1, IPC_CREAT | 0666);
    struct sembuf up = {.sem_op = 1};
    char name[64];

    report("keyed-segment",
           shmdt(shmat(segment, NULL, 0)) == 0 && shmctl(segment, IPC_RMID, NULL) == 0);
    report("semaphore", semop(semaphore, &up, 1) == 0 && semctl(semaphore, 0, IPC_RMID) == 0);
    report("media-request",
           may_request(MEDIA_REQUEST_IOC_QUEUE) && may_request(MEDIA_REQUEST_IOC_REINIT));
    report("nvidia-uvm", may_request(0x30000001) && may_request(75));
    snprintf(name, sizeof name, "/proc/self/task/%d/comm", (int)getpid());
    report("thread-name", open(name, O_WRONLY) >= 0);
}

static void try_network_calls(void)
{
    report("tcp", socket(AF_INET, SOCK_STREAM, 0) >= 0);
    report("udp", socket(AF_INET, SOCK_DGRAM, 0) >= 0);
    report("connect", connect(-1, NULL, 0) < 0 && errno == EBADF);
    report("listen", listen(-1, 0) < 0 && errno == EBADF);
}

static void try_forbidden_calls(void)
{
    pid_t child = fork();

    if (child == 0) {
        _exit(0);
    }
    report("fork", child > 0);
    report("exec", execl("/missing", "missing", NULL) < 0 && errno == ENOENT);
    report("socket", socket(AF_UNIX, SOCK_STREAM, 0) >= 0);
    report("private-segment", shmget(IPC_PRIVATE, PAGE, IPC_CREAT | 0777) >= 0);
    report("terminal-input", may_request(TIOCSTI));
}

/* Enumerates media controllers as FFmpeg does for stateless decoders. */
static void try_udev(void)
{
    void *library = dlopen("libudev.so.1", RTLD_NOW), *list;
    void *(*new_list)(void *), *(*first)(void *);
    int (*match)(void *, const char *), (*scan)(void *);

    if (library == NULL) {
        return;
    }
    *(void **)&new_list = dlsym(library, "udev_enumerate_new");
    *(void **)&match = dlsym(library, "udev_enumerate_add_match_subsystem");
    *(void **)&scan = dlsym(library, "udev_enumerate_scan_devices");
    *(void **)&first = dlsym(library, "udev_enumerate_get_list_entry");
    list = new_list(NULL);
    report("udev", match(list, "media") >= 0 && scan(list) >= 0 && first(list) != NULL);
}

static int try_all(enum yk_sandbox_role role, char **paths)
{
    struct yk_decoders decoders = {0};
    struct yk_refusal why = {.text = "socketpair failed"};
    int sockets[2];

    role_name = role_names[role];
    if (role == YK_SANDBOX_PLAYER) {
        yk_devices_find_decoders(&decoders);
    }
    if (socketpair(AF_UNIX, SOCK_DGRAM, 0, sockets) != 0 ||
        !yk_sandbox_files(role, decoders.paths, &why) || !yk_sandbox_memory(&why) ||
        ((role == YK_SANDBOX_ENCODER || role == YK_SANDBOX_RECORDER) &&
         !yk_sandbox_addresses(&why)) ||
        !yk_sandbox_calls(role, &why)) {
        puts(why.text);
        return EXIT_FAILURE;
    }
    try_basics(sockets);
    try_driver_calls();
    try_network_calls();
    try_forbidden_calls();
    try_udev();
    for (; *paths != NULL; paths++) {
        struct stat status;
        bool is_device = stat(*paths, &status) == 0 && S_ISCHR(status.st_mode);

        report(*paths, open(*paths, is_device ? O_RDWR : O_RDONLY) >= 0);
    }
    return EXIT_SUCCESS;
}

int main(int argc, char **argv)
{
    (void)argc;
    for (size_t i = 0; i < sizeof role_names / sizeof *role_names; i++) {
        if (fork() == 0) {
            return try_all((enum yk_sandbox_role)i, argv + 1);
        }
        wait(NULL);
    }
    return EXIT_SUCCESS;
}
