#include "screen/sandbox.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/landlock.h>
#include <sched.h>
#include <seccomp.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

/* ---- files */

#define READ (LANDLOCK_ACCESS_FS_READ_FILE | LANDLOCK_ACCESS_FS_READ_DIR)
#define WRITE (READ | LANDLOCK_ACCESS_FS_WRITE_FILE)
/* All that the first version of Landlock knows. */
#define HANDLED ((LANDLOCK_ACCESS_FS_MAKE_SYM << 1) - 1)

static const struct {
    const char *path;
    uint64_t access;
} allowed_files[] = {
    {"/usr", READ},          {"/lib", READ},
    {"/lib64", READ},        {"/etc/ld.so.cache", READ},
    {"/etc/fonts", READ},    {"/var/cache/fontconfig", READ},
    {"/etc/alsa", READ},     {"/etc/asound.conf", READ},
    {"/proc/self", READ},    {"/sys/devices", READ},
    {"/sys/dev/char", READ}, {"/sys/class/drm", READ},
    {"/dev/null", WRITE},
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
    syscall(SYS_landlock_add_rule, ruleset, LANDLOCK_RULE_PATH_BENEATH, &rule, 0);
    close(rule.parent_fd);
}

bool yk_sandbox_files(const char *const *more, struct yk_refusal *why)
{
    struct landlock_ruleset_attr handled = {.handled_access_fs = HANDLED};
    int ruleset = (int)syscall(SYS_landlock_create_ruleset, &handled, sizeof handled, 0);
    bool ok;

    prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
    for (size_t i = 0; ruleset >= 0 && i < sizeof allowed_files / sizeof *allowed_files; i++) {
        allow_file(ruleset, allowed_files[i].path, allowed_files[i].access);
    }
    for (; ruleset >= 0 && *more != NULL; more++) {
        allow_file(ruleset, *more, strncmp(*more, "/dev/", 5) == 0 ? WRITE : READ);
    }
    ok = ruleset >= 0 && syscall(SYS_landlock_restrict_self, ruleset, 0) == 0;
    if (!ok) {
        yk_refuse(
            why, YK_EXIT_INTERNAL,
            "Landlock: %s: this process may read all that its user may; use a kernel that has it "
            "(lsm=landlock,... on its command line)",
            strerror(errno));
    }
    if (ruleset >= 0) {
        close(ruleset);
    }
    return ok;
}

/* ---- calls */

/* By name, because some processors lack some of them. */
static const char *const allowed_calls[] = {
    /* open descriptors, and files */
    "read write readv writev pread64 lseek _llseek close dup recvmsg recvfrom",
    "sendmsg sendto poll ppoll ppoll_time64 epoll_ctl epoll_wait epoll_pwait pipe2 eventfd2",
    "memfd_create ftruncate openat open fstat fstat64 stat stat64 lstat statx newfstatat",
    "fstatat64 access faccessat faccessat2 readlink readlinkat getdents64",
    /* memory */
    "mmap mmap2 munmap mprotect madvise mremap brk membarrier",
    /* threads, time and signals */
    "futex futex_time64 set_robust_list rseq sched_yield sched_getaffinity sched_setaffinity",
    "nanosleep clock_nanosleep clock_nanosleep_time64 clock_gettime clock_gettime64",
    "clock_getres gettimeofday exit exit_group rt_sigprocmask rt_sigaction rt_sigreturn",
    "sigreturn sigaltstack restart_syscall",
    /* information about the process and the machine */
    "getpid gettid getuid geteuid getgid getegid getrandom getrusage sysinfo uname",
};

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
               "seccomp: the filter cannot be set: %s; use a kernel with CONFIG_SECCOMP_FILTER, "
               "in a service that allows it (SystemCallFilter=seccomp)",
               strerror(-error));
}

static void forbid_memory(scmp_filter_ctx filter)
{
    (void)seccomp_rule_add(filter, SCMP_ACT_ERRNO(EPERM), SCMP_SYS(shmget), 0);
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

bool yk_sandbox_calls(struct yk_refusal *why)
{
    return set_filter(SCMP_ACT_ERRNO(EPERM), allow_calls, why);
}
