#include "base/module.h"

#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <link.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define FILE_NAME_MAX 64 /* "/yoke-NAME.so" */

/* The loader crashes if a file is incomplete. The table of sections is the last part of a
 * file, so it must be there. */
static _Bool is_cut_short(const char *path)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    struct stat facts;
    ElfW(Ehdr) head;
    _Bool cut;

    if (fd < 0) {
        return 0;
    }
    cut = read(fd, &head, sizeof head) == sizeof head &&
          memcmp(head.e_ident, ELFMAG, SELFMAG) == 0 && fstat(fd, &facts) == 0 &&
          head.e_shoff + (uint64_t)head.e_shnum * head.e_shentsize > (uint64_t)facts.st_size;
    close(fd);
    return cut;
}

static const void *refuse_load(const char *path, struct yk_refusal *why)
{
    if (access(path, F_OK) != 0) {
        yk_refuse(why, YK_EXIT_NOT_YET,
                  "%s: %s; install this module from yoke " YK_VERSION " (\"%s\" builds it)", path,
                  strerror(errno),
                  strstr(path, "/yoke-player.so") != NULL ? "make screen" : "make");
    } else {
        yk_refuse(why, YK_EXIT_NOT_YET,
                  "%s: cannot be loaded: %s; install the missing library, or reinstall the module",
                  path, dlerror());
    }
    return NULL;
}

static const void *table_of(void *handle, const char *path, size_t size, struct yk_refusal *why)
{
    const struct yk_module *module = dlsym(handle, YK_MODULE_SYMBOL);

    if (module == NULL) {
        yk_refuse(why, YK_EXIT_NOT_YET,
                  "%s: is not a yoke module; reinstall it from yoke " YK_VERSION, path);
        return NULL;
    }
    if (strcmp(module->version, YK_VERSION) != 0) {
        yk_refuse(why, YK_EXIT_NOT_YET,
                  "%s: belongs to yoke %.32s, but this is yoke " YK_VERSION
                  "; install matching versions",
                  path, module->version);
        return NULL;
    }
    if (module->table_size != size) {
        yk_refuse(why, YK_EXIT_NOT_YET,
                  "%s: does not match this build; rebuild the program and the module", path);
        return NULL;
    }
    return module->table;
}

const void *yk_module_load(const char *path, size_t size, struct yk_refusal *why)
{
    void *handle;
    const void *table;

    if (is_cut_short(path)) {
        yk_refuse(why, YK_EXIT_NOT_YET, "%s: is truncated; reinstall it from yoke " YK_VERSION,
                  path);
        return NULL;
    }
    /* With RTLD_NOW, a missing symbol is an error at startup, not later
     * while a stream is running. */
    handle = dlopen(path, RTLD_NOW | RTLD_LOCAL);
    if (handle == NULL) {
        return refuse_load(path, why);
    }
    table = table_of(handle, path, size, why);
    if (table == NULL) {
        dlclose(handle); /* otherwise a newer file that is installed later would not be loaded */
    }
    return table;
}

_Bool yk_module_path(char *path, size_t size, const char *name, struct yk_refusal *why)
{
    char self[PATH_MAX];
    ssize_t used = readlink("/proc/self/exe", self, sizeof self - 1);

    if (used <= 0) {
        return yk_refuse(why, YK_EXIT_INTERNAL,
                         "/proc/self/exe: %s; mount /proc, which is needed to locate modules",
                         strerror(errno));
    }
    self[used] = 0;
    snprintf(path, size, "%s/%s", dirname(self), name);
    return 1;
}

const void *yk_module_table(const char *name, size_t size, struct yk_refusal *why)
{
    char file[FILE_NAME_MAX], path[PATH_MAX + FILE_NAME_MAX];

    snprintf(file, sizeof file, "yoke-%.32s.so", name);
    return yk_module_path(path, sizeof path, file, why) ? yk_module_load(path, size, why) : NULL;
}
