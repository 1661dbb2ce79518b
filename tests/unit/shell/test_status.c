#include "monitor/status.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lib/suite.h"
#include "unit/files.h"
#include "unit/kernel.h"

#define LIMIT_MS 30000

static uv_loop_t loop;
static struct yk_status *server;
static struct yk_refusal why;
static size_t padding;
static unsigned made, closes;
static bool fails;

static bool write_object(void *owner, FILE *out)
{
    ck_assert_ptr_eq(owner, &loop);
    /* Made in no time, for who does not read it is cut off after a while. */
    fprintf(out, "{\"v\":1,\"type\":\"status\",\"count\":%u,\"padding\":\"%*s\"}", ++made,
            (int)padding, "");
    return !fails;
}

static void closed(void *owner)
{
    ck_assert_ptr_eq(owner, &loop);
    closes++;
}

static void open_server(void)
{
    signal(SIGPIPE, SIG_IGN); /* as the agent does */
    ck_assert_int_eq(uv_loop_init(&loop), 0);
    server = yk_status_open(&loop, files_path("sock"), &loop, write_object, &why);
    ck_assert_msg(server != NULL, "%s", why.text);
}

static void close_server(void)
{
    yk_status_close(server, closed);
    uv_run(&loop, UV_RUN_DEFAULT);
    ck_assert_uint_eq(closes, 1);
    ck_assert_int_eq(uv_loop_close(&loop), 0);
}

static int connect_client(void)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0);

    snprintf(address.sun_path, sizeof address.sun_path, "%s", files_path("sock"));
    ck_assert_int_eq(connect(fd, (struct sockaddr *)&address, sizeof address), 0);
    return fd;
}

/* Returns the size of everything that the server sends to a client; runs the loop meanwhile. */
static ssize_t read_client(int fd)
{
    static char buffer[65536];
    ssize_t total = 0;

    for (;;) {
        ssize_t got = read(fd, buffer, sizeof buffer);

        if (got == 0) {
            return total;
        }
        if (got > 0) {
            total += got;
        }
        uv_run(&loop, UV_RUN_NOWAIT);
    }
}

struct asking {
    uv_work_t work;
    json_t *answer;
    int timeout_ms;
    char path[512];
};

static void ask(uv_work_t *work)
{
    struct asking *asking = work->data;
    struct yk_status_site site;

    asking->answer = yk_status_ask(asking->path, asking->timeout_ms, &site);
    ck_assert(yk_status_add_site(asking->answer, &site));
    free(site.answer);
}

static void asked(uv_work_t *work, int status)
{
    (void)work;
    (void)status;
    uv_stop(&loop);
}

/* Requests the status from another thread while the server's loop runs. */
static json_t *ask_server(int timeout_ms)
{
    static struct asking asking;

    asking.work.data = &asking;
    asking.timeout_ms = timeout_ms;
    snprintf(asking.path, sizeof asking.path, "%s", files_path("sock"));
    ck_assert_int_eq(uv_queue_work(&loop, &asking.work, ask, asked), 0);
    uv_run(&loop, UV_RUN_DEFAULT);
    return asking.answer;
}

START_TEST(each_connection_gets_one_new_object)
{
    open_server();
    for (int i = 1; i <= 3; i++) {
        json_t *answer = ask_server(LIMIT_MS);

        ck_assert_ptr_nonnull(answer);
        ck_assert_int_eq(json_integer_value(json_object_get(answer, "count")), i);
        json_decref(answer);
    }
    close_server();
}
END_TEST

START_TEST(an_answer_larger_than_any_buffer_arrives_whole)
{
    json_t *answer;

    padding = 1024 * 1024;
    open_server();
    answer = ask_server(LIMIT_MS);
    ck_assert_ptr_nonnull(answer);
    ck_assert_uint_eq(json_string_length(json_object_get(answer, "padding")), padding);
    json_decref(answer);
    close_server();
}
END_TEST

START_TEST(the_socket_is_for_owner_and_group_and_goes_with_the_server)
{
    struct stat facts;

    open_server();
    ck_assert_int_eq(stat(files_path("sock"), &facts), 0);
    ck_assert_uint_eq(facts.st_mode & 07777, 0660);
    close_server();
    ck_assert_uint_eq(files_count(), 0);
}
END_TEST

START_TEST(the_socket_of_root_is_for_the_directorys_owner)
{
    struct stat facts;

    if (suite_lacks_root()) {
        return;
    }
    kernel_need(KERNEL_SOCKET_OWNER);
    ck_assert_int_eq(chown(files_path("."), 12345, 23456), 0);
    open_server();
    ck_assert_int_eq(stat(files_path("sock"), &facts), 0);
    ck_assert_uint_eq(facts.st_uid, 12345);
    ck_assert_uint_eq(facts.st_gid, 23456);
    ck_assert_uint_eq(facts.st_mode & 07777, 0660);
    close_server();
}
END_TEST

/* Runs the server until `wanted` objects were made. */
static void run_until_made(unsigned wanted)
{
    while (made < wanted) {
        uv_run(&loop, UV_RUN_ONCE);
    }
}

START_TEST(who_asks_at_the_same_time_gets_the_same_object)
{
    int clients[YK_STATUS_A_PROCESS_MAX];

    open_server();
    for (size_t i = 0; i < YK_STATUS_A_PROCESS_MAX; i++) {
        clients[i] = connect_client();
    }
    for (size_t i = 0; i < YK_STATUS_A_PROCESS_MAX; i++) {
        ck_assert_int_gt(read_client(clients[i]), 0);
    }
    ck_assert_uint_eq(made, 1);
    close_server();
}
END_TEST

START_TEST(more_readers_of_one_process_than_its_share_are_turned_away)
{
    int clients[YK_STATUS_A_PROCESS_MAX];

    padding = 1024 * 1024; /* more than the kernel buffers, so the readers stay connected */
    open_server();
    for (unsigned i = 0; i < YK_STATUS_A_PROCESS_MAX; i++) {
        clients[i] = connect_client();
        run_until_made(i + 1);
    }
    ck_assert_int_eq(read_client(connect_client()), 0);
    ck_assert_int_gt(read_client(clients[0]), (ssize_t)padding);
    ck_assert_int_gt(read_client(connect_client()), (ssize_t)padding);
    close_server();
}
END_TEST

/* Starts a process that connects and reads nothing. */
static pid_t stand_still(void)
{
    int reported[2];
    pid_t child;
    char byte = 0;

    ck_assert_int_eq(pipe(reported), 0);
    child = fork();
    if (child == 0) {
        connect_client();
        _exit(write(reported[1], &byte, 1) == 1 ? pause() : 1);
    }
    ck_assert_int_eq(read(reported[0], &byte, 1), 1);
    close(reported[0]);
    close(reported[1]);
    return child;
}

START_TEST(readers_who_stand_still_hold_up_nobody)
{
    pid_t others[YK_STATUS_TEXTS_MAX];

    kernel_need(KERNEL_PEER_CREDENTIALS);
    padding = 1024 * 1024;
    open_server();
    for (unsigned i = 0; i < YK_STATUS_TEXTS_MAX; i++) {
        others[i] = stand_still();
        run_until_made(i + 1);
    }
    ck_assert_int_gt(read_client(connect_client()), (ssize_t)padding);
    ck_assert_uint_eq(made, YK_STATUS_TEXTS_MAX + 1);
    for (unsigned i = 0; i < YK_STATUS_TEXTS_MAX; i++) {
        kill(others[i], SIGKILL);
        waitpid(others[i], NULL, 0);
    }
    close_server();
}
END_TEST

START_TEST(nothing_is_made_for_who_has_left_already)
{
    kernel_need(KERNEL_UNIX_HANGUP);
    open_server();
    for (int i = 0; i < 100; i++) {
        close(connect_client());
    }
    ck_assert_int_gt(read_client(connect_client()), 0);
    ck_assert_uint_eq(made, 1);
    close_server();
}
END_TEST

START_TEST(who_ends_only_its_own_side_is_answered)
{
    int client;

    open_server();
    client = connect_client();
    shutdown(client, SHUT_WR);
    ck_assert_int_gt(read_client(client), 0);
    close_server();
}
END_TEST

START_TEST(an_object_that_cannot_be_made_ends_the_connection)
{
    open_server();
    fails = true;
    ck_assert_int_eq(read_client(connect_client()), 0);
    fails = false;
    ck_assert_int_gt(read_client(connect_client()), 0);
    close_server();
}
END_TEST

START_TEST(closing_does_not_wait_for_slow_clients)
{
    padding = 1024 * 1024;
    open_server();
    connect_client();
    run_until_made(1);
    close_server();
}
END_TEST

START_TEST(a_stale_socket_file_is_replaced)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    int fd = socket(AF_UNIX, SOCK_STREAM, 0);

    snprintf(address.sun_path, sizeof address.sun_path, "%s", files_path("sock"));
    ck_assert_int_eq(bind(fd, (struct sockaddr *)&address, sizeof address), 0);
    close(fd);
    open_server();
    close_server();
}
END_TEST

START_TEST(a_live_socket_or_another_file_is_left_alone)
{
    open_server();
    ck_assert_ptr_null(yk_status_open(&loop, files_path("sock"), &loop, write_object, &why));
    ck_assert_ptr_nonnull(strstr(why.text, "another program"));
    ck_assert_int_eq(why.exit, YK_EXIT_CANNOT_MAKE);
    files_text("file", "x");
    ck_assert_ptr_null(yk_status_open(&loop, files_path("file"), &loop, write_object, &why));
    ck_assert_ptr_nonnull(strstr(why.text, files_path("file")));
    ck_assert_ptr_null(yk_status_open(&loop, files_path("no/sock"), &loop, write_object, &why));
    ck_assert_int_eq(access(files_path("file"), F_OK), 0);
    ck_assert_int_eq(access(files_path("sock"), F_OK), 0);
    close_server();
}
END_TEST

START_TEST(asking_nobody_gives_nothing)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    int fd = socket(AF_UNIX, SOCK_STREAM, 0);

    ck_assert_ptr_null(yk_status_ask(files_path("absent"), 1000, &(struct yk_status_site){0}));
    snprintf(address.sun_path, sizeof address.sun_path, "%s", files_path("silent"));
    ck_assert_int_eq(bind(fd, (struct sockaddr *)&address, sizeof address), 0);
    ck_assert_int_eq(listen(fd, 1), 0);
    ck_assert_ptr_null(yk_status_ask(files_path("silent"), 50, &(struct yk_status_site){0}));
    ck_assert_int_eq(errno, ETIMEDOUT);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        each_connection_gets_one_new_object,
        an_answer_larger_than_any_buffer_arrives_whole,
        the_socket_is_for_owner_and_group_and_goes_with_the_server,
        the_socket_of_root_is_for_the_directorys_owner,
        who_asks_at_the_same_time_gets_the_same_object,
        more_readers_of_one_process_than_its_share_are_turned_away,
        readers_who_stand_still_hold_up_nobody,
        nothing_is_made_for_who_has_left_already,
        who_ends_only_its_own_side_is_answered,
        an_object_that_cannot_be_made_ends_the_connection,
        closing_does_not_wait_for_slow_clients,
        a_stale_socket_file_is_replaced,
        a_live_socket_or_another_file_is_left_alone,
        asking_nobody_gives_nothing,
        NULL,
    };

    return suite_main("status", tests);
}
