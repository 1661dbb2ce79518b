#include "control/listener.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <string.h>
#include <sys/file.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "base/file.h"
#include "control/place.h"

#define LOCK YK_CONTROL_FOLDER "/lock"

static int refuse(const char *path, struct yk_refusal *why)
{
    yk_refuse(why, yk_file_exit(errno, YK_EXIT_CANNOT_MAKE),
              "%s: cannot be made: %s; start it with \"systemctl start yoke-control\", or as root",
              path, strerror(errno));
    return -1;
}

/* The service has the group already; root gives it. */
static bool give_to_group(const char *path)
{
    const struct group *group = geteuid() == 0 ? getgrnam(YK_CONTROL_GROUP) : NULL;

    return group == NULL || lchown(path, (uid_t)-1, group->gr_gid) == 0;
}

static int listen_alone(struct yk_refusal *why)
{
    const struct sockaddr_un address = {.sun_family = AF_UNIX, .sun_path = YK_CONTROL_SOCKET};
    int fd;

    if (mkdir(YK_CONTROL_FOLDER, 0750) == 0 ? !give_to_group(YK_CONTROL_FOLDER) : errno != EEXIST) {
        return refuse(YK_CONTROL_FOLDER, why);
    }
    fd = open(LOCK, O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600); /* stays open */
    if (fd < 0) {
        return refuse(LOCK, why);
    }
    if (flock(fd, LOCK_EX | LOCK_NB) != 0) {
        yk_refuse(why, YK_EXIT_NOT_YET, "control: runs on this host already; stop that one first");
        return -1;
    }
    unlink(YK_CONTROL_SOCKET);
    fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (fd < 0 || bind(fd, (const struct sockaddr *)&address, sizeof address) != 0 ||
        !give_to_group(YK_CONTROL_SOCKET) || listen(fd, SOMAXCONN) != 0) {
        return refuse(YK_CONTROL_SOCKET, why);
    }
    return fd;
}

int yk_listener_open(struct yk_refusal *why)
{
    mode_t before = umask(0007);
    int fd = listen_alone(why);

    umask(before);
    return fd;
}
