#include "base/owner.h"

#include <errno.h>
#include <grp.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/fsuid.h>
#include <sys/prctl.h>
#include <unistd.h>

#define GROUPS_MAX 256
#define NO_GROUP 65534 /* for a user without an account */
#define VARIABLE_MAX 512

/* Environment variables that name the user. They are replaced only if they are set. */
enum variable { HOME, USER, LOGNAME, VARIABLE_COUNT };
static const char *const names[VARIABLE_COUNT] = {"HOME=", "USER=", "LOGNAME="};

static struct {
    bool set;
    uid_t uid; /* 0: root acts for no other user */
    gid_t gid;
    char variables[VARIABLE_COUNT][VARIABLE_MAX];
} owner;
static _Thread_local bool acting;

/* Changes the user and group for file access. These belong to each thread, not to the process. The
 * calls do not report errors, so the result is checked. A change can allow core dumps again, which
 * could contain the key, so they are forbidden again. */
static bool open_as(uid_t uid, gid_t gid)
{
    setfsgid(gid);
    setfsuid(uid);
    prctl(PR_SET_DUMPABLE, 0, 0, 0, 0);
    return (uid_t)setfsuid((uid_t)-1) == uid && (gid_t)setfsgid((gid_t)-1) == gid;
}

static void describe(const char *home, const char *name)
{
    snprintf(owner.variables[HOME], VARIABLE_MAX, "%s%s", names[HOME], home);
    snprintf(owner.variables[USER], VARIABLE_MAX, "%s%s", names[USER], name);
    snprintf(owner.variables[LOGNAME], VARIABLE_MAX, "%s%s", names[LOGNAME], name);
}

/* Gives the whole process the supplementary groups of that user. Root needs none itself. */
static bool adopt_groups(uid_t uid)
{
    const struct passwd *account = getpwuid(uid);
    gid_t groups[GROUPS_MAX];
    int count = GROUPS_MAX;
    char number[16];

    if (account == NULL) {
        snprintf(number, sizeof number, "%u", (unsigned)uid);
        describe("/", number);
        owner.gid = NO_GROUP;
        return setgroups(0, NULL) == 0;
    }
    describe(account->pw_dir, account->pw_name);
    owner.gid = account->pw_gid;
    if (getgrouplist(account->pw_name, owner.gid, groups, &count) < 0) {
        count = GROUPS_MAX;
    }
    return setgroups((size_t)count, groups) == 0;
}

enum yk_owner_outcome yk_owner_set(uid_t uid)
{
    if (geteuid() != 0) {
        return YK_OWNER_GOOD;
    }
    if (owner.set) {
        return uid == owner.uid ? YK_OWNER_GOOD : YK_OWNER_CHANGED;
    }
    if (uid != 0) {
        bool can = adopt_groups(uid);

        errno = can ? EPERM : errno;
        can = can && open_as(uid, owner.gid);
        if (!open_as(0, getegid()) || !can) {
            return YK_OWNER_DENIED;
        }
    }
    owner.uid = uid;
    owner.set = true;
    return YK_OWNER_GOOD;
}

void yk_owner_begin(void)
{
    if (owner.uid == 0) {
        return;
    }
    if (!open_as(owner.uid, owner.gid)) {
        abort(); /* this worked at startup; root must not continue with its own rights */
    }
    acting = true;
}

void yk_owner_end(void)
{
    int error = errno;

    if (!acting) {
        return;
    }
    acting = false;
    if (!open_as(0, getegid())) {
        abort();
    }
    errno = error;
}

uid_t yk_owner_user(void)
{
    return acting ? owner.uid : geteuid();
}

uid_t yk_owner_of_commands(void)
{
    return owner.uid != 0 ? owner.uid : geteuid();
}

void yk_owner_give(const char *path)
{
    if (owner.uid != 0) {
        /* if this fails, creating files there fails too, and is reported */
        (void)!lchown(path, owner.uid, owner.gid);
    }
}

bool yk_owner_become(void)
{
    if (owner.uid == 0) {
        return true;
    }
    for (char **entry = environ; *entry != NULL; entry++) {
        for (int i = 0; i < VARIABLE_COUNT; i++) {
            if (strncmp(*entry, names[i], strlen(names[i])) == 0) {
                *entry = owner.variables[i];
            }
        }
    }
    return setresgid(owner.gid, owner.gid, owner.gid) == 0 &&
           setresuid(owner.uid, owner.uid, owner.uid) == 0;
}
