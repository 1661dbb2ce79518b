#include "control/database/backup_access.h"

#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pwd.h>
#include <string.h>
#include <sys/fsuid.h>
#include <unistd.h>

#include "base/file.h"
#include "base/owner.h"
#include "base/path_owner.h"

#define APPLICATION_ID_OFFSET 68 /* in SQLite's file header; big-endian */

/* The folder's owner could put a link there to what only root may read. The configuration's owner
 * could use a link further up to become that user, which gains nothing only if it is the server's. */
bool yk_backup_access_as_owner(const char *path)
{
    char folder[PATH_MAX];
    struct stat of_folder, of_file;
    uid_t first;

    if (!yk_file_directory(path, folder, sizeof folder) || !yk_path_owner(folder, &first) ||
        stat(folder, &of_folder) != 0) {
        return false;
    }
    if (lstat(path, &of_file) != 0) {
        of_file = of_folder;
    }

    const struct passwd *server = getpwnam("yoke-control");
    bool is_servers = server != NULL && server->pw_uid == of_folder.st_uid;

    if (!is_servers && (first != 0 ? first : of_file.st_uid) == yk_owner_of_commands()) {
        yk_owner_begin();
    } else {
        setfsuid(of_folder.st_uid);
    }
    return true;
}

/* Leaves `id` alone if the file has no header. False and errno if it cannot be read. */
static bool read_application_id(const char *path, uint32_t *id)
{
    struct stat facts;

    if (stat(path, &facts) != 0) {
        return false;
    }
    if (!S_ISREG(facts.st_mode)) {
        return true; /* opening a device can have effects */
    }

    int fd = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    bool good = fd >= 0 && pread(fd, id, sizeof *id, APPLICATION_ID_OFFSET) >= 0;

    if (fd >= 0) {
        close(fd);
    }
    return good;
}

/* SQLite itself cannot make this check: it first applies or deletes the journal of any file. */
struct yk_sql_session yk_backup_access_begin(struct yk_store *store, struct yk_refusal *why)
{
    struct yk_sql_session session = {.store = store, .why = why, .is_good = true};
    uint32_t id = 0;

    if (!yk_backup_access_as_owner(store->path) || !read_application_id(store->path, &id)) {
        yk_sql_refuse(
            &session, strerror(errno),
            errno == ENOENT
                ? "check the host and the path, and that its disk is mounted"
                : "check that the file and its directory belong to the "
                  "server's user; if that is root, the user yoke must own no part of the path");
    } else if (be32toh(id) != YK_STORE_APPLICATION_ID) {
        yk_sql_report_damage(&session,
                             "file is empty, damaged or not a yoke database (left unmodified)");
    }
    return session;
}

void yk_backup_access_end(void)
{
    yk_owner_end();
    setfsuid(geteuid());
}
