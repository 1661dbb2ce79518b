#include "media/sandbox.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include "base/fence.h"
#include "lib/suite.h"
#include "unit/files.h"

static const char *input;
static int output;

static bool cannot_empty_the_input(void)
{
    return open(input, O_RDONLY) >= 0 && open(input, O_RDONLY | O_TRUNC) < 0 && errno == EACCES &&
           truncate(input, 0) < 0 && errno == EACCES;
}

static bool can_resize_what_it_may_write(void)
{
    return open("/dev/null", O_WRONLY | O_TRUNC) >= 0 && ftruncate(output, 1) == 0 &&
           ftruncate(memfd_create("frames", 0), 1) == 0;
}

/* In a child, because the test must still remove its files. */
static void expect_in_every_role(bool (*holds)(void))
{
    for (enum yk_sandbox_role role = YK_SANDBOX_ENCODER; role < YK_SANDBOX_PREVIEW; role++) {
        pid_t child = fork();
        struct yk_refusal why;
        int status;

        if (child == 0) {
            _exit(!yk_sandbox_files(role, (const char *const[]){input, NULL}, &why) || !holds());
        }
        ck_assert_int_eq(waitpid(child, &status, 0), child);
        ck_assert_msg(status == 0, "role %d", role);
    }
}

START_TEST(only_what_may_be_written_can_be_truncated)
{
    struct stat facts;

    if (yk_fence_truncate_right() == 0) {
        suite_skip("Landlock cannot restrict truncation; use Linux 6.2 or later");
        return;
    }
    files_text("input", "video");
    output = open(files_path("output"), O_WRONLY | O_CREAT, 0600);
    input = files_path("input");
    expect_in_every_role(cannot_empty_the_input);
    expect_in_every_role(can_resize_what_it_may_write);
    ck_assert(stat(input, &facts) == 0 && facts.st_size > 0);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {only_what_may_be_written_can_be_truncated, NULL};

    return suite_main("sandbox", tests);
}
