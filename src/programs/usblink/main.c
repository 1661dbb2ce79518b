/* yoke-usb-link: carries one USB/IP import, or a desk's input, over TLS. An agent starts it with
 * the descriptors of link_wire.h. It gives up root and all but those descriptors before it reads
 * from the network, and never has the site key. */
#include <fcntl.h>
#include <grp.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "media/sandbox.h"
#include "programs/usblink/pump.h"
#include "programs/usblink/tls.h"

#define NOBODY 65534
/* Probes find a peer that has restarted. A peer that is merely silent keeps its link as long as TCP
 * would retransmit, so that an outage detaches no disk. The port releases keyboards sooner
 * (host_watch.h). */
#define KEEPALIVE_S 1
#define SILENCE_LIMIT_MS (15 * 60 * 1000)

static bool set_option(int level, int name, int value)
{
    return setsockopt(YK_LINK_FD_NETWORK, level, name, &value, sizeof value) == 0;
}

static bool prepare_sockets(void)
{
    return set_option(IPPROTO_TCP, TCP_NODELAY, 1) && set_option(SOL_SOCKET, SO_KEEPALIVE, 1) &&
           set_option(IPPROTO_TCP, TCP_KEEPIDLE, KEEPALIVE_S) &&
           set_option(IPPROTO_TCP, TCP_KEEPINTVL, KEEPALIVE_S) &&
           set_option(IPPROTO_TCP, TCP_USER_TIMEOUT, SILENCE_LIMIT_MS) &&
           fcntl(YK_LINK_FD_NETWORK, F_SETFL, O_NONBLOCK) == 0 &&
           fcntl(YK_LINK_FD_KERNEL, F_SETFL, O_NONBLOCK) == 0;
}

static bool drop_privileges(void)
{
    struct yk_refusal why;

    closefrom(YK_LINK_FDS);
    if (geteuid() == 0 && (setgroups(0, NULL) != 0 || setresgid(NOBODY, NOBODY, NOBODY) != 0 ||
                           setresuid(NOBODY, NOBODY, NOBODY) != 0)) {
        return false;
    }
    return chdir("/") == 0 && prctl(PR_SET_DUMPABLE, 0) == 0 &&
           yk_sandbox_calls(YK_SANDBOX_PREVIEW, &why);
}

static void send_to_agent(const void *message, size_t size)
{
    if (write(YK_LINK_FD_AGENT, message, size) != (ssize_t)size) {
        _exit(YK_LINK_RELEASED);
    }
}

static struct yk_link_reply serve(SSL *tls)
{
    uint8_t asked[YK_LINK_REQUEST_SIZE], answered[YK_LINK_REPLY_SIZE];
    struct yk_link_request request;
    struct yk_link_reply reply;

    yk_link_tls_receive(tls, asked, sizeof asked);
    if (!yk_link_request_parse(&request, (struct yk_slice){asked, sizeof asked})) {
        _exit(YK_LINK_BAD_MESSAGE);
    }
    send_to_agent(&request, sizeof request);
    if (read(YK_LINK_FD_AGENT, &reply, sizeof reply) != (ssize_t)sizeof reply) {
        _exit(YK_LINK_RELEASED);
    }
    yk_link_reply_write(answered, &reply);
    yk_link_tls_send(tls, answered, sizeof answered);
    return reply;
}

static struct yk_link_reply ask(SSL *tls, const struct yk_link_request *request)
{
    uint8_t asked[YK_LINK_REQUEST_SIZE], answered[YK_LINK_REPLY_SIZE];
    struct yk_link_reply reply;

    yk_link_request_write(asked, request);
    yk_link_tls_send(tls, asked, sizeof asked);
    yk_link_tls_receive(tls, answered, sizeof answered);
    if (!yk_link_reply_parse(&reply, (struct yk_slice){answered, sizeof answered})) {
        _exit(YK_LINK_BAD_MESSAGE);
    }
    send_to_agent(&reply, sizeof reply);
    return reply;
}

int main(void)
{
    struct yk_link_setup setup;
    struct yk_link_reply reply;
    SSL *tls;

    (void)signal(SIGPIPE, SIG_IGN);
    if (!prepare_sockets()) {
        (void)fputs(YK_LINK_PROGRAM ": only yoke agent starts this program\n", stderr);
        return YK_EXIT_USAGE;
    }
    if (!drop_privileges()) {
        _exit(YK_LINK_NO_SANDBOX);
    }
    if (read(YK_LINK_FD_AGENT, &setup, sizeof setup) != (ssize_t)sizeof setup ||
        strncmp(setup.version, YK_VERSION, sizeof setup.version) != 0) {
        _exit(YK_LINK_OTHER_VERSION);
    }
    tls = yk_link_tls_new(&setup);
    yk_link_tls_handshake(tls);
    explicit_bzero(setup.keys, sizeof setup.keys);
    reply = setup.is_source ? serve(tls) : ask(tls, &setup.request);
    if (reply.answer != YK_LINK_GRANTED) {
        _exit(YK_LINK_RELEASED);
    }
    yk_link_pump(tls);
}
