#include "encoder/share/connector.h"

#include <errno.h>
#include <poll.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "base/isolate.h"
#include "base/packet.h"
#include "media/presenting.h"

#define RETRY_US 500000

static _Noreturn void keep_connected(const struct sockaddr_un *address, const char *node_id)
{
    for (;;) {
        struct pollfd server = {.fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0)};

        if (connect(server.fd, (const struct sockaddr *)address, sizeof *address) == 0 &&
            send(server.fd, node_id, strlen(node_id), MSG_NOSIGNAL) > 0 &&
            yk_packet_send(YK_CHILD_CHANNEL, "", 1, server.fd, MSG_NOSIGNAL)) {
            (void)TEMP_FAILURE_RETRY(poll(&server, 1, -1)); /* until it hangs up */
        }
        close(server.fd);
        usleep(RETRY_US);
    }
}

int yk_connector_start(const char *node_id)
{
    struct sockaddr_un address;
    pid_t parent = getpid(), child;
    int ends[2];

    errno = ENAMETOOLONG;
    if (!yk_presenting_address(&address) ||
        socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0) {
        return -1;
    }
    child = fork();
    if (child == 0) {
        yk_child_isolate(parent, ends[1], 0);
        prctl(PR_SET_NAME, "yoke-connect");
        keep_connected(&address, node_id);
    }
    close(ends[1]);
    if (child < 0) {
        close(ends[0]);
        return -1;
    }
    return ends[0];
}
