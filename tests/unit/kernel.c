#include "kernel.h"

#include <fcntl.h>
#include <netinet/in.h>
#include <poll.h>
#include <stdbool.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <time.h>

#include "files.h"
#include "lib/suite.h"

#define SOMEBODY 12345
#define PAGE 4096
#define MILLISECOND_NS 1000000

/* ---- the probes. Each runs in a child, in an empty folder, so it need not clean up. */

static bool has_option(int level, int name)
{
    return getsockopt(socket(AF_INET, SOCK_DGRAM, 0), level, name, &(int){0},
                      &(socklen_t){sizeof(int)}) == 0;
}

static bool has_event(int fd, short event)
{
    struct pollfd wanted = {.fd = fd, .events = event};

    return poll(&wanted, 1, 0) == 1 && (wanted.revents & event) != 0;
}

static bool measures_cpu_time(void)
{
    struct timespec first, second;

    return clock_gettime(CLOCK_THREAD_CPUTIME_ID, &first) == 0 &&
           clock_gettime(CLOCK_THREAD_CPUTIME_ID, &second) == 0 &&
           (first.tv_nsec % MILLISECOND_NS != 0 || second.tv_nsec % MILLISECOND_NS != 0);
}

static bool counts_drops(void)
{
    return has_option(SOL_SOCKET, SO_RXQ_OVFL);
}

static bool sends_empty_packets(void)
{
    int ends[2];

    return socketpair(AF_UNIX, SOCK_SEQPACKET, 0, ends) == 0 && send(ends[0], "", 0, 0) == 0 &&
           recv(ends[1], &(char){0}, 1, MSG_DONTWAIT) == 0;
}

static bool has_fsuid(void)
{
    return syscall(SYS_setfsuid, -1) != -1;
}

static bool filters_groups(void)
{
    return has_option(IPPROTO_IP, IP_MULTICAST_ALL);
}

static bool refuses_links(void)
{
    return symlink(".", "link") == 0 && open("link", O_RDONLY | O_DIRECTORY | O_NOFOLLOW) < 0;
}

/* Gives the accepted end of a connection whose client, another process, has ended. */
static int accept_ended_client(int family)
{
    union {
        struct sockaddr any;
        struct sockaddr_un local;
        struct sockaddr_in inet;
    } address = {.local = {AF_UNIX, "socket"}};
    socklen_t size = sizeof address.local;
    int listener = socket(family, SOCK_STREAM, 0);

    if (family == AF_INET) {
        address.inet = (struct sockaddr_in){AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    }
    ck_assert(bind(listener, &address.any, size) == 0 && listen(listener, 1) == 0 &&
              getsockname(listener, &address.any, &size) == 0);
    if (fork() == 0) {
        _exit(connect(socket(family, SOCK_STREAM, 0), &address.any, size));
    }
    wait(NULL);
    return accept(listener, NULL, NULL);
}

static bool names_peers(void)
{
    struct ucred peer;

    return getsockopt(accept_ended_client(AF_UNIX), SOL_SOCKET, SO_PEERCRED, &peer,
                      &(socklen_t){sizeof peer}) == 0 &&
           peer.pid != getpid();
}

static bool fills_pipes_by_slot(void)
{
    int ends[2];

    return pipe(ends) == 0 && fcntl(ends[1], F_SETPIPE_SZ, 1) > 0 && write(ends[1], "x", 1) == 1 &&
           !has_event(ends[1], POLLOUT);
}

static bool has_rename_flags(void)
{
    return symlink(".", "a") == 0 && symlink(".", "b") == 0 &&
           renameat2(AT_FDCWD, "a", AT_FDCWD, "b", RENAME_EXCHANGE) == 0;
}

static bool gives_sockets_away(void)
{
    struct stat facts;

    accept_ended_client(AF_UNIX);
    return fchownat(open("socket", O_PATH), "", SOMEBODY, SOMEBODY, AT_EMPTY_PATH) == 0 &&
           stat("socket", &facts) == 0 && facts.st_uid == SOMEBODY;
}

static bool has_subreapers(void)
{
    return prctl(PR_SET_CHILD_SUBREAPER, 1) == 0;
}

static bool reports_tcp_hangups(void)
{
    int fd = accept_ended_client(AF_INET);

    return read(fd, &(char){0}, 1) == 0 && has_event(fd, POLLRDHUP);
}

static bool reports_unix_hangups(void)
{
    return has_event(accept_ended_client(AF_UNIX), POLLHUP);
}

static bool wipes_on_fork(void)
{
    void *page = mmap(NULL, PAGE, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);

    return madvise(page, PAGE, MADV_WIPEONFORK) == 0;
}

static const struct {
    const char *name;
    bool (*probe)(void);
} features[] = {
    [KERNEL_CPU_CLOCK] = {"a fine clock for CPU time", measures_cpu_time},
    [KERNEL_DROP_COUNTS] = {"SO_RXQ_OVFL", counts_drops},
    [KERNEL_EMPTY_PACKETS] = {"empty messages on SOCK_SEQPACKET", sends_empty_packets},
    [KERNEL_FSUID] = {"setfsuid", has_fsuid},
    [KERNEL_MULTICAST_ALL] = {"IP_MULTICAST_ALL", filters_groups},
    [KERNEL_NOFOLLOW] = {"O_NOFOLLOW for directories", refuses_links},
    [KERNEL_PEER_CREDENTIALS] = {"the peer's ID in SO_PEERCRED", names_peers},
    [KERNEL_PIPE_SLOTS] = {"pipes that one write fills", fills_pipes_by_slot},
    [KERNEL_RENAME_FLAGS] = {"the flags of renameat2", has_rename_flags},
    [KERNEL_SOCKET_OWNER] = {"fchownat with O_PATH", gives_sockets_away},
    [KERNEL_SUBREAPER] = {"child subreapers", has_subreapers},
    [KERNEL_TCP_HANGUP] = {"POLLRDHUP", reports_tcp_hangups},
    [KERNEL_UNIX_HANGUP] = {"POLLHUP on Unix sockets", reports_unix_hangups},
    [KERNEL_WIPE_ON_FORK] = {"MADV_WIPEONFORK", wipes_on_fork},
};

static bool is_present(enum kernel_feature feature)
{
    char folder[SUITE_FOLDER_MAX];
    int status;

    suite_make_folder(folder);

    pid_t child = fork();

    if (child == 0) {
        _exit(chdir(folder) == 0 && features[feature].probe() ? 0 : 1);
    }
    ck_assert(waitpid(child, &status, 0) == child && WIFEXITED(status));
    files_remove(folder);
    return status == 0;
}

void kernel_need(enum kernel_feature feature)
{
    char why[128];

    if (!is_present(feature)) {
        snprintf(why, sizeof why, "the kernel lacks %s; run on Linux itself",
                 features[feature].name);
        suite_skip(why);
        exit(EXIT_SUCCESS);
    }
}
