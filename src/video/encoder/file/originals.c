#include "encoder/file/originals.h"

#include <dirent.h>
#include <fcntl.h>

static bool add(struct yk_originals *originals, int folder, const char *name,
                const struct yk_encoder_settings *settings)
{
    struct yk_original *all;
    struct stat info;

    if (fstatat(folder, name[0] != '\0' ? name : originals->path, &info, 0) != 0 ||
        !S_ISREG(info.st_mode)) {
        return true;
    }
    all = reallocarray(originals->items, originals->count + 1, sizeof *all);
    if (all != NULL) {
        struct yk_original *added = &all[originals->count++];

        originals->items = all;
        snprintf(added->name, sizeof added->name, "%s", name);
        added->key = yk_copy_key_of(&info, settings);
    }
    return all != NULL;
}

bool yk_originals_list(struct yk_originals *originals, const struct yk_encoder_settings *settings)
{
    DIR *folder = opendir(originals->path);
    bool is_complete = true;

    originals->count = 0;
    if (folder == NULL) {
        return errno == ENOTDIR && add(originals, AT_FDCWD, "", settings);
    }
    for (const struct dirent *entry; is_complete && (entry = readdir(folder)) != NULL;) {
        is_complete =
            entry->d_name[0] == '.' || add(originals, dirfd(folder), entry->d_name, settings);
    }
    closedir(folder);
    return is_complete;
}

const struct yk_original *yk_originals_find(const struct yk_originals *originals, const char *copy)
{
    for (size_t i = 0; i < originals->count; i++) {
        if (strcmp(originals->items[i].key.name, copy) == 0) {
            return &originals->items[i];
        }
    }
    return NULL;
}

int yk_originals_open(const struct yk_originals *originals, const char *copy)
{
    const struct yk_original *original = yk_originals_find(originals, copy);
    char path[PATH_MAX];

    if (original == NULL) {
        return -1;
    }
    snprintf(path, sizeof path, "%s%s%s", originals->path, original->name[0] != '\0' ? "/" : "",
             original->name);
    return open(path, O_RDONLY | O_NONBLOCK | O_NOCTTY);
}
