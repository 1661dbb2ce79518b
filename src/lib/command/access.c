#include "command/access.h"

#include <errno.h>
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "command/print.h"
#include "config/config_site.h"
#include "config/folder.h"
#include "config/key.h"

#define CONFIGURATIONS "/etc/yoke/*.json"

void yk_access_warn(const char *line)
{
    yk_print_error("%s", line);
}

/* Returns the first configuration of this host that this user may read, for a host without a site's
 * file; NULL: there is none, or the site's file is there. */
static const char *first_configuration(glob_t *found)
{
    if (access(YK_SITE_FILE, R_OK) == 0) {
        return NULL;
    }
    glob(CONFIGURATIONS, 0, NULL, found);
    glob(YK_APPLIANCE_FOLDER "/*.json", GLOB_APPEND, NULL, found);
    for (size_t i = 0; i < found->gl_pathc; i++) {
        if (access(found->gl_pathv[i], R_OK) == 0) {
            return found->gl_pathv[i];
        }
    }
    return NULL;
}

/* What was given on the command line counts first. */
static void set_given(struct yk_access *access, const struct yk_options *options)
{
    const struct yk_network *given = &options->network;

    if (given->group[0] != 0) {
        memcpy(access->network.group, given->group, sizeof given->group);
    }
    if (given->port != 0) {
        access->network.port = given->port;
    }
    if (options->interface_given) {
        memcpy(access->network.interface, given->interface, sizeof given->interface);
        access->interface_given = true;
        access->interface_from = NULL;
    }
}

static bool read_config(struct yk_access *access, const struct yk_options *options,
                        const char *path, struct yk_refusal *why)
{
    struct yk_config *config = yk_new(sizeof *config, why);
    bool good;

    if (config == NULL) {
        return false;
    }
    good = yk_config_load_network(config, path, YK_SITE_FILE, why) &&
           (options->psk_file != NULL ||
            yk_config_load_keys(config, &access->auth, yk_access_warn, why));
    access->network = config->network;
    access->interface_from = config->interface_from;
    access->interface_given = options->config != NULL && config->interface_from == NULL &&
                              strcmp(config->network.interface, YK_INTERFACE_ANY) != 0;
    access->open = options->psk_file == NULL && config->psk_file[0] == '\0';
    memcpy(access->status_socket, config->status_socket, sizeof access->status_socket);
    memcpy(access->media_interface, config->media_interface, sizeof access->media_interface);
    memcpy(access->psk_file, config->psk_file, sizeof access->psk_file);
    free(config);
    return good;
}

/* A key of the command line is read first: afterwards, root opens files as the owner of the
 * configuration. */
static bool read_network(struct yk_access *access, const struct yk_options *options,
                         struct yk_refusal *why)
{
    const char *path = options->config;
    struct yk_folder_list folder = {0};
    struct yk_refusal ignored;
    glob_t found = {0};
    bool good;

    if (path == NULL && options->network_option == NULL && !yk_config_is_standalone()) {
        path = first_configuration(&found);
    } else if (path != NULL && yk_folder_list(&folder, path, &ignored) && folder.count > 0) {
        path = folder.paths[0]; /* the nodes of a folder share network and key */
    }
    good = (options->psk_file == NULL ||
            yk_key_load(&access->auth, options->psk_file, "", yk_access_warn, why)) &&
           read_config(access, options, path, why);
    globfree(&found);
    yk_folder_list_free(&folder);
    set_given(access, options);
    return good;
}

static bool may_root_have_key(void)
{
    return geteuid() != 0 && (access(YK_SITE_FILE, F_OK) == 0 || errno != ENOENT);
}

bool yk_access_is_denied(const struct yk_options *options)
{
    return options->config == NULL && options->psk_file == NULL && options->network.group[0] == 0 &&
           options->network.port == 0 && !yk_config_is_standalone() && geteuid() != 0 &&
           access(YK_SITE_FILE, F_OK) != 0 && errno == EACCES;
}

void yk_access_warn_open(void)
{
    yk_print_error("OPEN: no site key, so messages are not signed or verified; %sspecify a key "
                   "with --psk-file or --config",
                   may_root_have_key() ? "run as root (sudo) to use this host's key, or " : "");
}

bool yk_access_read(struct yk_access *access, const struct yk_options *options,
                    struct yk_refusal *why)
{
    memset(access, 0, sizeof *access);
    if (!read_network(access, options, why)) {
        return false;
    }
    if (access->open && !options->may_lack_key) {
        yk_access_warn_open();
    }
    return true;
}

struct yk_observer *yk_access_observe(const struct yk_access *access, uint32_t tracked,
                                      int64_t unix_ns, yk_time now, struct yk_refusal *why)
{
    struct yk_observer_options options = {
        .auth = &access->auth, .tracked = tracked, .wall = {.unix_ns = unix_ns, .at = now}};
    struct {
        struct yk_observer observer;
        _Alignas(max_align_t) uint8_t memory[];
    } * made;

    if (!yk_random(&options.hash_seed, sizeof options.hash_seed, why) ||
        (made = yk_new(sizeof *made + yk_observer_memory(tracked), why)) == NULL) {
        return NULL;
    }
    yk_observer_init(&made->observer, made->memory, &options);
    return &made->observer;
}

bool yk_access_find_interface(const struct yk_access *access, int *ifindex, struct in_addr *address,
                              struct yk_refusal *why)
{
    return yk_interface_find(access->network.interface, ifindex, address, why) ||
           yk_config_refuse_from(access->interface_from, why);
}

const char *yk_access_network(const struct yk_network *network)
{
    static char text[128];
    const uint8_t *group = network->group;
    bool any = strcmp(network->interface, YK_INTERFACE_ANY) == 0;

    snprintf(text, sizeof text, "%u.%u.%u.%u:%u on %s", group[0], group[1], group[2], group[3],
             network->port, any ? "the default interface" : network->interface);
    return text;
}

const char *yk_access_options(const struct yk_options *options)
{
    static char text[2 * YK_PATH_MAX];
    const struct yk_network *network = &options->network;

    if (options->config != NULL) {
        snprintf(text, sizeof text, " --config %s", options->config);
        return text;
    }
    snprintf(text, sizeof text, "%s%s%s%s", options->psk_file != NULL ? " --psk-file " : "",
             options->psk_file != NULL ? options->psk_file : "",
             options->interface_given ? " --interface " : "",
             options->interface_given ? network->interface : "");
    if (network->group[0] != 0) {
        yk_append(text, sizeof text, "", " --group %u.%u.%u.%u", network->group[0],
                  network->group[1], network->group[2], network->group[3]);
    }
    if (network->port != 0) {
        yk_append(text, sizeof text, "", " --port %u", network->port);
    }
    return text;
}
