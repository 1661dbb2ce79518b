#include "config/config_paths.h"

#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file.h"
#include "base/owner.h"
#include "config/config.h"

enum { JOINED_MAX = 2 * YK_PATH_MAX };

enum file_kind { KIND_STATE, KIND_KEY, KIND_JOURNAL, KIND_SOCKET, KIND_PROGRAM };

static const struct member {
    const char *name;
    bool in_driver;
    enum file_kind kind;
} members[YK_MEMBER_COUNT] = {
    [YK_MEMBER_STATE_FILE] = {"state_file", false, KIND_STATE},
    [YK_MEMBER_PSK_FILE] = {"psk_file", false, KIND_KEY},
    [YK_MEMBER_PSK_FILE_NEXT] = {"psk_file_next", false, KIND_KEY},
    [YK_MEMBER_JOURNAL_FILE] = {"journal_file", true, KIND_JOURNAL},
    [YK_MEMBER_STATUS_SOCKET] = {"status_socket", false, KIND_SOCKET},
    [YK_MEMBER_COMMAND] = {"command", true, KIND_PROGRAM},
    [YK_MEMBER_ON_CHANGE] = {"on_change", false, KIND_PROGRAM},
};

struct resolver {
    const char *file;
    char directory[YK_PATH_MAX]; /* of `file` */
    char working[YK_PATH_MAX];
    const char *state_base; /* the legacy directory in which the state was found, or NULL */
    struct yk_legacy_paths *legacy;
};

static const char *join(char out[JOINED_MAX], const char *base, const char *path)
{
    snprintf(out, JOINED_MAX, "%s/%s", strcmp(base, "/") == 0 ? "" : base, path);
    return out;
}

/* A path that begins with a space is rejected later, with the text as written. */
static bool is_relative(const json_t *value)
{
    const char *path = json_string_value(value);

    return path != NULL && (unsigned char)path[0] > ' ' && path[0] != '/' &&
           strlen(path) < YK_PATH_MAX;
}

/* Returns the string that holds the member's path, or NULL if it needs no resolving. */
static json_t *relative_value(const json_t *root, const struct member *member)
{
    const json_t *parent = member->in_driver ? json_object_get(root, "driver") : root;
    json_t *value = json_object_get(parent, member->name);

    if (member->kind == KIND_PROGRAM) {
        value = json_array_get(value, 0);
        if (!json_is_string(value) || strchr(json_string_value(value), '/') == NULL) {
            return NULL; /* searched in PATH */
        }
    }
    return is_relative(value) ? value : NULL;
}

/* An inaccessible file or a dangling link is not missing: opening it reports the real error. */
static bool is_missing(const char *path)
{
    return !yk_file_is_there(path) && (errno == ENOENT || errno == ENOTDIR);
}

static bool is_same_file(const char *a, const char *b)
{
    struct stat first;
    struct stat second;

    return stat(a, &first) == 0 && stat(b, &second) == 0 && first.st_dev == second.st_dev &&
           first.st_ino == second.st_ino;
}

static bool has_directory(const char *base, const char *path)
{
    char joined[JOINED_MAX];
    char directory[JOINED_MAX];

    return yk_file_directory(join(joined, base, path), directory, sizeof directory) &&
           yk_file_is_there(directory);
}

static bool is_legacy_file(const char *path, enum file_kind kind)
{
    struct stat info;
    bool exists = lstat(path, &info) == 0;

    if (!exists && errno == EACCES && kind == KIND_STATE) {
        /* A state that only root can see must not be shadowed either. It is still opened as the
         * configuration's owner, which fails with a permission error. */
        yk_owner_end();
        exists = lstat(path, &info) == 0;
        yk_owner_begin();
    }
    /* Other users may be able to write to the working directory. */
    return exists && !S_ISDIR(info.st_mode) &&
           (kind != KIND_PROGRAM || info.st_uid == 0 || info.st_uid == yk_owner_user());
}

/* Returns the legacy directory that holds `path`, or NULL. The service runs in "/", and a command
 * that is run by hand elsewhere must find the same files. An existing socket is no evidence: it may
 * belong to another agent. */
static const char *find_legacy(const struct resolver *resolver, const char *path,
                               enum file_kind kind)
{
    char joined[JOINED_MAX];

    if (kind == KIND_SOCKET) {
        return NULL;
    }
    if (is_legacy_file(join(joined, resolver->working, path), kind)) {
        return resolver->working;
    }
    return is_legacy_file(join(joined, "/", path), kind) ? "/" : NULL;
}

/* Returns the legacy directory for a file that the agent has yet to create, or NULL. */
static const char *place_new_file(const struct resolver *resolver, const char *path,
                                  enum file_kind kind)
{
    if (kind == KIND_KEY || kind == KIND_PROGRAM) {
        return NULL;
    }
    if (resolver->state_base != NULL && has_directory(resolver->state_base, path)) {
        return resolver->state_base;
    }
    if (!has_directory(resolver->directory, path) && has_directory(resolver->working, path)) {
        return resolver->working;
    }
    return NULL;
}

/* Returns the directory at which `path` starts, and records any warning. */
static const char *choose_base(struct resolver *resolver, size_t index, const char *path)
{
    const struct member *member = &members[index];
    const char *prefix = member->in_driver ? "driver." : "";
    const char *base = find_legacy(resolver, path, member->kind);
    char *warning = resolver->legacy->warnings[index];
    char current[JOINED_MAX];
    char old[JOINED_MAX];

    join(current, resolver->directory, path);
    /* A state often has the same name as the configuration, ID.json, in another directory. */
    if (!is_missing(current) && !is_same_file(current, resolver->file)) {
        if (base != NULL && !is_same_file(current, join(old, base, path))) {
            snprintf(warning, YK_REFUSAL_MAX,
                     "%.200s: %s%s: using %.300s, but %.300s also exists; set an absolute path to "
                     "select one",
                     resolver->file, prefix, member->name, current, old);
        }
        return resolver->directory;
    }
    if (member->kind == KIND_STATE) {
        resolver->state_base = base;
        resolver->legacy->state_not_found = base == NULL;
    }
    base = base != NULL ? base : place_new_file(resolver, path, member->kind);
    if (base == NULL || is_same_file(base, resolver->directory)) {
        return resolver->directory;
    }
    snprintf(warning, YK_REFUSAL_MAX,
             "%.200s: %s%s: using the old location %.300s; relative paths now start at the "
             "configuration's directory, so replace \"%.200s\" with an absolute path",
             resolver->file, prefix, member->name, join(old, base, path), path);
    /* The absolute path of a socket may exceed the size of a socket address. */
    return member->kind == KIND_SOCKET && base == resolver->working ? "." : base;
}

/* The base for files that 0.1.0 did not have: control's, and those named in the site's file. Builds
 * with a signed char left a path in the working directory if its first character was not ASCII. */
static const char *default_base(const struct resolver *resolver, const json_t *value)
{
    const char *path = json_string_value(value);
    char joined[JOINED_MAX];

    if (!isascii(path[0]) && is_missing(join(joined, resolver->directory, path)) &&
        yk_file_is_there(path)) {
        return ".";
    }
    return resolver->directory;
}

static void start_at(const char *base, json_t *value)
{
    char joined[JOINED_MAX];

    json_string_set_nocheck(value, join(joined, base, json_string_value(value)));
}

/* For a display or a tuner. */
static void resolve_device(const struct resolver *resolver, const json_t *device)
{
    static const struct member files[] = {{"password_file", false, KIND_KEY},
                                          {"on", false, KIND_PROGRAM},
                                          {"off", false, KIND_PROGRAM},
                                          {"tune", false, KIND_PROGRAM},
                                          {"status", false, KIND_PROGRAM}};

    for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
        json_t *value = relative_value(device, &files[i]);

        if (value != NULL) {
            start_at(resolver->directory, value);
        }
    }
}

void yk_config_resolve_paths(const char *file, const json_t *root, struct yk_legacy_paths *legacy)
{
    struct resolver resolver = {.file = file, .legacy = legacy};
    json_t *database = json_object_get(root, "database");

    if (!yk_file_directory(file, resolver.directory, sizeof resolver.directory)) {
        return;
    }
    yk_owner_begin();
    /* The working directory remains usable when one of its parents is not searchable. */
    if (legacy == NULL || getcwd(resolver.working, sizeof resolver.working) == NULL ||
        !yk_file_is_there(resolver.working)) {
        snprintf(resolver.working, sizeof resolver.working, ".");
    }
    for (size_t i = 0; i < YK_MEMBER_COUNT; i++) {
        json_t *value = relative_value(root, &members[i]);

        if (value != NULL) {
            start_at(legacy != NULL ? choose_base(&resolver, i, json_string_value(value))
                                    : default_base(&resolver, value),
                     value);
        }
    }
    if (is_relative(database)) {
        start_at(default_base(&resolver, database), database);
    }
    resolve_device(&resolver, json_object_get(root, "display"));
    resolve_device(&resolver, json_object_get(root, "tuner"));
    yk_owner_end();
}

static void warn_about(const struct yk_legacy_paths *legacy, bool keys,
                       void (*warn)(const char *line))
{
    for (size_t i = 0; i < YK_MEMBER_COUNT; i++) {
        if (legacy->warnings[i][0] != 0 && (members[i].kind == KIND_KEY) == keys) {
            warn(legacy->warnings[i]);
        }
    }
}

void yk_legacy_warn_keys(const struct yk_legacy_paths *legacy, void (*warn)(const char *line))
{
    warn_about(legacy, true, warn);
}

void yk_legacy_warn_others(const struct yk_legacy_paths *legacy, void (*warn)(const char *line))
{
    warn_about(legacy, false, warn);
}
