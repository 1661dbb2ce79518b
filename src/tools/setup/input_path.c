#include "setup/input_path.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/file.h"
#include "media/source_kind.h"

static const char *skip(const char *text, const char *prefix)
{
    return strncmp(text, prefix, strlen(prefix)) == 0 ? text + strlen(prefix) : text;
}

/* Links are not resolved: a user may point one at new content later. A missing file is passed on
 * only if it is clearly meant as a path, so that the error says that it is missing. */
const char *yk_input_of(char out[YK_INPUT_PATH_MAX], const char *typed)
{
    const char *path = yk_file_is_there(typed) ? typed : skip(typed, "file:");
    const bool is_path = path != typed || path[0] == '/' || skip(path, "./") != path;
    char folder[PATH_MAX] = "";
    struct stat facts = {0};

    if (yk_source_kind_of(typed) != NULL || path[0] == '\0' ||
        (stat(path, &facts) != 0 && !is_path) ||
        (path[0] != '/' && getcwd(folder, sizeof folder) == NULL)) {
        return typed;
    }
    snprintf(out, YK_INPUT_PATH_MAX, "%s%s%s%s",
             S_ISCHR(facts.st_mode) ? "capture:" : "file:", folder, strlen(folder) > 1 ? "/" : "",
             skip(path, "./"));
    return out;
}
