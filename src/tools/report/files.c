#include "report/files.h"

#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file.h"
#include "base/members.h"
#include "config/config_paths.h"

char *yk_report_read(const char *path)
{
    static char text[YK_CONFIG_FILE_MAX + 1];
    struct stat facts;
    int fd = stat(path, &facts) == 0 && S_ISREG(facts.st_mode)
                 ? open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC)
                 : -1;
    ssize_t size = 0;

    if (fd >= 0) {
        size = read(fd, text, sizeof text - 1);
        close(fd);
    }
    text[size > 0 ? size : 0] = '\0';
    return text;
}

size_t yk_report_each_file(const char *pattern, void (*visit)(const char *path))
{
    glob_t found = {0};
    size_t count = 0;

    yk_file_glob_guarded(pattern, &found);
    while (count < found.gl_pathc) {
        visit(found.gl_pathv[count++]);
    }
    globfree(&found);
    return count;
}

json_t *yk_report_load(const char *path)
{
    static char text[YK_CONFIG_FILE_MAX + 1];
    size_t size = 0;

    yk_file_read_guarded(path, (uint8_t *)text, sizeof text - 1, &size, &(struct stat){0},
                         (char[YK_CAUSE_MAX]){0});
    text[size] = '\0';

    json_t *root = json_loads(text + strspn(text, "\xef\xbb\xbf"), 0, NULL); /* a byte order mark */

    yk_config_resolve_paths(path, root, NULL);
    return root;
}

static void walk(const char *name, json_t *value,
                 void (*visit)(const char *name, const json_t *value))
{
    char path[YK_JSON_PATH_MAX];
    const char *key;
    json_t *member;

    if (!json_is_object(value)) {
        visit(name, value);
    }
    json_object_foreach (value, key, member) {
        yk_json_path(path, name, key);
        walk(path, member, visit);
    }
}

bool yk_report_each_member(const char *path, void (*visit)(const char *name, const json_t *value))
{
    json_t *root = yk_report_load(path);
    bool is_valid = json_is_object(root);

    if (is_valid) {
        walk("", root, visit);
    }
    json_decref(root);
    return is_valid;
}
