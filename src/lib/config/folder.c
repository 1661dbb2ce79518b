#include "config/folder.h"

#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/file.h"
#include "base/natural.h"
#include "base/owner.h"
#include "config/config.h"

#define IGNORED_NAMES_MAX 3

static int is_visible(const struct dirent *entry)
{
    return entry->d_name[0] != '.';
}

static int by_name(const struct dirent **a, const struct dirent **b)
{
    return yk_natural_compare((*a)->d_name, (*b)->d_name);
}

static void ignore(struct yk_folder_list *list, const char *name)
{
    if (list->ignored <= IGNORED_NAMES_MAX) {
        yk_append(list->ignored_names, sizeof list->ignored_names, ", ", "%.72s",
                  list->ignored < IGNORED_NAMES_MAX ? name : "...");
    }
    list->ignored++;
}

/* False without memory. */
static bool add(struct yk_folder_list *list, const char *folder, const char *name)
{
    const char *slash = folder[strlen(folder) - 1] == '/' ? "" : "/";
    struct yk_id id;

    if (!yk_config_id_of(name, &id)) {
        ignore(list, name);
        return true;
    }
    if (asprintf(&list->paths[list->count], "%s%s%s", folder, slash, name) < 0) {
        return false;
    }
    list->count++;
    return true;
}

bool yk_folder_list(struct yk_folder_list *list, const char *folder, struct yk_refusal *why)
{
    struct dirent **entries;
    int count;
    bool good;

    yk_owner_begin(); /* the folder may be that user's link */
    count = scandir(folder, &entries, is_visible, by_name);
    yk_owner_end();
    memset(list, 0, sizeof *list);
    if (count < 0) {
        return yk_refuse(why, yk_file_exit(errno, YK_EXIT_CONFIG), "%s: cannot be read: %s; %s",
                         folder, strerror(errno),
                         yk_file_remedy(errno, "specify a folder of node files"));
    }
    list->paths = calloc((size_t)count + 1, sizeof *list->paths);
    good = list->paths != NULL;
    for (int i = 0; i < count; i++) {
        good = good && add(list, folder, entries[i]->d_name);
        free(entries[i]);
    }
    free(entries);
    if (!good) {
        yk_folder_list_free(list);
        return yk_refuse(why, YK_EXIT_NOT_YET, "%s: out of memory", folder);
    }
    return true;
}

void yk_folder_list_free(struct yk_folder_list *list)
{
    for (size_t i = 0; list->paths != NULL && i < list->count; i++) {
        free(list->paths[i]);
    }
    free(list->paths);
    memset(list, 0, sizeof *list);
}
