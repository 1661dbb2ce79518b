#include <errno.h>
#include <signal.h>
#include <string.h>
#include <sys/wait.h>

#include "base/run.h"
#include "lib/suite.h"

#define LIMIT_S 60

START_TEST(a_command_gets_its_input_and_returns_its_output)
{
    struct yk_run run = {.argv = {"tr", "a-z", "A-Z"}, .input = "one\ntwo\n"};

    signal(SIGCHLD, SIG_IGN);
    ck_assert(yk_run(&run, LIMIT_S));
    ck_assert_str_eq(run.output, "ONE\nTWO\n");
}
END_TEST

START_TEST(a_failure_has_the_status_and_the_last_line)
{
    struct yk_run run = {
        .argv = {"sh", "-c", "seq 9999 >&2; echo 'x: No space left on device' >&2; exit 3"}};

    ck_assert(!yk_run(&run, LIMIT_S) && run.status == 3);
    ck_assert_str_eq(run.failure.text, "x: No space left on device");
    ck_assert_int_eq(run.failure.reason, YK_REFUSED_FULL);
}
END_TEST

START_TEST(a_missing_program_has_an_error_and_no_status)
{
    struct yk_run absent = {.argv = {"yoke-absent"}};

    ck_assert(!yk_run(&absent, LIMIT_S) && absent.status == -1 && absent.error == ENOENT);
    ck_assert_int_eq(absent.failure.reason, YK_REFUSED_FAILED);
}
END_TEST

START_TEST(a_command_is_killed_at_its_limit)
{
    struct yk_run run = {.argv = {"sleep", "600"}};
    int status = 0;

    ck_assert(!yk_run(&run, 1) && run.status == -1);
    ck_assert_ptr_nonnull(strstr(run.failure.text, "sleep was killed by signal 9"));
    ck_assert(wait(&status) > 0 && WIFSIGNALED(status));
}
END_TEST

START_TEST(the_progress_of_a_killed_command_is_not_given_as_the_cause)
{
    struct yk_run late = {.argv = {"sh", "-c", "echo Removed x >&2; exec sleep 600"}};
    struct yk_run killed = {.argv = {"sh", "-c", "echo Removed x >&2; kill -9 $$"}};
    const char *cause = "sh was killed by signal 9 (Killed) after ";

    ck_assert(!yk_run(&late, 1) && !yk_run(&killed, LIMIT_S));
    ck_assert_ptr_eq(strstr(late.failure.text, cause), late.failure.text);
    ck_assert_ptr_nonnull(strstr(late.failure.text, " s, because it took too long"));
    ck_assert_ptr_eq(strstr(killed.failure.text, cause), killed.failure.text);
    ck_assert_ptr_nonnull(strstr(killed.failure.text, " s; its last output was: Removed x"));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_command_gets_its_input_and_returns_its_output,
        a_failure_has_the_status_and_the_last_line,
        a_missing_program_has_an_error_and_no_status,
        a_command_is_killed_at_its_limit,
        the_progress_of_a_killed_command_is_not_given_as_the_cause,
        NULL,
    };

    return suite_main("run", tests);
}
