#include "config/key_mark.h"

#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

#include "base/file.h"
#include "base/owner.h"
#include "config/config.h"

static void create(const char *path)
{
    const int directory = yk_file_open_directory(path, O_PATH);

    if (directory < 0) {
        return;
    }
    const int fd = openat(directory, yk_file_base(path), O_CREAT | O_EXCL | O_CLOEXEC, 0600);

    if (fd >= 0) {
        yk_file_give_to_owner(fd, directory);
        close(fd);
    }
    close(directory);
}

void yk_key_mark_set(const char *state_file, bool has_key)
{
    char path[YK_PATH_MAX + sizeof YK_KEY_MARK_SUFFIX];

    snprintf(path, sizeof path, "%s" YK_KEY_MARK_SUFFIX, state_file);
    yk_owner_begin();
    const bool is_there = yk_file_is_there(path); /* a write would wait for a disk that hangs */

    if (has_key && !is_there) {
        create(path);
    } else if (!has_key && is_there) {
        yk_file_remove_guarded(path);
    }
    yk_owner_end();
}

bool yk_key_mark_is_set(const char *state_file)
{
    char path[YK_PATH_MAX + sizeof YK_KEY_MARK_SUFFIX];

    snprintf(path, sizeof path, "%s" YK_KEY_MARK_SUFFIX, state_file);
    yk_owner_begin();
    const bool is_set = yk_file_is_there(path) && yk_file_is_there(state_file);

    yk_owner_end();
    return is_set;
}

bool yk_key_mark_refuse(const char *path, struct yk_refusal *why)
{
    return yk_refuse(why, YK_EXIT_CONFIG,
                     "%s: psk_file: missing, but this node has had a site key; restore that "
                     "member, or " YK_SITE_FILE " and " YK_SITE_KEY_NAME
                     " beside it, or run \"yoke join\"; " YK_OPEN_REMEDY,
                     path);
}
