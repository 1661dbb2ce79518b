#include "control/local.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <pwd.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "base/file.h"
#include "box/link/restore_files.h"
#include "command/place.h"
#include "control/core/model/values.h"
#include "control/page.h"

#define SOCKET_VARIABLE "YOKE_CONTROL_SOCKET"
#define LOCK YK_CONTROL_FOLDER "/lock"
#define PANEL "socket " /* and the account */

struct local {
    struct yk_server server;
    const char *origin;
};

const char *yk_local_private_socket(void)
{
    const char *path = getenv(SOCKET_VARIABLE);

    return path != NULL && path[0] != '\0' ? path : NULL;
}

static int refuse(const char *path, struct yk_refusal *why)
{
    yk_refuse(why, yk_file_exit(errno, YK_EXIT_CANNOT_MAKE),
              "cannot create %s: %s; %sin a container, mount a tmpfs on " YK_CONTROL_FOLDER, path,
              strerror(errno),
              errno != EROFS ? "use \"systemctl start yoke-control\", or run as root; " : "");
    return -1;
}

/* The service has the group already; root gives it, unless its user namespace lacks it (EINVAL). */
static bool give_to_group(const char *path)
{
    const struct group *group = geteuid() == 0 ? getgrnam(YK_CONTROL_GROUP) : NULL;

    return group == NULL || lchown(path, (uid_t)-1, group->gr_gid) == 0 || errno == EINVAL;
}

/* As under systemd, all users may pass through it: the agents need the encoders' socket. */
static bool make_folder(void)
{
    return mkdir(YK_CONTROL_FOLDER, 0750) == 0
               ? give_to_group(YK_CONTROL_FOLDER) && chmod(YK_CONTROL_FOLDER, 0751) == 0
               : errno == EEXIST;
}

static bool acquire_lock(int fd, struct yk_refusal *why)
{
    return flock(fd, LOCK_EX | LOCK_NB) == 0 ||
           yk_refuse(why, YK_EXIT_NOT_YET,
                     "a control server is already running on this host; stop it first");
}

bool yk_local_keep_stopped(struct yk_refusal *why)
{
    int fd = open(LOCK, O_RDONLY | O_NONBLOCK | O_NOFOLLOW | O_CLOEXEC); /* stays open */

    return fd < 0 || acquire_lock(fd, why);
}

static int listen_alone(struct yk_refusal *why)
{
    const struct sockaddr_un address = {.sun_family = AF_UNIX, .sun_path = YK_CONTROL_SOCKET};
    int fd;

    if (!make_folder()) {
        return refuse(YK_CONTROL_FOLDER, why);
    }
    fd = open(LOCK, O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600); /* stays open */
    if (fd < 0) {
        return refuse(LOCK, why);
    }
    if (!acquire_lock(fd, why)) {
        return -1;
    }
    unlink(YK_RESTORE_DAMAGE_MARK);
    unlink(YK_CONTROL_SOCKET);
    fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (fd < 0 || bind(fd, (const struct sockaddr *)&address, sizeof address) != 0 ||
        !give_to_group(YK_CONTROL_SOCKET) || listen(fd, SOMAXCONN) != 0) {
        return refuse(YK_CONTROL_SOCKET, why);
    }
    return fd;
}

/* Touches nothing of the host's own server, and replaces no file. */
static int listen_privately(const char *path, struct yk_refusal *why)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    int fd;

    if (strlen(path) >= sizeof address.sun_path) {
        yk_refuse(why, YK_EXIT_CONFIG, SOCKET_VARIABLE ": %s is too long; use at most %zu bytes",
                  path, sizeof address.sun_path - 1);
        return -1;
    }
    memcpy(address.sun_path, path, strlen(path));
    fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (fd < 0 || bind(fd, (const struct sockaddr *)&address, sizeof address) != 0 ||
        listen(fd, SOMAXCONN) != 0) {
        yk_refuse(why, YK_EXIT_CANNOT_MAKE,
                  SOCKET_VARIABLE ": cannot create %s: %s; name a new file in a folder of your own",
                  path, strerror(errno));
        return -1;
    }
    return fd;
}

/* A user without a name that an account can have goes by the number. */
static bool identify(struct yk_exchange *exchange)
{
    uid_t number = exchange->request->client;
    const struct passwd *user = number != 0 ? getpwuid(number) : NULL;
    char *account = stpcpy(exchange->name, PANEL);

    if (number == 0 || (yk_local_private_socket() != NULL && number == geteuid())) {
        strcpy(account, YK_CONTROL_ROOT);
    } else if (user != NULL && strlen(user->pw_name) <= YK_NAME_MAX &&
               yk_utf8_valid(yk_slice_of(user->pw_name), NULL) &&
               strchr(user->pw_name, '@') == NULL && !yk_text_is(user->pw_name, YK_CONTROL_ROOT)) {
        strcpy(account, user->pw_name);
    } else {
        snprintf(account, YK_NAME_MAX, "%u", (unsigned)number);
    }
    exchange->caller.account = account;
    exchange->caller.is_local_user = true;
    exchange->caller.panel = exchange->name;
    strcpy(exchange->origin, ((struct local *)exchange->server)->origin);
    return true;
}

static void close_local(struct yk_surface *surface)
{
    unlink(yk_local_private_socket() != NULL ? yk_local_private_socket() : YK_CONTROL_SOCKET);
    yk_server_close(surface);
}

bool yk_local_open(struct yk_surfaces *all, struct yk_monitoring *monitoring, const char *origin,
                   struct yk_refusal *why)
{
    const struct yk_http_content content = {.files = yk_control_page_files,
                                            .file_count = yk_control_page_file_count};
    const char *path = yk_local_private_socket();
    mode_t before = umask(0007);
    int listener = path != NULL ? listen_privately(path, why) : listen_alone(why);
    struct local *local;

    umask(before);
    if (listener < 0) {
        return false;
    }
    local = yk_allocate(sizeof *local);
    local->origin = origin;
    local->server = (struct yk_server){
        .surface = {.name = "socket", .perform = yk_server_perform, .close = close_local},
        .monitoring = monitoring,
        .identify = identify};
    yk_server_add(all, &local->server);
    return yk_server_listen(&local->server, content, listener, why);
}
