#include "config/site_file.h"

#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/atomic.h"
#include "base/file.h"
#include "base/owner.h"
#include "base/path_owner.h"
#include "config/config_defaults.h"
#include "config/config_site.h"
#include "config/folder.h"
#include "config/guard.h"
#include "config/key.h"
#include "config/key_mark.h"

#define FILE_NAME "site.json"
#define MANUAL "docs/install/site-key.md"

struct writing {
    struct yk_site_file *site;
    char file[YK_PATH_MAX], key_file[YK_PATH_MAX];
    struct yk_auth auth;
};

bool yk_site_file_reserves(const char *name)
{
    return strcmp(name, "site") == 0 || strcmp(name, "snoop") == 0 || strcmp(name, "control") == 0;
}

bool yk_site_file_is_relay(const char *path)
{
    struct yk_refusal ignored;
    json_t *root =
        strcmp(yk_file_base(path), "relay.json") == 0 ? yk_config_read(path, &ignored) : NULL;
    bool is_relay = root != NULL && json_object_get(root, "node") == NULL;

    json_decref(root);
    return is_relay;
}

bool yk_site_file_check(const char *folder, struct yk_refusal *why)
{
    return faccessat(AT_FDCWD, folder, W_OK | X_OK, AT_EACCESS) == 0 ||
           yk_refuse(why, YK_EXIT_CANNOT_MAKE, "%s: %s; %s", folder,
                     errno == ENOENT ? "does not exist" : strerror(errno),
                     errno == ENOENT ? "install the package, or create this directory"
                                     : "run this as root (sudo)");
}

static void ignore(const char *warning)
{
    (void)warning;
}

static bool is_same_key(const struct yk_key *a, const struct yk_key *b)
{
    return a->set && b->set && yk_hash_equal(&a->inner, &b->inner, sizeof a->inner);
}

static const char *name_of(const struct yk_key *key)
{
    return key->set ? key->fingerprint : "none";
}

/* ---- what is there already */

static bool refuse_other_site(const struct writing *writing, const struct yk_key *key,
                              struct yk_refusal *why)
{
    if (writing->site->is_new) {
        return yk_refuse(why, YK_EXIT_CANNOT_MAKE,
                         "%s: already exists, so this host has a site (key %s), which applies to "
                         "the node files in %s; to leave that site, see " MANUAL,
                         writing->file, name_of(key), writing->site->folder);
    }
    return yk_refuse(why, YK_EXIT_CANNOT_MAKE,
                     "%s: already exists and belongs to another site (current key %s, new key %s); "
                     "to leave that site, move " FILE_NAME " and " YK_SITE_KEY_NAME
                     " out of %s, join, and restart the services (see " MANUAL ")",
                     writing->file, name_of(key), name_of(&writing->auth.key),
                     writing->site->folder);
}

/* Compares the site that this host is in. */
static bool compare_file(struct writing *writing, struct yk_refusal *why)
{
    struct yk_config *config = yk_new(sizeof *config, why);
    struct yk_network *network = &writing->site->network;
    struct yk_auth auth = {.key.set = false};
    bool good;

    if (config == NULL) {
        return false;
    }
    good = yk_config_load_network(config, NULL, writing->file, why) &&
           yk_config_load_keys(config, &auth, ignore, why);
    if (good && (!is_same_key(&auth.key, &writing->auth.key) ||
                 memcmp(config->network.group, network->group, sizeof network->group) != 0 ||
                 config->network.port != network->port)) {
        good = refuse_other_site(writing, &auth.key, why);
    }
    *network = config->network;
    writing->site->was_there = good;
    yk_auth_fini(&auth);
    free(config);
    return good;
}

/* A key may be there without the file: it was copied, or a crash came between the two. */
static bool compare_key(const struct writing *writing, struct yk_refusal *why)
{
    struct yk_auth auth = {.key.set = false};
    bool good = yk_key_load(&auth, writing->key_file, "", ignore, why);

    if (good && !is_same_key(&auth.key, &writing->auth.key)) {
        good = yk_refuse(why, YK_EXIT_CANNOT_MAKE,
                         "key %s: already exists with a different key (current %s, new %s); move "
                         "it away first, unless it is this site's key",
                         writing->key_file, name_of(&auth.key), name_of(&writing->auth.key));
    }
    yk_auth_fini(&auth);
    return good;
}

/* ---- nodes that run without the file */

static int index_of(const struct yk_network *network)
{
    struct in_addr address, group;
    struct yk_refusal why;
    int ifindex = 0;

    memcpy(&group, network->group, sizeof group);
    if (!yk_interface_find(network->interface, &ifindex, &address, &why)) {
        return 0;
    }
    return ifindex != 0 || yk_interface_towards(group, &ifindex, &address) ? ifindex : 0;
}

/* Returns the member of "network" that the node leaves out and the site would change; NULL:
 * none. */
static const char *find_change(const json_t *root, const struct yk_network *site)
{
    const json_t *network = json_object_get(root, "network");
    const struct yk_network usual = YK_NETWORK_DEFAULT;
    int present; /* 0: it is in no network now */

    if (json_object_get(network, "group") == NULL && memcmp(site->group, usual.group, 4) != 0) {
        return "group";
    }
    if (json_object_get(network, "port") == NULL && site->port != usual.port) {
        return "port";
    }
    present = json_object_get(network, "interface") == NULL ? index_of(&usual) : 0;
    return present != 0 && present != index_of(site) ? "interface" : NULL;
}

/* Such a file waits for the site: without a key, its node cannot be commissioned. */
static bool is_new_node(json_t *root, const char *path)
{
    const char *state;
    struct stat facts;
    bool has_no_state;

    yk_config_add_own(root, path);
    state = json_string_value(json_object_get(root, "state_file"));
    yk_owner_begin();
    has_no_state = state != NULL && lstat(state, &facts) != 0 && errno == ENOENT;
    yk_owner_end();
    return has_no_state && json_object_get(root, "psk_file") == NULL;
}

/* Such a file waits too: its node does not start again without a key. */
static bool has_lost_key(const json_t *root)
{
    const char *state = json_string_value(json_object_get(root, "state_file"));

    return json_object_get(root, "psk_file") == nullptr && state != nullptr &&
           yk_key_mark_is_set(state);
}

static bool check_node(const struct writing *writing, const char *path, struct yk_refusal *why)
{
    json_t *root = yk_config_read(path, why);
    const char *change;
    bool good = true;

    if (root == NULL) {
        return false;
    }
    change = find_change(root, &writing->site->network);
    if (json_object_get(root, "node") == NULL || is_new_node(root, path)) {
        change = NULL; /* no node runs with this file */
    } else if (has_lost_key(root)) {
        good = !writing->site->is_implied || yk_key_mark_refuse(path, why);
    } else if (json_object_get(root, "psk_file") == NULL) {
        good = yk_refuse(
            why, YK_EXIT_CONFIG,
            "%s: has no psk_file, so this open node would start using the site key; "
            "add \"psk_file\": \"%s\", or null only if anyone on the network may switch it",
            path, writing->key_file);
    } else if (change != NULL) {
        good = yk_refuse(why, YK_EXIT_CONFIG,
                         "%s: has no network.%s, so this node would move to the site's network; "
                         "add its current value to the file",
                         path, change);
    }
    json_decref(root);
    return good;
}

static bool check_nodes(const struct writing *writing, struct yk_refusal *why)
{
    char pattern[YK_PATH_MAX];
    glob_t found = {0};
    bool good = true;

    snprintf(pattern, sizeof pattern, "%s/*.json", writing->site->folder);
    yk_owner_begin();
    glob(pattern, 0, NULL, &found);
    snprintf(pattern, sizeof pattern, "%s/%s/*.json", writing->site->folder,
             yk_file_base(YK_APPLIANCE_FOLDER));
    glob(pattern, GLOB_APPEND, NULL, &found);
    yk_owner_end();
    for (size_t i = 0; i < found.gl_pathc && good; i++) {
        good = check_node(writing, found.gl_pathv[i], why);
    }
    globfree(&found);
    return good;
}

/* ---- writing */

static bool write_new(const char *path, const void *data, size_t size, enum yk_atomic_mode mode,
                      struct yk_refusal *why)
{
    const char *step;
    int error = yk_atomic_write(path, data, size, mode, &step);

    return error == 0 || yk_refuse(why, YK_EXIT_CANNOT_MAKE,
                                   "%s: cannot be created: %s: %s; its directory must exist, be "
                                   "writable and have free space",
                                   path, step, strerror(error));
}

static bool write_key(const struct writing *writing, struct yk_slice key, struct yk_refusal *why)
{
    char text[YK_KEY_MAX];
    bool good;

    if (key.size >= sizeof text) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "key: longer than %d bytes; copy the key file instead", YK_KEY_MAX - 1);
    }
    memcpy(text, key.data, key.size);
    text[key.size] = '\n'; /* does not belong to the key */
    good = write_new(writing->key_file, text, key.size + 1, YK_ATOMIC_CREATE, why);
    explicit_bzero(text, sizeof text);
    return good;
}

/* Returns the text of the file, which the caller frees; what is usual is left out. */
static char *describe(const struct writing *writing)
{
    const struct yk_network *network = &writing->site->network, usual = YK_NETWORK_DEFAULT;
    const uint8_t *group = network->group;
    json_t *members = json_object(), *root;
    char text[16], *made;

    if (memcmp(group, usual.group, sizeof usual.group) != 0) {
        snprintf(text, sizeof text, "%u.%u.%u.%u", group[0], group[1], group[2], group[3]);
        json_object_set_new(members, "group", json_string(text));
    }
    if (network->port != usual.port) {
        json_object_set_new(members, "port", json_integer(network->port));
    }
    if (strcmp(network->interface, usual.interface) != 0) {
        json_object_set_new(members, "interface", json_string(network->interface));
    }
    root = json_pack("{s:s}", "psk_file", writing->key_file);
    if (json_object_size(members) > 0) {
        json_object_set(root, "network", members);
    }
    json_decref(members);
    made = json_dumps(root, JSON_INDENT(2));
    json_decref(root);
    return made;
}

static bool write_file(const struct writing *writing, struct yk_refusal *why)
{
    char *text = describe(writing);
    bool good;

    if (text == NULL) {
        return yk_refuse(why, YK_EXIT_INTERNAL, "out of memory");
    }
    good = write_new(writing->file, text, strlen(text), YK_ATOMIC_CREATE_PUBLIC, why);
    free(text);
    return good;
}

static bool write_both(struct writing *writing, struct yk_slice key, struct yk_refusal *why)
{
    bool has_key = yk_file_is_there(writing->key_file);

    if (yk_file_is_there(writing->file)) {
        return compare_file(writing, why);
    }
    if ((has_key && !compare_key(writing, why)) || !check_nodes(writing, why) ||
        (!has_key && !write_key(writing, key, why))) {
        return false;
    }
    if (!write_file(writing, why)) {
        if (!has_key) {
            unlink(writing->key_file);
        }
        return false;
    }
    return true;
}

bool yk_site_file_write(struct yk_site_file *site, struct yk_slice key, struct yk_refusal *why)
{
    struct writing writing = {.site = site};
    uid_t owner;
    bool good;

    yk_guard_process();
    if (yk_path_owner(site->folder, &owner)) {
        (void)yk_owner_set(owner); /* what is there is read with the owner's rights */
    }
    snprintf(writing.file, sizeof writing.file, "%s/" FILE_NAME, site->folder);
    snprintf(writing.key_file, sizeof writing.key_file, "%s/" YK_SITE_KEY_NAME, site->folder);
    yk_auth_init(&writing.auth, key, (struct yk_slice){NULL, 0});
    memcpy(site->fingerprint, writing.auth.key.fingerprint, sizeof site->fingerprint);
    site->was_there = false;
    good = yk_site_file_check(site->folder, why) && write_both(&writing, key, why);
    yk_auth_fini(&writing.auth);
    return good;
}

bool yk_site_file_begin(struct yk_site_file *site, struct yk_refusal *why)
{
    char key[YK_KEY_DRAWN];
    bool good;

    site->is_new = true;
    good = yk_key_draw(key, why) &&
           yk_site_file_write(site, (struct yk_slice){(const uint8_t *)key, sizeof key}, why);
    explicit_bzero(key, sizeof key);
    return good;
}
