#include "box/link/restore_files.h"

#include <errno.h>
#include <stdio.h>
#include <unistd.h>

#include "base/file.h"

bool yk_restore_install(const char *database, char kept[YK_RESTORE_PATH_SIZE])
{
    char from[YK_RESTORE_PATH_SIZE], to[YK_RESTORE_PATH_SIZE];
    unsigned number = 0;

    do {
        snprintf(kept, YK_RESTORE_PATH_SIZE, "%s.replaced-%u", database, ++number);
    } while (yk_file_is_there(kept));
    if (link(database, kept) != 0) {
        kept[0] = '\0';
        if (errno != ENOENT) {
            return false;
        }
    }
    snprintf(from, sizeof from, "%s-journal", database);
    snprintf(to, sizeof to, "%s.replaced-%u-journal", database, number);
    if (rename(from, to) != 0 && errno != ENOENT) {
        return false;
    }
    snprintf(from, sizeof from, "%s" YK_RESTORE_SUFFIX, database);
    if (rename(from, database) != 0) {
        return false;
    }
    sync();
    return true;
}
