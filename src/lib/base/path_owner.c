#include "base/path_owner.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define LINKS_MAX 40 /* as in the kernel */
#define FLAGS (O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)

struct walk {
    int at;      /* the directory reached so far */
    uid_t owner; /* of what was looked at last */
    unsigned links;
    const char *rest; /* of the path, in `path` */
    char path[PATH_MAX];
};

static bool enter(struct walk *walk, int next)
{
    if (next < 0) {
        return false;
    }
    close(walk->at);
    walk->at = next;
    return true;
}

/* Puts the target of a link before the rest of the path. */
static bool follow(struct walk *walk, const char *link)
{
    char target[PATH_MAX];
    ssize_t size = readlinkat(walk->at, link, target, sizeof target);
    size_t rest = strlen(walk->rest) + 1;

    if (size < 0) {
        return false;
    }
    if (++walk->links > LINKS_MAX || (size_t)size + 1 + rest > sizeof target) {
        errno = ELOOP;
        return false;
    }
    target[size] = '/';
    memcpy(target + size + 1, walk->rest, rest);
    memcpy(walk->path, target, (size_t)size + 1 + rest);
    walk->rest = walk->path;
    return target[0] != '/' || enter(walk, open("/", FLAGS));
}

/* Goes on by the first name of the rest. */
static bool step(struct walk *walk)
{
    size_t size = strcspn(walk->rest, "/");
    char name[NAME_MAX + 1];
    struct stat facts;

    if (size > NAME_MAX) {
        errno = ENAMETOOLONG;
        return false;
    }
    memcpy(name, walk->rest, size);
    name[size] = 0;
    walk->rest += size + strspn(walk->rest + size, "/");
    if (size == 0) {
        return true;
    }
    if (fstatat(walk->at, name, &facts, AT_SYMLINK_NOFOLLOW) != 0) {
        return false;
    }
    walk->owner = facts.st_uid;
    return S_ISLNK(facts.st_mode) ? follow(walk, name) : enter(walk, openat(walk->at, name, FLAGS));
}

/* Who owns "/" has everything. That is root, but in a user namespace it is a number for all users
 * who are unknown there, and nobody can act as them. */
static bool is_roots(uid_t owner)
{
    struct stat facts;

    return owner == 0 || (stat("/", &facts) == 0 && facts.st_uid == owner);
}

bool yk_path_owner(const char *directory, uid_t *owner)
{
    struct walk walk = {.at = open(directory[0] == '/' ? "/" : ".", FLAGS)};
    size_t size = strlen(directory);
    struct stat facts;
    bool good = walk.at >= 0 && size < sizeof walk.path && fstat(walk.at, &facts) == 0;
    int error;

    if (good) {
        walk.owner = facts.st_uid;
        memcpy(walk.path, directory, size + 1);
        walk.rest = walk.path;
    }
    while (good && is_roots(walk.owner) && walk.rest[0] != 0) {
        good = step(&walk);
    }
    *owner = walk.owner;
    error = errno;
    if (walk.at >= 0) {
        close(walk.at);
    }
    errno = error;
    return good;
}
