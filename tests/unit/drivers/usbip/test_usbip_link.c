/* Tests two real link processes over the loopback interface, with sockets in the kernels' place. */
#include <arpa/inet.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/socket.h>
#include <unistd.h>

#include "drivers/link/link.h"
#include "drivers/usbip/media.h"
#include "drivers/usbip/source/link_source.h"
#include "lib/suite.h"

#define TRAFFIC ((size_t)6 << 20) /* more than all buffers on the way */

struct side {
    struct yk_links links;
    struct yk_link *link;
    int kernel; /* -1: not established */
    bool has_ended;
    enum yk_link_end end;
    size_t sent, received;
};

static const struct yk_link_request request = {"pc-1", "desk", "1-1.2"};
static const struct yk_link_reply granted = {YK_LINK_GRANTED, YK_LINK_HIGH, 0x10002};
static uv_loop_t loop;
static struct side source, port;

static void established(void *owner, struct yk_link *link)
{
    struct side *side = owner;

    if (side == &source) {
        ck_assert_mem_eq(&link->request, &request, sizeof request);
        yk_link_answer(link, &granted);
    }
    ck_assert_mem_eq(&link->reply, &granted, sizeof granted);
    side->kernel = fcntl(link->kernel, F_DUPFD_CLOEXEC, 0);
}

static void ended(void *owner, struct yk_link *link, enum yk_link_end end)
{
    struct side *side = owner;

    (void)link;
    side->has_ended = true;
    side->end = end;
}

static void start(struct side *side, int network, const char *key, const char *next)
{
    struct yk_auth auth;
    struct yk_refusal why = {.text = ""};

    yk_auth_init(&auth, yk_slice_of(key), yk_slice_of(next));
    *side = (struct side){.kernel = -1};
    side->links = (struct yk_links){&loop, side == &source, side, established, ended, NULL};
    side->link = yk_link_start(&side->links, network, "127.0.0.1", &auth,
                               side == &source ? NULL : &request, &why);
    ck_assert_msg(side->link != NULL, "%s", why.text);
}

/* Returns when both sides are established or have ended. */
static void connect_with(const char *port_key, const char *source_key, const char *source_next)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    socklen_t size = sizeof address;
    int listener = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    int client = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);

    ck_assert_int_eq(uv_loop_init(&loop), 0);
    ck_assert_int_eq(bind(listener, (struct sockaddr *)&address, size), 0);
    ck_assert_int_eq(listen(listener, 1), 0);
    ck_assert_int_eq(getsockname(listener, (struct sockaddr *)&address, &size), 0);
    ck_assert_int_eq(connect(client, (struct sockaddr *)&address, size), 0);
    start(&source, accept4(listener, NULL, NULL, SOCK_CLOEXEC), source_key, source_next);
    start(&port, client, port_key, "");
    close(listener);
    while ((source.kernel < 0 && !source.has_ended) || (port.kernel < 0 && !port.has_ended)) {
        uv_run(&loop, UV_RUN_ONCE);
    }
}

static void expect_ends(enum yk_link_end at_port, enum yk_link_end at_source)
{
    uv_run(&loop, UV_RUN_DEFAULT);
    ck_assert(port.has_ended && source.has_ended);
    ck_assert_str_eq(yk_link_end_text(port.end), yk_link_end_text(at_port));
    ck_assert_str_eq(yk_link_end_text(source.end), yk_link_end_text(at_source));
    ck_assert_int_eq(uv_loop_close(&loop), 0);
}

/* Returns true if the socket took bytes. Byte N of a stream is N modulo 251. */
static bool send_some(struct side *side)
{
    static uint8_t pattern[251 * 200];
    size_t from = side->sent % 251, size = sizeof pattern - from;
    ssize_t done;

    for (size_t i = 0; i < sizeof pattern; i++) {
        pattern[i] = (uint8_t)(i % 251);
    }
    size = size < TRAFFIC - side->sent ? size : TRAFFIC - side->sent;
    done = send(side->kernel, pattern + from, size, MSG_DONTWAIT | MSG_NOSIGNAL);
    side->sent += done > 0 ? (size_t)done : 0;
    return done > 0;
}

static void receive_some(struct side *side)
{
    uint8_t bytes[30000];
    ssize_t got = recv(side->kernel, bytes, sizeof bytes, MSG_DONTWAIT);
    bool is_right = got != 0;

    for (ssize_t i = 0; i < got; i++) {
        is_right = is_right && bytes[i] == side->received++ % 251;
    }
    ck_assert(is_right);
}

/* Transfers until the source has received everything, and the port too if it reads. */
static void transfer(bool port_reads)
{
    while (source.received < TRAFFIC || (port_reads && port.received < TRAFFIC)) {
        struct pollfd fds[] = {
            {source.kernel, (short)(POLLIN | (source.sent < TRAFFIC ? POLLOUT : 0)), 0},
            {port.kernel, (short)((port_reads ? POLLIN : 0) | (port.sent < TRAFFIC ? POLLOUT : 0)),
             0}};

        ck_assert_int_gt(poll(fds, 2, (int)(20000 * suite_margin())), 0);
        send_some(&source);
        send_some(&port);
        receive_some(&source);
        if (port_reads) {
            receive_some(&port);
        }
    }
}

START_TEST(both_directions_arrive_whole_and_neither_blocks_the_other)
{
    connect_with("key", "key", "");
    ck_assert_msg(port.kernel >= 0, "%s", yk_link_end_text(port.end));
    transfer(false);
    transfer(true);
    close(port.kernel);
    expect_ends(YK_LINK_RELEASED, YK_LINK_PEER_CLOSED);
}
END_TEST

START_TEST(the_second_key_is_accepted_and_a_killed_process_is_reported)
{
    connect_with("new", "old", "new");
    ck_assert_msg(port.kernel >= 0, "%s", yk_link_end_text(port.end));
    uv_process_kill(&source.link->process, SIGKILL);
    expect_ends(YK_LINK_PEER_CLOSED, YK_LINK_DIED);
}
END_TEST

START_TEST(a_wrong_key_is_named_at_both_ends)
{
    connect_with("other", "old", "new");
    ck_assert(port.kernel < 0 && source.kernel < 0);
    expect_ends(YK_LINK_WRONG_KEY, YK_LINK_WRONG_KEY);
}
END_TEST

static struct yk_auth source_auth;

static struct yk_driver_credentials credentials(void *)
{
    return (struct yk_driver_credentials){.auth = &source_auth, .source = ""};
}

static void ignore_log(void *, enum yk_log_level, const char *, ...)
{
}

static void note_answer(void *answer, struct yk_link *link)
{
    *(int *)answer = (int)link->reply.answer;
}

static void note_no_answer(void *answer, struct yk_link *link, enum yk_link_end)
{
    if (link->stage == YK_LINK_HANDSHAKE) {
        *(int *)answer = YK_LINK_ANSWERS;
    }
}

/* Returns the answer to a port with the old key, or YK_LINK_ANSWERS for none. The source's second
 * key becomes `next` during the handshake. */
static int ask_during_reload(const char *next)
{
    static const struct yk_driver_env env = {
        .site.node_id = "desk", .loop = &loop, .credentials = credentials, .log = ignore_log};
    static struct yk_usbip_binder binder;
    struct yk_link_source server;
    struct sockaddr_in address = {};
    socklen_t size = sizeof address;
    struct yk_auth old;
    struct yk_refusal why;
    int answer = -1, client = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    struct yk_links links = {&loop, false, &answer, note_answer, note_no_answer, nullptr};

    yk_auth_init(&old, yk_slice_of("old"), yk_slice_of(""));
    yk_auth_init(&source_auth, yk_slice_of("new"), yk_slice_of("old"));
    ck_assert_int_eq(uv_loop_init(&loop), 0);
    yk_link_source_open(&server, &env, yk_usbip_paths, &binder, nullptr, nullptr);
    ck_assert(yk_link_listen(&server.listener, 0, &why));
    ck_assert_int_eq(getsockname(server.listener.fd, (struct sockaddr *)&address, &size), 0);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    ck_assert_int_eq(connect(client, (struct sockaddr *)&address, size), 0);
    ck_assert_ptr_nonnull(yk_link_start(&links, client, "127.0.0.1", &old, &request, &why));
    while (server.listener.links.newest == nullptr) {
        uv_run(&loop, UV_RUN_ONCE);
    }
    yk_auth_init(&source_auth, yk_slice_of("new"), yk_slice_of(next));
    while (links.newest != nullptr || server.listener.links.newest != nullptr) {
        uv_run(&loop, UV_RUN_ONCE);
    }
    yk_link_source_close(&server);
    uv_run(&loop, UV_RUN_DEFAULT);
    ck_assert_int_eq(uv_loop_close(&loop), 0);
    return answer;
}

START_TEST(a_handshake_does_not_outlast_its_key)
{
    ck_assert_int_eq(ask_during_reload("old"), YK_LINK_NOT_EXPORTED);
    ck_assert_int_eq(ask_during_reload(""), YK_LINK_ANSWERS);
}
END_TEST

START_TEST(only_valid_messages_are_parsed)
{
    const struct yk_link_request invalid[] = {
        {"", "desk", "1-1"}, {"pc-1", "de\nsk", "1-1"}, {"pc-1", "desk", "../1-1"}};
    uint8_t bytes[YK_LINK_REQUEST_SIZE];
    struct yk_slice whole = {bytes, sizeof bytes};
    struct yk_link_request parsed;
    struct yk_link_reply reply;

    for (size_t i = 0; i < sizeof invalid / sizeof *invalid; i++) {
        yk_link_request_write(bytes, &invalid[i]);
        ck_assert(!yk_link_request_parse(&parsed, whole));
    }
    yk_link_request_write(bytes, &request);
    ck_assert(yk_link_request_parse(&parsed, whole));
    bytes[sizeof bytes - 1] = '1';
    ck_assert(!yk_link_request_parse(&parsed, whole));
    ck_assert(
        yk_link_reply_parse(&reply, (struct yk_slice){(const uint8_t *)"YUL1\0\3\0\1\0\2", 10}));
    ck_assert_mem_eq(&reply, &granted, sizeof reply);
    ck_assert(
        !yk_link_reply_parse(&reply, (struct yk_slice){(const uint8_t *)"YUL1\0\4\0\1\0\2", 10}));
    ck_assert(
        !yk_link_reply_parse(&reply, (struct yk_slice){(const uint8_t *)"YUL1\5\0\0\0\0\0", 10}));
}
END_TEST

START_TEST(media_with_a_tls_port_are_never_plain)
{
    struct yk_usbip_media media;
    struct yk_refusal why;

    ck_assert(yk_usbip_media_read(
        &media,
        yk_slice_of("{\"busids\":[\"1-1\"],\"host\":\"10.0.0.1\",\"port\":1,\"tls_port\":2}"),
        &why));
    ck_assert(media.is_encrypted && media.targets[0].port == 2);
    ck_assert(!yk_usbip_media_read(
        &media,
        yk_slice_of("{\"busids\":[\"1-1\"],\"host\":\"10.0.0.1\",\"port\":1,\"tls_port\":0}"),
        &why));
    ck_assert_ptr_nonnull(strstr(why.text, "media.tls_port: 0"));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        both_directions_arrive_whole_and_neither_blocks_the_other,
        the_second_key_is_accepted_and_a_killed_process_is_reported,
        a_wrong_key_is_named_at_both_ends,
        a_handshake_does_not_outlast_its_key,
        only_valid_messages_are_parsed,
        media_with_a_tls_port_are_never_plain,
        NULL,
    };

    return suite_main("usbip link", tests);
}
