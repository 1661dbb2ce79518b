#include "media/sandbox.h"

#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <linux/landlock.h>
#include <linux/media.h>
#include <netinet/in.h>
#include <sched.h>
#include <seccomp.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/ipc.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "base/fence.h"

/* ---- files */

#define LIST LANDLOCK_ACCESS_FS_READ_DIR
#define READ (LANDLOCK_ACCESS_FS_READ_FILE | LANDLOCK_ACCESS_FS_READ_DIR)
#define WRITE (READ | LANDLOCK_ACCESS_FS_WRITE_FILE)
/* All that the first version of Landlock knows. */
#define HANDLED ((LANDLOCK_ACCESS_FS_MAKE_SYM << 1) - 1)

struct file_rule {
    const char *pattern; /* for glob(3); NULL ends a table */
    uint64_t access;
};

static const struct file_rule common_files[] = {
    {"/{usr,lib,lib64}", READ},
    {"/etc/{ld.so.cache,fonts,localtime}", READ},
    {"/var/cache/fontconfig", READ},
    {"/proc/self", READ},
    {"/sys/{devices,dev/char,class/drm}", READ},
    {"/dev/null", WRITE},
    {NULL, 0},
};

static const struct file_rule audio_files[] = {
    /* ALSA. dmix looks up the group that shares its segments. */
    {"/dev/snd", WRITE},
    {"/dev/full", READ}, /* the null plugin polls it */
    {"/etc/{alsa,asound.conf,group,nsswitch.conf}", READ},
    {"~/{.asoundrc,.config/alsa}", READ},
    {NULL, 0},
};

static const struct file_rule player_files[] = {
    /* Mesa, VA-API and VDPAU */
    {"/dev/dri", WRITE},
    {"/etc/{drirc,egl,glvnd,vulkan,libva.conf,vdpau_wrapper.cfg}", READ},
    {"/proc/cpuinfo", READ},
    /* NVIDIA's driver */
    {"/dev/nvidia{[0-9]*,ctl,-modeset,-uvm,-uvm-tools}", WRITE},
    {"/etc/nvidia", READ},
    {"/proc/{driver/nvidia,driver/nvidia-uvm,devices,modules,sys/vm/mmap_min_addr}", READ},
    {"/sys/module/nvidia*", READ},
    /* V4L2. FFmpeg finds stateful decoders by listing /dev, and stateless ones with libudev. On a
     * Raspberry Pi it allocates their buffers from a DMA heap. */
    {"/dev", LIST},
    {"/sys/{bus,class}", LIST},
    {"/run/udev/data", READ},
    {"/dev/dma_heap", WRITE},
    {NULL, 0},
};

#define RESOLVER_FILES "/etc/{resolv.conf,hosts,host.conf,nsswitch.conf,gai.conf}"

static const struct file_rule network_files[] = {
    {RESOLVER_FILES, READ},
    {"/etc/{ssl/certs,gnutls/config}", READ},
    /* On Arch and Fedora, the CA certificates are links into these folders. */
    {"/etc/{ca-certificates,pki/ca-trust}", READ},
    {"/dev/urandom", READ},
    {NULL, 0},
};

/* A missing file needs no rule. */
static void allow_file(int ruleset, const char *path, uint64_t access)
{
    struct landlock_path_beneath_attr rule = {.allowed_access = access,
                                              .parent_fd = open(path, O_PATH | O_CLOEXEC)};
    struct stat facts;

    if (rule.parent_fd < 0) {
        return;
    }
    if (fstat(rule.parent_fd, &facts) == 0 && !S_ISDIR(facts.st_mode)) {
        rule.allowed_access &= ~(uint64_t)LANDLOCK_ACCESS_FS_READ_DIR;
    }
    if ((access & LANDLOCK_ACCESS_FS_WRITE_FILE) != 0) {
        rule.allowed_access |= yk_fence_truncate_right(); /* NVIDIA's driver opens with O_TRUNC */
    }
    syscall(SYS_landlock_add_rule, ruleset, LANDLOCK_RULE_PATH_BENEATH, &rule, 0);
    close(rule.parent_fd);
}

static void allow_files(int ruleset, const struct file_rule *rules)
{
    for (; rules->pattern != NULL; rules++) {
        glob_t found = {0};

        (void)glob(rules->pattern, GLOB_BRACE | GLOB_TILDE, NULL, &found);
        for (size_t i = 0; i < found.gl_pathc; i++) {
            allow_file(ruleset, found.gl_pathv[i], rules->access);
        }
        globfree(&found);
    }
}

/* From version 570, NVIDIA's driver fails unless it can name its threads in /proc/self/task/TID/comm.
 * The descriptor stays open: a rule belongs to an inode, and procfs replaces those that are unused. */
static void allow_thread_names(int ruleset)
{
    static const char threads[] = "/proc/self/task";

    if (access("/dev/nvidiactl", F_OK) == 0 && open(threads, O_PATH | O_CLOEXEC) >= 0) {
        allow_file(ruleset, threads, WRITE);
    }
}

static void allow_role_files(int ruleset, enum yk_sandbox_role role)
{
    allow_files(ruleset, common_files);
    if (role == YK_SANDBOX_PLAYER || role == YK_SANDBOX_RECORDER) {
        allow_files(ruleset, audio_files);
    }
    if (role == YK_SANDBOX_PLAYER) {
        allow_files(ruleset, player_files);
        allow_thread_names(ruleset);
    }
    if (role == YK_SANDBOX_NETWORK) {
        allow_files(ruleset, network_files);
    }
}

bool yk_sandbox_files(enum yk_sandbox_role role, const char *const *more, struct yk_refusal *why)
{
    struct landlock_ruleset_attr handled = {.handled_access_fs =
                                                HANDLED | yk_fence_truncate_right()};
    int ruleset = (int)syscall(SYS_landlock_create_ruleset, &handled, sizeof handled, 0);
    bool ok;

    prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
    if (ruleset >= 0) {
        allow_role_files(ruleset, role);
    }
    for (; ruleset >= 0 && *more != NULL; more++) {
        allow_file(ruleset, *more, strncmp(*more, "/dev/", 5) == 0 ? WRITE : READ);
    }
    ok = ruleset >= 0 && syscall(SYS_landlock_restrict_self, ruleset, 0) == 0;
    if (!ok) {
        yk_refuse(why, YK_EXIT_INTERNAL, "Landlock: %s: file access is not restricted; %s",
                  strerror(errno), yk_fence_remedy(errno));
    }
    if (ruleset >= 0) {
        close(ruleset);
    }
    return ok;
}

bool yk_sandbox_resolver_is_stale(void)
{
    glob_t found = {0};
    bool is_stale = false;

    (void)glob(RESOLVER_FILES, GLOB_BRACE, NULL, &found);
    for (size_t i = 0; i < found.gl_pathc; i++) {
        int fd = open(found.gl_pathv[i], O_RDONLY | O_CLOEXEC);

        if (fd >= 0) {
            close(fd);
        } else if (errno == EACCES && access(found.gl_pathv[i], R_OK) == 0) {
            is_stale = true; /* Landlock does not apply to access() */
        }
    }
    globfree(&found);
    return is_stale;
}

/* ---- calls */

/* By name, because some processors lack some of them. */
static const char *const allowed_calls[] = {
    /* open descriptors, and files */
    "read write readv writev pread64 lseek close dup dup2 dup3 recvmsg recvfrom sendmsg sendto",
    "poll ppoll select pselect6 epoll_ctl epoll_wait epoll_pwait pipe pipe2 eventfd2",
    "memfd_create ftruncate openat open fstat stat lstat statx newfstatat statfs fstatfs",
    "access faccessat faccessat2 readlink readlinkat getdents64 getcwd",
    /* memory */
    "mmap munmap mprotect madvise mremap brk membarrier",
    /* threads, time and signals */
    "futex set_robust_list rseq sched_yield sched_getaffinity sched_setaffinity",
    "nanosleep clock_nanosleep clock_gettime clock_getres gettimeofday exit exit_group",
    "rt_sigprocmask rt_sigaction rt_sigreturn sigaltstack restart_syscall",
    /* information about the process and the machine */
    "getpid gettid getuid geteuid getgid getegid getrandom getrusage sysinfo uname",
    /* the 32-bit variants of the calls above */
    "_llseek send recv ppoll_time64 _newselect pselect6_time64 ftruncate64 fstat64 stat64 lstat64",
    "fstatat64 statfs64 fstatfs64 mmap2 futex_time64 clock_nanosleep_time64 clock_gettime64",
    "clock_getres_time64 sigreturn getuid32 geteuid32 getgid32 getegid32",
    /* 32-bit ARM needs this after it generates code, as Mesa does for shaders */
    "cacheflush",
};

/* System V IPC, for ALSA's dmix and Intel's media driver. yk_sandbox_memory restricts shmget. */
static const char ipc_calls[] =
    "shmget shmat shmdt shmctl semget semctl semop semtimedop semtimedop_time64";

/* Without listen and accept. RTP and SRT bind UDP ports. */
static const char network_calls[] = "connect bind shutdown getsockname getpeername getsockopt "
                                    "setsockopt sendmmsg epoll_create epoll_create1";

/* The requests of /dev/nvidia-uvm are plain numbers: these two, and the others below 256. */
#define NVIDIA_UVM_INITIALIZE 0x30000001
#define NVIDIA_UVM_DEINITIALIZE 0x30000002

/* Calls that are allowed with certain arguments only. The kernel compares 32 bits of them. */
static const struct {
    int call;
    unsigned argument;
    uint32_t mask, value;
} allowed_uses[] = {
    {SCMP_SYS(clone), 0, CLONE_THREAD, CLONE_THREAD},
    {SCMP_SYS(prctl), 0, UINT32_MAX, PR_SET_NAME},
    /* F_DUPFD to F_SETLKW, and not F_SETOWN: the kernel then sends signals, like SIGSTOP to the
     * parent. */
    {SCMP_SYS(fcntl), 1, 0xfffffff8, F_DUPFD},
    {SCMP_SYS(fcntl), 1, UINT32_MAX, F_DUPFD_CLOEXEC},
    {SCMP_SYS(fcntl), 1, UINT32_MAX, F_ADD_SEALS},
    {SCMP_SYS(fcntl), 1, UINT32_MAX, F_GET_SEALS},
    {SCMP_SYS(fcntl64), 1, 0xfffffff8, F_DUPFD},
    {SCMP_SYS(fcntl64), 1, UINT32_MAX, F_DUPFD_CLOEXEC},
    {SCMP_SYS(fcntl64), 1, UINT32_MAX, F_ADD_SEALS},
    {SCMP_SYS(fcntl64), 1, UINT32_MAX, F_GET_SEALS},
    /* Devices, but not terminals, where a program could type (TIOCSTI): all requests that read or
     * write a structure, and the others of graphics ('d'), sound ('A') and its timer ('T', from
     * 0xa0). */
    {SCMP_SYS(ioctl), 1, (uint32_t)_IOC_READ << _IOC_DIRSHIFT,
     (uint32_t)_IOC_READ << _IOC_DIRSHIFT},
    {SCMP_SYS(ioctl), 1, (uint32_t)_IOC_WRITE << _IOC_DIRSHIFT,
     (uint32_t)_IOC_WRITE << _IOC_DIRSHIFT},
    {SCMP_SYS(ioctl), 1, 0xffffff00, _IO('d', 0)},
    {SCMP_SYS(ioctl), 1, 0xffffff00, _IO('A', 0)},
    {SCMP_SYS(ioctl), 1, 0xfffffff0, _IO('T', 0xa0)},
    {SCMP_SYS(ioctl), 1, UINT32_MAX, FIONREAD},
};

/* A call that this processor does not have is left out. */
static void allow_names(scmp_filter_ctx filter, const char *names)
{
    char name[32];

    while (sscanf(names, "%31s", name) == 1) {
        (void)seccomp_rule_add(filter, SCMP_ACT_ALLOW, seccomp_syscall_resolve_name(name), 0);
        names += strspn(names, " ");
        names += strcspn(names, " ");
    }
}

static void allow_use(scmp_filter_ctx filter, int call, unsigned argument, uint32_t mask,
                      uint32_t value)
{
    const struct scmp_arg_cmp use = {
        .arg = argument, .op = SCMP_CMP_MASKED_EQ, .datum_a = mask, .datum_b = value};

    (void)seccomp_rule_add_array(filter, SCMP_ACT_ALLOW, call, 1, &use);
}

static void allow_calls(scmp_filter_ctx filter)
{
    for (size_t i = 0; i < sizeof allowed_calls / sizeof *allowed_calls; i++) {
        allow_names(filter, allowed_calls[i]);
    }
    for (size_t i = 0; i < sizeof allowed_uses / sizeof *allowed_uses; i++) {
        allow_use(filter, allowed_uses[i].call, allowed_uses[i].argument, allowed_uses[i].mask,
                  allowed_uses[i].value);
    }
    allow_use(filter, SCMP_SYS(tgkill), 0, UINT32_MAX, (uint32_t)getpid()); /* abort() */
    /* The filter cannot see its flags. The C library then uses clone. */
    (void)seccomp_rule_add(filter, SCMP_ACT_ERRNO(ENOSYS), SCMP_SYS(clone3), 0);
}

static void allow_sockets(scmp_filter_ctx filter, uint32_t family, uint32_t type, uint32_t protocol)
{
    const uint32_t protocols[] = {0, protocol};

    for (size_t i = 0; i < sizeof protocols / sizeof *protocols; i++) {
        (void)seccomp_rule_add(
            filter, SCMP_ACT_ALLOW, SCMP_SYS(socket), 3,
            SCMP_A0(SCMP_CMP_MASKED_EQ, UINT32_MAX, family),
            SCMP_A1(SCMP_CMP_MASKED_EQ, ~(uint32_t)(SOCK_CLOEXEC | SOCK_NONBLOCK), type),
            SCMP_A2(SCMP_CMP_MASKED_EQ, UINT32_MAX, protocols[i]));
    }
}

/* No Unix sockets: they would reach the agent, the X server and D-Bus. */
static void allow_network_calls(scmp_filter_ctx filter)
{
    allow_calls(filter);
    allow_names(filter, network_calls);
    allow_sockets(filter, AF_INET, SOCK_STREAM, IPPROTO_TCP);
    allow_sockets(filter, AF_INET, SOCK_DGRAM, IPPROTO_UDP);
    allow_sockets(filter, AF_INET6, SOCK_STREAM, IPPROTO_TCP);
    allow_sockets(filter, AF_INET6, SOCK_DGRAM, IPPROTO_UDP);
    /* libsrt */
    allow_use(filter, SCMP_SYS(ioctl), 1, UINT32_MAX, FIOCLEX);
    allow_use(filter, SCMP_SYS(prctl), 0, UINT32_MAX, PR_GET_NAME);
}

static void allow_recorder_calls(scmp_filter_ctx filter)
{
    allow_calls(filter);
    allow_names(filter, ipc_calls);
}

static void allow_player_calls(scmp_filter_ctx filter)
{
    allow_recorder_calls(filter);
    /* Stateless V4L2 decoders */
    allow_use(filter, SCMP_SYS(ioctl), 1, UINT32_MAX, MEDIA_REQUEST_IOC_QUEUE);
    allow_use(filter, SCMP_SYS(ioctl), 1, UINT32_MAX, MEDIA_REQUEST_IOC_REINIT);
    /* NVDEC */
    allow_use(filter, SCMP_SYS(ioctl), 1, UINT32_MAX, NVIDIA_UVM_INITIALIZE);
    allow_use(filter, SCMP_SYS(ioctl), 1, UINT32_MAX, NVIDIA_UVM_DEINITIALIZE);
    allow_use(filter, SCMP_SYS(ioctl), 1, 0xffffff00, 0);
}

/* No files, threads or signals to others. A socket can send only to where it is connected. */
static void allow_preview_calls(scmp_filter_ctx filter)
{
    allow_names(filter, "read write close recvfrom recv send poll ppoll ppoll_time64 getsockname "
                        "getpeername getsockopt mmap mmap2 munmap mremap brk futex futex_time64 "
                        "clock_gettime clock_gettime64 gettimeofday getrandom getpid gettid "
                        "rt_sigprocmask rt_sigaction rt_sigreturn sigreturn restart_syscall "
                        "sigaltstack exit exit_group");
    (void)seccomp_rule_add(filter, SCMP_ACT_ALLOW, SCMP_SYS(sendto), 1, SCMP_A4(SCMP_CMP_EQ, 0, 0));
    /* libcurl sets a socket's flags, and 7.88 connects it again. That call now does nothing. */
    allow_use(filter, SCMP_SYS(fcntl), 1, UINT32_MAX, F_GETFL);
    allow_use(filter, SCMP_SYS(fcntl), 1, UINT32_MAX, F_SETFL);
    allow_use(filter, SCMP_SYS(fcntl64), 1, UINT32_MAX, F_GETFL);
    allow_use(filter, SCMP_SYS(fcntl64), 1, UINT32_MAX, F_SETFL);
    (void)seccomp_rule_add(filter, SCMP_ACT_ERRNO(0), SCMP_SYS(connect), 0);
    allow_use(filter, SCMP_SYS(tgkill), 0, UINT32_MAX, (uint32_t)getpid()); /* abort() */
}

/* Sets a filter in all threads. `otherwise` is for the calls that `add_rules` does not name. */
static bool set_filter(uint32_t otherwise, void (*add_rules)(scmp_filter_ctx filter),
                       struct yk_refusal *why)
{
    scmp_filter_ctx filter = seccomp_init(otherwise);
    int error = filter == NULL ? -ENOMEM : seccomp_attr_set(filter, SCMP_FLTATR_CTL_TSYNC, 1);

    if (error == 0) {
        add_rules(filter);
        error = seccomp_load(filter);
    }
    seccomp_release(filter);
    return error == 0 ||
           yk_refuse(
               why, YK_EXIT_INTERNAL,
               "seccomp: cannot install the filter: %s; use a kernel with CONFIG_SECCOMP_FILTER, "
               "in a service that allows it (SystemCallFilter=seccomp)",
               strerror(-error));
}

static void forbid_memory(scmp_filter_ctx filter)
{
    (void)seccomp_rule_add(filter, SCMP_ACT_ERRNO(EPERM), SCMP_SYS(shmget), 1,
                           SCMP_A0(SCMP_CMP_MASKED_EQ, UINT32_MAX, IPC_PRIVATE));
}

bool yk_sandbox_memory(struct yk_refusal *why)
{
    return set_filter(SCMP_ACT_ALLOW, forbid_memory, why);
}

static void forbid_addresses(scmp_filter_ctx filter)
{
    (void)seccomp_rule_add(filter, SCMP_ACT_ERRNO(EPERM), SCMP_SYS(sendto), 1,
                           SCMP_A4(SCMP_CMP_NE, 0, 0));
    (void)seccomp_rule_add(filter, SCMP_ACT_ERRNO(EPERM), SCMP_SYS(sendmsg), 0);
    (void)seccomp_rule_add(filter, SCMP_ACT_ERRNO(EPERM), SCMP_SYS(sendmmsg), 0);
}

bool yk_sandbox_addresses(struct yk_refusal *why)
{
    return set_filter(SCMP_ACT_ALLOW, forbid_addresses, why);
}

bool yk_sandbox_calls(enum yk_sandbox_role role, struct yk_refusal *why)
{
    static void (*const add_rules[])(scmp_filter_ctx) = {
        [YK_SANDBOX_ENCODER] = allow_calls,         [YK_SANDBOX_RECORDER] = allow_recorder_calls,
        [YK_SANDBOX_NETWORK] = allow_network_calls, [YK_SANDBOX_PLAYER] = allow_player_calls,
        [YK_SANDBOX_PREVIEW] = allow_preview_calls,
    };

    return set_filter(SCMP_ACT_ERRNO(EPERM), add_rules[role], why);
}
