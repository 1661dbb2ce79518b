#include "control/configuration.h"

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/file.h"
#include "base/members.h"
#include "shell/config_site.h"

#define USUAL_FILE "/etc/yoke/control.json"
#define COUNT(list) (sizeof(list) / sizeof *(list))

/* Writes the path of a credential; false: there is none. The unit gives a line end for a missing
 * file. */
static bool find_credential(char out[YK_PATH_MAX], const char *name)
{
    const char *folder = getenv("CREDENTIALS_DIRECTORY");
    char path[YK_PATH_MAX];
    struct stat facts;

    if (folder == NULL || snprintf(path, sizeof path, "%s/%s", folder, name) < 0 ||
        stat(path, &facts) != 0 || facts.st_size == 1) {
        return false;
    }
    memcpy(out, path, sizeof path);
    return true;
}

static bool check_surfaces(const json_t *root, struct yk_refusal *why)
{
    static const char *const surfaces[] = {"http", "mqtt"};

    for (size_t i = 0; i < COUNT(surfaces); i++) {
        if (json_object_get(root, surfaces[i]) != NULL) {
            return yk_refuse(why, YK_EXIT_CONFIG, "%s: this version has none; leave it out",
                             surfaces[i]);
        }
    }
    return true;
}

static bool read_members(struct yk_control_config *config, const json_t *root,
                         struct yk_refusal *why)
{
    static const char *const top[] = {"site",     "network", "psk_file", "psk_file_next",
                                      "database", "log",     "videohub", "line"};
    static const char *const of_site[] = {"name", "time_zone"}, *const of_log[] = {"days", "rows"};
    const json_t *site = json_object_get(root, "site"), *log = json_object_get(root, "log");
    const char *text;

    return check_surfaces(root, why) && yk_members_check(root, "", top, COUNT(top), why) &&
           (site == NULL || yk_members_check(site, "site", of_site, COUNT(of_site), why)) &&
           yk_member_string(site, "site", "name", YK_NAME_BYTES_MAX, &text, why) &&
           yk_member_string(site, "site", "time_zone", YK_NAME_MAX, &text, why) &&
           (log == NULL || yk_members_check(log, "log", of_log, COUNT(of_log), why)) &&
           yk_member_integer(log, "log", "days", 1, 3660, &config->log_days, why) &&
           yk_member_integer(log, "log", "rows", 1, 1000000, &config->log_rows, why) &&
           yk_panel_settings_read(&config->videohub, root, "videohub", why) &&
           yk_panel_settings_read(&config->line, root, "line", why) &&
           yk_config_set_path(root, "database", YK_PATH_MAX - 64, config->database, why) &&
           yk_config_set_network(&config->shared, root, why) &&
           yk_config_set_keys(&config->shared, root, why);
}

/* Without the key of a folder that is closed to this user, control would run open by mistake. */
static json_t *read_usual(struct yk_refusal *why)
{
    char file[YK_PATH_MAX] = USUAL_FILE;
    bool is_there = getenv("CREDENTIALS_DIRECTORY") != NULL
                        ? find_credential(file, "control.json")
                        : access(file, F_OK) == 0 || errno != ENOENT;

    return is_there ? yk_config_read(file, why) : json_object();
}

bool yk_control_config_load(struct yk_control_config *config, const char *path,
                            struct yk_refusal *why)
{
    static char site[YK_PATH_MAX] = YK_SITE_FILE; /* `shared` points to it */

    *config = (struct yk_control_config){.log_days = 90, .log_rows = 100000};
    config->document = path != NULL ? yk_config_read(path, why) : read_usual(why);
    find_credential(site, "site.json");
    if (config->document == NULL ||
        !yk_config_add_site(&config->shared, config->document, site, why)) {
        return false;
    }
    if (!read_members(config, config->document, why)) {
        return yk_config_refuse_in(path != NULL ? path : USUAL_FILE, why);
    }
    if (config->database[0] == 0) {
        strcpy(config->database, YK_DATABASE_USUAL);
    }
    if (find_credential(config->shared.psk_file, "site.psk") &&
        !find_credential(config->shared.psk_file_next, "next.psk")) {
        config->shared.psk_file_next[0] = 0;
    }
    return true;
}
