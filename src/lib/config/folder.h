/* folder.h - finds the node files in a folder that one agent process runs. */
#pragma once

#include <stdbool.h>

#include "base/refusal.h"

#define YK_APPLIANCE_FOLDER "/etc/yoke/appliances"
#define YK_APPLIANCE_UNIT "yoke-appliances.service"
#define YK_FOLDER_NODES_MAX 1024

struct yk_folder_list {
    char **paths; /* of the files named ID.json, in natural order */
    size_t count;
    /* All other names, such as editor backups. Hidden files are not counted. */
    size_t ignored;
    char ignored_names[256]; /* the first few, separated by commas */
};

/* An empty folder is not an error. After a success, call yk_folder_list_free. */
bool yk_folder_list(struct yk_folder_list *list, const char *folder, struct yk_refusal *why);
void yk_folder_list_free(struct yk_folder_list *list);
