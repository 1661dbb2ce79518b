#include "base/owner.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/capability.h>
#include <linux/keyctl.h>
#include <pthread.h>
#include <pty.h>
#include <stdbool.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/file.h"
#include "lib/suite.h"
#include "unit/files.h"
#include "unit/kernel.h"
#include "unit/spawn_rig.h"

#define SOMEBODY 12345 /* has no account */

/* Lets root act for another user; false when that is not possible. All users may
 * use the test's directory. */
static bool act(void)
{
    kernel_need(KERNEL_FSUID);
    if (geteuid() != 0 || yk_owner_set(SOMEBODY) == YK_OWNER_DENIED) {
        suite_skip(SUITE_NEEDS_ROOT);
        return false;
    }
    ck_assert_int_eq(chmod(files_path("."), 0777), 0);
    return true;
}

static bool can_read(const char *name)
{
    int fd = open(files_path(name), O_RDONLY | O_CLOEXEC);

    if (fd >= 0) {
        close(fd);
    }
    return fd >= 0;
}

static uid_t owner_of(const char *name)
{
    struct stat facts;

    ck_assert_int_eq(stat(files_path(name), &facts), 0);
    return facts.st_uid;
}

static void *read_secret(void *result)
{
    *(bool *)result = can_read("secret");
    return NULL;
}

START_TEST(between_begin_and_end_files_are_opened_as_the_owner)
{
    if (!act()) {
        return;
    }
    files_text("secret", "of root");
    yk_owner_begin();
    ck_assert_uint_eq(yk_owner_user(), SOMEBODY);
    ck_assert(!can_read("secret"));
    files_text("made", "by somebody");
    yk_owner_end();
    ck_assert_uint_eq(yk_owner_user(), 0);
    ck_assert(can_read("secret"));
    ck_assert_uint_eq(owner_of("made"), SOMEBODY);
    ck_assert_uint_eq(geteuid(), 0);
}
END_TEST

START_TEST(other_threads_stay_root)
{
    pthread_t thread;
    bool read_it = false;

    if (!act()) {
        return;
    }
    files_text("secret", "of root");
    ck_assert_int_eq(pthread_create(&thread, NULL, read_secret, &read_it), 0);
    yk_owner_begin();
    ck_assert(!can_read("secret"));
    ck_assert_int_eq(pthread_join(thread, NULL), 0);
    yk_owner_end();
    ck_assert(read_it);
}
END_TEST

START_TEST(acting_for_others_allows_no_core_dump)
{
    if (act()) {
        yk_owner_begin();
        ck_assert_int_eq(prctl(PR_GET_DUMPABLE), 0);
        yk_owner_end();
        ck_assert_int_eq(prctl(PR_GET_DUMPABLE), 0);
    }
}
END_TEST

START_TEST(a_file_is_judged_as_if_the_owner_ran_this)
{
    char cause[YK_CAUSE_MAX];
    struct stat facts;

    if (!act()) {
        return;
    }
    files_text("key", "secret");
    ck_assert_int_eq(chown(files_path("key"), SOMEBODY, 0), 0);
    ck_assert_int_eq(stat(files_path("key"), &facts), 0);
    ck_assert(!yk_file_is_safe(files_path("key"), &facts, 077, cause));
    yk_owner_begin();
    ck_assert_msg(yk_file_is_safe(files_path("key"), &facts, 077, cause), "%s", cause);
    yk_owner_end();
}
END_TEST

START_TEST(a_process_of_the_configuration_is_the_owner_for_good)
{
    const char *const argv[] = {"sh", "-c",
                                "exec 2>/dev/null; test \"$(id -u) $HOME $USER\" = \"12345 / "
                                "12345\" && ! id -G | grep -qw 0 && "
                                "grep -q \"^Uid:.12345.12345.12345.12345$\" /proc/self/status && "
                                "grep -q \"^CapPrm:.0*$\" /proc/self/status",
                                NULL};

    if (!act()) {
        return;
    }
    setenv("HOME", "/root", 1);
    setenv("USER", "root", 1);
    ck_assert_int_eq(spawn_status(argv, &YK_SPAWN_STREAM), 0);
    ck_assert_int_ne(spawn_status(argv, &YK_SPAWN_SERVER), 0); /* this one stays root */
}
END_TEST

/* The keyring of a session may hold passwords and tickets. */
START_TEST(a_process_of_the_configuration_has_none_of_roots_keys)
{
    const char *const argv[] = {"sh", "-c", "! grep -q yoke-test-key /proc/keys", NULL};

    if (!act()) {
        return;
    }
    if (syscall(SYS_keyctl, KEYCTL_JOIN_SESSION_KEYRING, NULL) < 0 ||
        syscall(SYS_add_key, "user", "yoke-test-key", "secret", 6, KEY_SPEC_SESSION_KEYRING) < 0) {
        suite_skip("kernel keyrings are unavailable; run outside the container");
        return;
    }
    ck_assert_int_eq(spawn_status(argv, &YK_SPAWN_STREAM), 0);
    ck_assert_int_ne(spawn_status(argv, &YK_SPAWN_SERVER), 0); /* this one stays root */
}
END_TEST

/* Either would let the process attack the user at the terminal. */
START_TEST(a_process_of_the_configuration_neither_types_nor_reads_at_our_terminal)
{
    const char *const argv[] = {"sh", "-c", "! test -t 2 && ! (: </dev/tty) 2>/dev/null", NULL};
    int terminal, status;
    pid_t pid = forkpty(&terminal, NULL, NULL, NULL);

    kernel_need(KERNEL_SUBREAPER);
    ck_assert_int_ge(pid, 0);
    if (pid == 0) {
        _exit(spawn_status(argv, &YK_SPAWN_STREAM));
    }
    ck_assert_int_eq(waitpid(pid, &status, 0), pid);
    ck_assert_int_eq(status, 0);
    close(terminal);
}
END_TEST

START_TEST(whom_root_acts_for_never_changes)
{
    if (act()) {
        ck_assert_int_eq(yk_owner_set(SOMEBODY), YK_OWNER_GOOD);
        ck_assert_int_eq(yk_owner_set(SOMEBODY + 1), YK_OWNER_CHANGED);
        ck_assert_int_eq(yk_owner_set(0), YK_OWNER_CHANGED);
    }
}
END_TEST

START_TEST(for_itself_root_acts_as_before)
{
    if (geteuid() == 0) {
        files_text("secret", "of root");
        ck_assert_int_eq(yk_owner_set(0), YK_OWNER_GOOD);
        yk_owner_begin();
        ck_assert(can_read("secret"));
        yk_owner_end();
        ck_assert_int_eq(yk_owner_set(SOMEBODY), YK_OWNER_CHANGED);
    }
}
END_TEST

START_TEST(who_may_not_act_for_others_is_told)
{
    struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
    struct __user_cap_data_struct sets[2];

    if (suite_lacks_root()) {
        return;
    }
    kernel_need(KERNEL_FSUID);
    files_text("secret", "of root");
    ck_assert_int_eq(syscall(SYS_capget, &header, sets), 0);
    sets[0].effective &= ~(1u << CAP_SETUID);
    sets[0].permitted &= ~(1u << CAP_SETUID);
    ck_assert_int_eq(syscall(SYS_capset, &header, sets), 0);
    ck_assert_int_eq(yk_owner_set(SOMEBODY), YK_OWNER_DENIED);
    ck_assert_int_eq(errno, EPERM);
    yk_owner_begin();
    ck_assert(can_read("secret"));
    yk_owner_end();
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        between_begin_and_end_files_are_opened_as_the_owner,
        other_threads_stay_root,
        acting_for_others_allows_no_core_dump,
        a_file_is_judged_as_if_the_owner_ran_this,
        a_process_of_the_configuration_is_the_owner_for_good,
        a_process_of_the_configuration_has_none_of_roots_keys,
        a_process_of_the_configuration_neither_types_nor_reads_at_our_terminal,
        whom_root_acts_for_never_changes,
        for_itself_root_acts_as_before,
        who_may_not_act_for_others_is_told,
        NULL,
    };

    return suite_main("owner", tests);
}
