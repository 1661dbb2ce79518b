/* probe_network - preloaded into yoke-encoder. At its first connection, prints which calls the
 * sandbox allows, as "probe NAME: allowed" or "denied". $PROBE_FILE is a file of the test. */
#define _DEFAULT_SOURCE /* NOLINT: a feature test macro */
#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

static void report(const char *name, int result)
{
    bool is_denied = result < 0 && (errno == EPERM || errno == EACCES);

    fprintf(stderr, "probe %s: %s\n", name, is_denied ? "denied" : "allowed");
}

int connect(int fd, const struct sockaddr *address, socklen_t size)
{
    static bool is_done;
    const char *file = getenv("PROBE_FILE");
    bool is_reader = syscall(SYS_gettid) != getpid(); /* the thread that reads the network */

    if (!is_done && is_reader && file != NULL) {
        is_done = true;
        report("tcp", socket(AF_INET, SOCK_STREAM, 0));
        report("udp", socket(AF_INET6, SOCK_DGRAM, 0));
        report("listen", listen(-1, 1));
        report("unix", socket(AF_UNIX, SOCK_STREAM, 0));
        report("netlink", socket(AF_NETLINK, SOCK_DGRAM, 0));
        report("raw", socket(AF_INET, SOCK_RAW, IPPROTO_UDP));
        report("file", open(file, O_RDONLY));
        report("exec", execl("/missing", "missing", NULL));
    }
    return (int)syscall(SYS_connect, fd, address, size);
}
