#include "config/store.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/atomic.h"
#include "base/saver.h"
#include "lib/suite.h"
#include "unit/files.h"
#include "unit/kernel.h"

static uv_loop_t loop;
static struct yk_saver saver;
static unsigned answers;
static bool saved_ok;
static char saved_cause[YK_CAUSE_MAX];

/* Replaces the C library's fsync for the saves of this program: it fails once, at that call. */
static unsigned syncs, sync_fails_at;

int fsync(int fd);
int fsync(int fd)
{
    if (++syncs == sync_fails_at) {
        errno = EIO;
        return -1;
    }
    return (int)syscall(SYS_fsync, fd);
}

static void saved(void *owner, const char *cause)
{
    ck_assert_ptr_eq(owner, &saver);
    answers++;
    saved_ok = cause[0] == '\0';
    snprintf(saved_cause, sizeof saved_cause, "%s", cause);
}

static void open_store(const char *name)
{
    ck_assert_int_eq(uv_loop_init(&loop), 0);
    yk_saver_init(&saver, files_path(name), &saver, saved);
}

static bool save(uint64_t seq)
{
    struct yk_durable state = {.seq = seq};
    char text[YK_STATE_MAX];

    answers = syncs = 0;
    yk_saver_save(&saver, &loop, strndup(text, yk_statefile_encode(&state, text)));
    ck_assert_uint_eq(answers, 0); /* never from inside the call */
    ck_assert_int_eq(uv_run(&loop, UV_RUN_DEFAULT), 0);
    ck_assert_uint_eq(answers, 1);
    return saved_ok;
}

static uint64_t seq_in_file(void)
{
    struct yk_durable state;
    struct yk_refusal why;

    ck_assert_msg(yk_statefile_load(files_path("state"), "tv.json", &state, &why), "%s", why.text);
    return state.seq;
}

START_TEST(a_save_replaces_the_file_by_a_new_private_one)
{
    struct stat before, after;

    open_store("state");
    ck_assert(save(10));
    ck_assert_uint_eq(seq_in_file(), 10);
    ck_assert_int_eq(stat(files_path("state"), &before), 0);
    ck_assert_uint_eq(before.st_mode & 07777, 0600);
    ck_assert(save(20));
    ck_assert_uint_eq(seq_in_file(), 20);
    ck_assert_int_eq(stat(files_path("state"), &after), 0);
    ck_assert_uint_ne(before.st_ino, after.st_ino);
    ck_assert_uint_eq(files_count(), 1);
    ck_assert_uint_eq(syncs, 2); /* the file and the directory */
}
END_TEST

START_TEST(a_failed_fsync_is_a_failed_save_and_the_next_writes_anew)
{
    open_store("state");
    ck_assert(save(10));
    sync_fails_at = 1;
    ck_assert(!save(20));
    ck_assert_ptr_nonnull(strstr(saved_cause, "fsync: "));
    ck_assert_uint_eq(seq_in_file(), 10);
    ck_assert_uint_eq(files_count(), 1);
    sync_fails_at = 0;
    ck_assert(save(30));
    ck_assert_uint_eq(seq_in_file(), 30);
    ck_assert_str_eq(saved_cause, "");
}
END_TEST

START_TEST(a_failed_fsync_of_the_directory_is_a_failed_save)
{
    open_store("state");
    ck_assert(save(10));
    sync_fails_at = 2;
    ck_assert(!save(20));
    ck_assert_ptr_nonnull(strstr(saved_cause, "directory"));
    ck_assert_uint_eq(files_count(), 1);
}
END_TEST

START_TEST(a_save_where_no_regular_file_is_fails_and_leaves_it)
{
    struct stat facts;

    ck_assert_int_eq(symlink("/nonexistent", files_path("state")), 0);
    open_store("state");
    ck_assert(!save(10));
    ck_assert_int_eq(lstat(files_path("state"), &facts), 0);
    ck_assert(S_ISLNK(facts.st_mode));
    ck_assert_uint_eq(files_count(), 1);
}
END_TEST

START_TEST(a_save_without_its_directory_fails)
{
    open_store("absent/state");
    ck_assert(!save(10));
    ck_assert_ptr_nonnull(strstr(saved_cause, "No such file or directory"));
}
END_TEST

START_TEST(a_save_by_root_keeps_the_directorys_owner)
{
    struct stat facts;

    if (suite_lacks_root()) {
        return; /* only root can change a file's owner */
    }
    ck_assert_int_eq(chown(files_path("."), 12345, 23456), 0);
    open_store("state");
    ck_assert(save(10));
    ck_assert_int_eq(stat(files_path("state"), &facts), 0);
    ck_assert_uint_eq(facts.st_uid, 12345);
    ck_assert_uint_eq(facts.st_gid, 23456);
}
END_TEST

START_TEST(only_our_own_temporary_files_are_swept)
{
    static const char *const kept[] = {"state",
                                       ".state.0123456789abcdef.tmpx",
                                       ".state.0123456789abcde.tmp",
                                       ".state.tmp",
                                       ".other.0123456789abcdef.tmp",
                                       "state.0123456789abcdef.tmp",
                                       ".state.0123456789ABCDEF.tmp"};

    for (size_t i = 0; i < sizeof kept / sizeof *kept; i++) {
        files_text(kept[i], "x");
    }
    files_text(".state.0123456789abcdef.tmp", "x");
    files_text(".state.ffffffffffffffff.tmp", "x");
    yk_atomic_sweep(files_path("state"));
    ck_assert_uint_eq(files_count(), sizeof kept / sizeof *kept);
    for (size_t i = 0; i < sizeof kept / sizeof *kept; i++) {
        ck_assert_msg(access(files_path(kept[i]), F_OK) == 0, "%s", kept[i]);
    }
}
END_TEST

START_TEST(a_second_lease_on_a_state_is_refused)
{
    struct yk_refusal why;
    int first = yk_lease_acquire(files_path("state"), &why);

    ck_assert_msg(first >= 0, "%s", why.text);
    ck_assert_int_eq(yk_lease_acquire(files_path("state"), &why), -1);
    ck_assert_int_eq(why.exit, YK_EXIT_NOT_YET);
    ck_assert_ptr_nonnull(strstr(why.text, files_path("state")));
    close(first);
    first = yk_lease_acquire(files_path("state"), &why);
    ck_assert_int_ge(first, 0);
}
END_TEST

START_TEST(the_lease_is_private_stays_and_is_not_inherited)
{
    struct yk_refusal why;
    struct stat facts;
    int fd = yk_lease_acquire(files_path("state"), &why);

    ck_assert_int_ge(fd, 0);
    ck_assert_int_eq(fcntl(fd, F_GETFD) & FD_CLOEXEC, FD_CLOEXEC);
    close(fd);
    ck_assert_int_eq(stat(files_path("state.lock"), &facts), 0);
    ck_assert_uint_eq(facts.st_mode & 07777, 0600);
}
END_TEST

START_TEST(a_lease_ends_with_its_process)
{
    struct yk_refusal why;
    const char *path = files_path("state");
    pid_t child = fork();

    if (child == 0) {
        _exit(yk_lease_acquire(path, &why) >= 0 ? 0 : 1);
    } else {
        int status;

        ck_assert_int_eq(waitpid(child, &status, 0), child);
        ck_assert_int_eq(status, 0);
        ck_assert_int_eq(access(files_path("state.lock"), F_OK), 0);
        ck_assert_int_ge(yk_lease_acquire(path, &why), 0);
    }
}
END_TEST

START_TEST(a_lock_that_is_no_regular_file_is_refused)
{
    struct yk_refusal why;

    ck_assert_int_eq(mkfifo(files_path("state.lock"), 0600), 0);
    ck_assert_int_eq(yk_lease_acquire(files_path("state"), &why), -1);
    ck_assert_int_eq(why.exit, YK_EXIT_CANNOT_MAKE);
    ck_assert_int_eq(unlink(files_path("state.lock")), 0);
    ck_assert_int_eq(symlink(files_path("elsewhere"), files_path("state.lock")), 0);
    ck_assert_int_eq(yk_lease_acquire(files_path("state"), &why), -1);
    ck_assert_int_eq(access(files_path("elsewhere"), F_OK), -1);
}
END_TEST

/* A directory of another user, to which root writes. */
#define OWNER 12345
#define GROUP 23456

static void expect_owner(const char *name, uid_t owner)
{
    struct stat facts;

    ck_assert_int_eq(lstat(files_path(name), &facts), 0);
    ck_assert_uint_eq(facts.st_uid, owner);
}

static void expect_no_lease(const char *word)
{
    struct yk_refusal why;

    ck_assert_int_eq(yk_lease_acquire(files_path("state"), &why), -1);
    ck_assert_int_eq(why.exit, YK_EXIT_CANNOT_MAKE);
    ck_assert_msg(strstr(why.text, word) != NULL, "%s", why.text);
}

START_TEST(a_lock_that_is_a_second_name_of_a_file_is_refused_and_left_alone)
{
    files_text("precious", "x");
    if (geteuid() == 0) {
        ck_assert_int_eq(chown(files_path("."), OWNER, GROUP), 0);
    }
    ck_assert_int_eq(link(files_path("precious"), files_path("state.lock")), 0);
    expect_no_lease("hard links");
    expect_owner("precious", geteuid());
}
END_TEST

START_TEST(root_gives_the_directorys_owner_only_a_lock_that_it_made)
{
    struct yk_refusal why;

    if (suite_lacks_root()) {
        return;
    }
    ck_assert_int_eq(chown(files_path("."), OWNER, GROUP), 0);
    ck_assert_int_ge(yk_lease_acquire(files_path("state"), &why), 0);
    expect_owner("state.lock", OWNER);
    files_text("other.lock", "");
    ck_assert_int_ge(yk_lease_acquire(files_path("other"), &why), 0);
    expect_owner("other.lock", 0);
    ck_assert_int_eq(unlink(files_path("state.lock")), 0);
    files_text("state.lock", "");
    ck_assert_int_eq(chown(files_path("state.lock"), OWNER + 1, GROUP), 0);
    expect_no_lease("is owned by user 12346");
    expect_owner("state.lock", OWNER + 1);
}
END_TEST

START_TEST(root_writes_through_no_link_that_others_may_change)
{
    struct yk_refusal why;

    if (suite_lacks_root()) {
        return;
    }
    kernel_need(KERNEL_NOFOLLOW);
    ck_assert_int_eq(mkdir(files_path("theirs"), 0755), 0);
    ck_assert_int_eq(mkdir(files_path("roots"), 0755), 0);
    ck_assert_int_eq(symlink("../roots", files_path("theirs/link")), 0);
    open_store("theirs/link/state");
    ck_assert(save(10)); /* works while nobody else may create links there */
    ck_assert_int_eq(unlink(files_path("roots/state")), 0);
    ck_assert_int_eq(chown(files_path("theirs"), OWNER, GROUP), 0);
    ck_assert(!save(20));
    ck_assert_ptr_nonnull(strstr(saved_cause, "Not a directory"));
    ck_assert_int_eq(yk_lease_acquire(files_path("theirs/link/state"), &why), -1);
    ck_assert_int_eq(rmdir(files_path("roots")), 0); /* it is empty */
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_save_replaces_the_file_by_a_new_private_one,
        a_failed_fsync_is_a_failed_save_and_the_next_writes_anew,
        a_failed_fsync_of_the_directory_is_a_failed_save,
        a_save_where_no_regular_file_is_fails_and_leaves_it,
        a_save_without_its_directory_fails,
        a_save_by_root_keeps_the_directorys_owner,
        only_our_own_temporary_files_are_swept,
        a_second_lease_on_a_state_is_refused,
        the_lease_is_private_stays_and_is_not_inherited,
        a_lease_ends_with_its_process,
        a_lock_that_is_no_regular_file_is_refused,
        a_lock_that_is_a_second_name_of_a_file_is_refused_and_left_alone,
        root_gives_the_directorys_owner_only_a_lock_that_it_made,
        root_writes_through_no_link_that_others_may_change,
        NULL,
    };

    return suite_main("store", tests);
}
