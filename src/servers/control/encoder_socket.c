#include "control/encoder_socket.h"

#include <errno.h>
#include <pwd.h>
#include <stdbool.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include "service/log.h"

#define AGENT_USER "yoke"

/* Replaces only the socket of a server that has died. Every user can connect, because the server
 * cannot give a file to the agents' group. Returns 0 or an error number. */
static int listen_at(int fd, const struct sockaddr_un *address, int backlog)
{
    const struct sockaddr *name = (const struct sockaddr *)address;
    struct stat facts;

    if (lstat(address->sun_path, &facts) == 0 && S_ISSOCK(facts.st_mode) &&
        connect(fd, name, sizeof *address) != 0 && errno == ECONNREFUSED) {
        unlink(address->sun_path);
    }

    mode_t before = umask(0111);
    int error = bind(fd, name, sizeof *address) == 0 && listen(fd, backlog) == 0 ? 0 : errno;

    umask(before);
    return error;
}

int yk_encoder_socket_open(const struct sockaddr_un *address, int backlog)
{
    int fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);

    if (fd < 0) {
        return -errno;
    }

    int error = listen_at(fd, address, backlog);

    if (error != 0) {
        close(fd);
        return -error;
    }
    return fd;
}

static bool is_admitted(int fd)
{
    const struct passwd *agents = getpwnam(AGENT_USER);
    struct ucred peer = {.uid = (uid_t)-1};

    getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &(socklen_t){sizeof peer});
    if (peer.uid == 0 || peer.uid == geteuid() || (agents != NULL && peer.uid == agents->pw_uid)) {
        return true;
    }
    yk_log(YK_LOG_WARNING, "refused a Laptop source of user %u; run its agent as " AGENT_USER,
           (unsigned)peer.uid);
    return false;
}

int yk_encoder_socket_accept(int listener)
{
    int fd = accept4(listener, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC);

    if (fd >= 0 && !is_admitted(fd)) {
        close(fd);
        return -1;
    }
    return fd;
}
