#include "base/process.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lib/suite.h"
#include "unit/driver_rig.h"
#include "unit/kernel.h"

#define TEXT_MAX 4096

/* A real loop with one process, and the events received from it. */
static uv_loop_t loop;
static struct yk_process *process;
static bool settled, overdue, ended;
static char said[TEXT_MAX]; /* all lines, each with a "|" after it */
static char how[TEXT_MAX], reason[YK_PROCESS_HOW_MAX];
static char path[] = "/tmp/yoke-test-XXXXXX"; /* where the process writes */
static bool made;

static void tell(void *owner, enum yk_process_event event, const char *text)
{
    ck_assert_ptr_eq(owner, &loop);
    settled |= event == YK_PROCESS_SETTLED;
    overdue |= event == YK_PROCESS_OVERDUE;
    if (event == YK_PROCESS_OUTPUT) {
        size_t used = strlen(said);

        snprintf(said + used, sizeof said - used, "%s|", text);
    }
    if (event == YK_PROCESS_ENDED) {
        ck_assert(!ended);
        ended = true;
        if (process != NULL) { /* one test has two */
            yk_process_with_last_line(reason, process, false);
        }
        process = NULL;
        snprintf(how, sizeof how, "%s", text);
    }
}

static void make_loop(void)
{
    if (loop.data == NULL) {
        uv_loop_init(&loop);
        loop.data = &loop;
    }
}

static void start_as(const char *const argv[], const struct yk_spawn_how *how_to)
{
    struct yk_refusal why;

    kernel_need(KERNEL_SUBREAPER);
    make_loop();
    settled = overdue = ended = false;
    said[0] = 0;
    process = yk_process_start(&loop, argv, how_to, &loop, tell, &why);
    ck_assert_msg(process != NULL, "%s", why.text);
}

static void start(const char *const argv[])
{
    start_as(argv, &YK_SPAWN_STREAM);
}

/* Runs a shell script as the process; "%s" in it is the file to write to. */
static void start_script_as(const char *format, const struct yk_spawn_how *how_to)
{
    static char script[TEXT_MAX];
    const char *argv[] = {"sh", "-c", script, NULL};

    if (!made) {
        int fd = mkstemp(path);

        ck_assert_int_ge(fd, 0);
        close(fd);
        made = true;
    }
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wformat-nonliteral"
    snprintf(script, sizeof script, format, path);
#pragma GCC diagnostic pop
    start_as(argv, how_to);
}

static void start_script(const char *format)
{
    start_script_as(format, &YK_SPAWN_STREAM);
}

static bool is_alive(pid_t pid)
{
    return kill(pid, 0) == 0; /* a process that has ended is collected at once */
}

static uint64_t now_ms(void)
{
    return uv_hrtime() / 1000000;
}

/* Runs the loop until `flag`, which must come within `limit` milliseconds. */
static void wait_for(const bool *flag, uint64_t limit)
{
    uint64_t begin = now_ms();

    while (!*flag) {
        uv_run(&loop, UV_RUN_NOWAIT);
        usleep(1000);
        ck_assert_msg(now_ms() - begin < limit, "not within %u ms", (unsigned)limit);
    }
}

/* A limit of `limit` milliseconds that began at `begin` or after it was waited for. Half of it shows that: a loop
 * counts from when it last looked at the clock, which on a busy host can be long ago. */
static void expect_waited(uint64_t begin, uint64_t limit)
{
    ck_assert_uint_ge(now_ms() - begin, limit / 2);
}

/* The output of the process, after it wrote a whole line. */
static const char *written(void)
{
    static char text[TEXT_MAX];
    uint64_t begin = now_ms();
    ssize_t size;

    do {
        int fd = open(path, O_RDONLY);

        uv_run(&loop, UV_RUN_NOWAIT);
        size = read(fd, text, sizeof text - 1);
        close(fd);
        ck_assert_uint_lt(now_ms() - begin, RIG_WAIT_MS);
    } while (size <= 0 || text[size - 1] != '\n');
    text[size] = 0;
    return text;
}

static void expect_ended_leaving(const char *part)
{
    wait_for(&ended, RIG_WAIT_MS);
    ck_assert_msg(strstr(how, part) != NULL, "%s", how);
    ck_assert_int_eq(uv_loop_close(&loop), 0); /* nothing left on the loop */
    loop.data = NULL;
    unlink(path);
}

static void expect_ended(const char *part)
{
    expect_ended_leaving(part);
    ck_assert_int_eq(waitpid(-1, NULL, WNOHANG), -1); /* nothing left to collect */
    ck_assert_int_eq(errno, ECHILD);
}

/* How long it lived, as it was told. */
static double told_seconds(void)
{
    const char *at = strstr(how, " after ");
    double seconds;

    ck_assert_msg(at != NULL && sscanf(at, " after %lf s", &seconds) == 1, "%s", how);
    return seconds;
}

static void stop(const char *part)
{
    yk_process_stop(process);
    expect_ended(part);
}

/* ---- how it ends by itself */

START_TEST(a_program_that_cannot_start_is_named_with_the_cause)
{
    const char *argv[] = {"/nowhere/ffplay", NULL};

    start(argv);
    expect_ended("cannot start \"ffplay\": No such file or directory");
    ck_assert(!settled);
    argv[0] = "/etc/passwd";
    start(argv);
    expect_ended("cannot start \"passwd\": Permission denied");
}
END_TEST

START_TEST(an_end_is_told_with_status_and_duration)
{
    start_script("sleep 0.2; exit 3 # %s");
    expect_ended("sh exited with status 3 after ");
    ck_assert(told_seconds() >= 0.1);
    start_script("kill -SEGV $$ # %s");
    expect_ended("sh was killed by signal 11 (Segmentation fault) after ");
    told_seconds();
}
END_TEST

START_TEST(what_a_process_left_behind_ends_with_it)
{
    pid_t left;

    start_script("sleep 1000 & echo $! >%s; exit 0");
    left = atoi(written());
    expect_ended("sh exited with status 0");
    ck_assert(!is_alive(left));
}
END_TEST

START_TEST(the_last_words_are_the_reason)
{
    start_script("echo one; printf 'No display: set DISPLAY' >&2; exit 1 # %s");
    expect_ended("sh exited with status 1 after ");
    ck_assert_msg(strstr(reason, " s: No display: set DISPLAY") != NULL, "%s", reason);
    ck_assert_msg(strstr(how, "DISPLAY") == NULL, "%s", how);
    ck_assert_str_eq(said, "one|No display: set DISPLAY|");
    start_script("printf '10 s\\r11 s\\r\\n\\n\\033\\377x\\rwrong\\n'; exit 0 # %s");
    expect_ended("status 0");
    ck_assert_str_eq(said, "11 s|wrong|"); /* as a terminal shows it */
    start_script("head -c 1000 /dev/zero | tr '\\0' y; exit 0 # %s");
    expect_ended("status 0");
    ck_assert_msg(strstr(reason, " s: yyy") != NULL, "%s", reason);
    ck_assert_uint_eq(strlen(said), YK_PROCESS_LINE_MAX + 1);
}
END_TEST

START_TEST(a_process_that_dies_at_once_was_never_up)
{
    do { /* on a busy host it may live for longer */
        start_script("exit 0 # %s");
        expect_ended("exited with status 0");
    } while (told_seconds() >= 0.7);
    ck_assert(!settled);
}
END_TEST

START_TEST(a_process_is_up_when_it_outlived_its_start)
{
    uint64_t begin = now_ms();

    start_script("exec sleep 1000 # %s");
    ck_assert_int_eq(yk_process_state(process), YK_PROCESS_STARTS);
    wait_for(&settled, RIG_WAIT_MS);
    expect_waited(begin, YK_PROCESS_SETTLE_MS);
    ck_assert_int_eq(yk_process_state(process), YK_PROCESS_RUNS);
    stop("sh was killed by signal");
}
END_TEST

/* A player shows nothing while it, or a process that a script started, is stopped. */
START_TEST(a_stopped_process_does_not_run_until_it_goes_on)
{
    pid_t player;

    start_script("sleep 1000 & echo $! >%s; wait");
    player = atoi(written());
    wait_for(&settled, RIG_WAIT_MS);
    ck_assert_int_eq(yk_process_state(process), YK_PROCESS_RUNS);
    for (int i = 0; i < 2; i++, player = yk_process_id(process)) {
        uint64_t begin = now_ms();

        kill(player, SIGSTOP);
        while (yk_process_state(process) != YK_PROCESS_STOPPED) {
            ck_assert_uint_lt(now_ms() - begin, RIG_WAIT_MS);
        }
        kill(player, SIGCONT);
        while (yk_process_state(process) != YK_PROCESS_RUNS) {
            ck_assert_uint_lt(now_ms() - begin, RIG_WAIT_MS);
        }
    }
    stop("was killed by signal");
}
END_TEST

/* ---- how it is ended */

START_TEST(a_session_of_its_own_does_not_save_it)
{
    pid_t player;

    start_script("setsid sh -c 'trap \"\" HUP; sleep 1000 & echo $! >%s; exit' & exec sleep 1000");
    player = atoi(written());
    stop("was killed by signal");
    ck_assert(!is_alive(player));
}
END_TEST

START_TEST(what_has_a_limit_is_ended_then)
{
    const struct yk_spawn_how limited = {.keep = -1, .limit_ms = 300};
    uint64_t begin = now_ms();

    start_script_as("exec sleep 1000 # %s", &limited);
    wait_for(&ended, RIG_WAIT_MS);
    expect_waited(begin, 300);
    expect_ended("was killed by signal");
}
END_TEST

/* usbipd has a child for each connection, and anybody can make thousands that ask for nothing. */
START_TEST(of_too_many_children_the_oldest_are_ended)
{
    const struct yk_spawn_how few = {.keep = -1, .children_max = 3};
    uint64_t begin = now_ms();
    int children[5];

    start_script_as("for i in 1 2 3 4 5; do sleep 1000 & all=\"$all $!\"; done; echo $all >%s; "
                    "wait; wait",
                    &few);
    ck_assert_int_eq(sscanf(written(), "%d %d %d %d %d", &children[0], &children[1], &children[2],
                            &children[3], &children[4]),
                     5);
    while (is_alive(children[0]) || is_alive(children[1])) {
        ck_assert_uint_lt(now_ms() - begin, RIG_WAIT_MS);
        usleep(1000);
    }
    for (int i = 2; i < 5; i++) {
        ck_assert(is_alive(children[i]));
    }
    stop("signal 15");
}
END_TEST

START_TEST(what_may_be_left_is_collected_and_not_ended)
{
    const struct yk_spawn_how leaving = {.keep = -1, .limit_ms = 3000, .leaves = true};
    uint64_t begin = now_ms();
    pid_t left;

    start_script_as("(trap 'echo unheard; echo done; exit' TERM; while :; do sleep 0.01; done) & "
                    "echo $! >%s; exit 0",
                    &leaving);
    left = atoi(written());
    expect_ended_leaving("status 0");
    while (now_ms() - begin < leaving.limit_ms + 500) { /* its limit is none for what it left */
        usleep(10000);
    }
    ck_assert(is_alive(left));
    kill(left, SIGTERM);
    ck_assert_int_gt(waitpid(-1, NULL, 0), 0); /* its keeper, which ends after it */
    ck_assert(!is_alive(left));
}
END_TEST

START_TEST(term_comes_first_and_can_be_answered)
{
    start_script("trap 'exit 5' TERM; echo ready >%s; while :; do sleep 0.01; done");
    written();
    stop("exited with status 5");
}
END_TEST

START_TEST(who_ignores_term_is_killed_after_a_second)
{
    uint64_t begin;

    start_script("trap '' TERM; echo ready >%s; while :; do sleep 0.05; done");
    written();
    begin = now_ms();
    yk_process_stop(process);
    wait_for(&ended, RIG_WAIT_MS);
    expect_waited(begin, YK_KEEPER_TERM_MS);
    expect_ended("was killed by signal 9 (Killed)");
}
END_TEST

START_TEST(the_end_is_told_only_when_the_whole_group_is_gone)
{
    uint64_t begin;
    pid_t group;

    /* The first process ends at SIGTERM, its child only at SIGKILL. */
    start_script("trap 'exit 0' TERM; "
                 "sh -c 'trap \"\" TERM; echo $$ >%s; while :; do sleep 0.05; done' & "
                 "while :; do sleep 0.01; done");
    written();
    group = yk_process_id(process);
    begin = now_ms();
    yk_process_stop(process);
    wait_for(&ended, RIG_WAIT_MS);
    expect_waited(begin, YK_KEEPER_TERM_MS);
    ck_assert(!is_alive(-group));
    expect_ended("sh exited with status 0");
}
END_TEST

START_TEST(a_second_stop_changes_nothing)
{
    uint64_t begin;

    start_script("trap '' TERM; echo ready >%s; while :; do sleep 0.05; done");
    written();
    begin = now_ms();
    yk_process_stop(process);
    while (!ended) {
        yk_process_stop(process);
        usleep(10000);
        uv_run(&loop, UV_RUN_NOWAIT);
        ck_assert_uint_lt(now_ms() - begin, RIG_WAIT_MS);
    }
    expect_ended("signal 9");
}
END_TEST

START_TEST(a_stop_right_after_the_start_works)
{
    start_script("exec sleep 1000 # %s");
    stop("was killed by signal");
}
END_TEST

static _Noreturn void wait_to_be_killed(void)
{
    for (;;) {
        pause();
    }
}

/* Lets a child of ours trace the process, so that we do not even learn of its death. */
static pid_t seize(pid_t target)
{
    int ready[2];
    char sign = 0;
    pid_t tracer;

    ck_assert_int_eq(pipe(ready), 0);
    tracer = fork();
    if (tracer == 0) {
        sign = ptrace(PTRACE_SEIZE, target, NULL, NULL) == 0 ? 'y' : 'n';
        (void)!write(ready[1], &sign, 1);
        wait_to_be_killed();
    }
    ck_assert_int_eq(read(ready[0], &sign, 1), 1);
    close(ready[0]);
    close(ready[1]);
    if (sign == 'y') {
        return tracer;
    }
    kill(tracer, SIGKILL);
    waitpid(tracer, NULL, 0);
    return 0;
}

START_TEST(an_end_that_does_not_come_is_told_as_overdue)
{
    uint64_t begin;
    pid_t tracer;

    start_script("echo ready >%s; exec sleep 1000");
    written();
    tracer = seize(yk_process_id(process));
    if (tracer == 0) {
        stop(""); /* tracing is not allowed here, so this cannot be tested */
        return;
    }
    begin = now_ms();
    yk_process_stop(process);
    wait_for(&overdue, RIG_WAIT_MS);
    expect_waited(begin, YK_PROCESS_OVERDUE_MS);
    ck_assert(!ended);
    kill(tracer, SIGKILL);
    waitpid(tracer, NULL, 0);
    expect_ended("was killed by signal"); /* still watched */
}
END_TEST

START_TEST(an_abandoned_process_is_not_waited_for)
{
    start_script("trap '' TERM; echo ready >%s; while :; do sleep 0.05; done");
    written();
    yk_process_abandon(process);
    wait_for(&ended, RIG_WAIT_MS);
    ck_assert_ptr_nonnull(strstr(how, "does not exit"));
    unlink(path);
}
END_TEST

/* ---- what it inherits */

/* True when the process has exactly these descriptors now. */
static bool has_its_descriptors(void)
{
    static const char *const wanted[] = {"/dev/null", "pipe:", "pipe:"};
    char name[64], target[TEXT_MAX];
    unsigned right = 0, others = 0;
    DIR *directory;

    snprintf(name, sizeof name, "/proc/%d/fd", (int)yk_process_id(process));
    directory = opendir(name);
    ck_assert_ptr_nonnull(directory);
    for (struct dirent *entry = readdir(directory); entry; entry = readdir(directory)) {
        int fd = atoi(entry->d_name);
        ssize_t size;

        if (entry->d_name[0] == '.') {
            continue;
        }
        size = readlinkat(dirfd(directory), entry->d_name, target, sizeof target - 1);
        target[size > 0 ? size : 0] = 0;
        if (fd <= 2 && strstr(target, wanted[fd]) == target) {
            right++;
        } else {
            others++;
        }
    }
    closedir(directory);
    return right == 3 && others == 0;
}

/* Starts a process that only sleeps. While it starts, it opens files of its own, and closes them. */
static void expect_descriptors(void)
{
    const char *argv[] = {"sleep", "1000", NULL};
    uint64_t begin = now_ms();

    start(argv);
    wait_for(&settled, RIG_WAIT_MS);
    while (!has_its_descriptors()) {
        ck_assert_uint_lt(now_ms() - begin, RIG_WAIT_MS);
    }
    stop("was killed by signal");
}

START_TEST(a_process_has_null_for_input_and_a_pipe_for_both_outputs)
{
    ck_assert_int_eq(dup2(1, 40), 40); /* without close-on-exec, but still not inherited */
    expect_descriptors();
}
END_TEST

START_TEST(it_has_the_same_where_ours_are_closed)
{
    make_loop(); /* the loop gets other descriptors */
    close(0);
    close(1);
    close(2);
    expect_descriptors();
}
END_TEST

START_TEST(a_given_input_is_read_by_the_command_alone)
{
    const char *const argv[] = {"cat", NULL};
    struct yk_spawn_how how_to = YK_SPAWN_STREAM;
    int ends[2];

    ck_assert_int_eq(pipe2(ends, O_CLOEXEC), 0);
    how_to.input = ends[0];
    start_as(argv, &how_to);
    close(ends[0]);
    ck_assert_int_eq(write(ends[1], "a line\n", 7), 7);
    close(ends[1]);
    wait_for(&ended, RIG_WAIT_MS); /* cat ends with its input: nobody else has it open */
    ck_assert_str_eq(said, "a line|");
}
END_TEST

/* At a restart, systemd sends SIGINT to every process of the unit, before the agent can stop any. */
START_TEST(a_restart_of_the_unit_ends_a_script_through_its_trap)
{
    start_script("trap 'exit 7' TERM; echo $$ >%s; while :; do sleep 0.05; done");
    ck_assert_int_eq(kill(-(pid_t)strtol(written(), nullptr, 10), SIGINT), 0);
    stop("status 7");
}
END_TEST

START_TEST(signals_are_as_for_a_new_login)
{
    sigset_t mask;

    signal(SIGUSR1, SIG_IGN);
    signal(SIGPIPE, SIG_IGN);
    sigemptyset(&mask);
    sigaddset(&mask, SIGTERM);
    sigaddset(&mask, SIGUSR2);
    sigprocmask(SIG_BLOCK, &mask, NULL);
    /* Only signals up to 31: posix_spawn, which make uses, leaves one of the C
     * library's own signals ignored. */
    start_script("while read -r name bits; do case $name in SigBlk:|SigIgn:) "
                 "all=\"$all$name $((0x$bits & 0x7fffffff)) \";; esac; done </proc/self/status; "
                 "echo $all >%s; exec sleep 1000");
    ck_assert_str_eq(written(), "SigBlk: 0 SigIgn: 2\n"); /* SIGINT */
    sigprocmask(SIG_BLOCK, NULL, &mask);
    ck_assert(sigismember(&mask, SIGUSR2)); /* ours is as it was */
    stop("was killed by signal");
}
END_TEST

START_TEST(a_process_leads_a_group_of_its_own)
{
    start_script("cut -d' ' -f5 /proc/self/stat >%s; exec sleep 1000");
    ck_assert_int_eq(atoi(written()), yk_process_id(process));
    ck_assert_int_ne(yk_process_id(process), getpgrp());
    stop("was killed by signal");
}
END_TEST

START_TEST(arguments_are_not_seen_by_a_shell)
{
    const char *argv[] = {
        "sh", "-c", "test \"$1\" = '$HOME; exit 9 *' || exit 8; exit 4", "x", "$HOME; exit 9 *",
        NULL};

    start(argv);
    expect_ended("status 4");
}
END_TEST

/* ---- effects on other processes */

START_TEST(no_process_outlives_a_killed_agent)
{
    int from_agent[2];
    pid_t agent, started;

    kernel_need(KERNEL_SUBREAPER);
    ck_assert_int_eq(pipe(from_agent), 0);
    agent = fork();
    if (agent == 0) {
        start_script("setsid sleep 1000 & echo $! >%s; wait");
        started = atoi(written());
        unlink(path);
        (void)!write(from_agent[1], &started, sizeof started);
        wait_to_be_killed();
    }
    ck_assert_int_eq(read(from_agent[0], &started, sizeof started), sizeof started);
    ck_assert(is_alive(started));
    kill(agent, SIGKILL);
    waitpid(agent, NULL, 0);
    for (uint64_t begin = now_ms(); is_alive(started);) {
        usleep(1000);
        ck_assert_uint_lt(now_ms() - begin, RIG_WAIT_MS);
    }
}
END_TEST

START_TEST(the_status_of_another_child_is_left_alone)
{
    int status;
    pid_t other = fork();

    if (other == 0) {
        _exit(7);
    }
    start_script("exit 0 # %s");
    wait_for(&ended, RIG_WAIT_MS);
    ck_assert_int_eq(waitpid(other, &status, 0), other);
    ck_assert_int_eq(WEXITSTATUS(status), 7);
    expect_ended("status 0");
}
END_TEST

START_TEST(two_processes_are_kept_apart)
{
    struct yk_process *first;
    pid_t second;

    start_script("exec sleep 1000 # %s");
    first = process;
    start_script("exec sleep 1000 # %s");
    second = yk_process_id(process);
    yk_process_stop(first);
    wait_for(&ended, RIG_WAIT_MS);
    ck_assert(is_alive(second));
    kill(second, SIGUSR1);
    ended = false;
    expect_ended("signal 10");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_program_that_cannot_start_is_named_with_the_cause,
        an_end_is_told_with_status_and_duration,
        what_a_process_left_behind_ends_with_it,
        the_last_words_are_the_reason,
        a_process_that_dies_at_once_was_never_up,
        a_process_is_up_when_it_outlived_its_start,
        a_stopped_process_does_not_run_until_it_goes_on,
        a_session_of_its_own_does_not_save_it,
        what_has_a_limit_is_ended_then,
        of_too_many_children_the_oldest_are_ended,
        what_may_be_left_is_collected_and_not_ended,
        term_comes_first_and_can_be_answered,
        who_ignores_term_is_killed_after_a_second,
        the_end_is_told_only_when_the_whole_group_is_gone,
        a_second_stop_changes_nothing,
        a_stop_right_after_the_start_works,
        an_end_that_does_not_come_is_told_as_overdue,
        an_abandoned_process_is_not_waited_for,
        a_process_has_null_for_input_and_a_pipe_for_both_outputs,
        it_has_the_same_where_ours_are_closed,
        a_given_input_is_read_by_the_command_alone,
        a_restart_of_the_unit_ends_a_script_through_its_trap,
        signals_are_as_for_a_new_login,
        a_process_leads_a_group_of_its_own,
        arguments_are_not_seen_by_a_shell,
        no_process_outlives_a_killed_agent,
        the_status_of_another_child_is_left_alone,
        two_processes_are_kept_apart,
        NULL,
    };

    return suite_main("process", tests);
}
