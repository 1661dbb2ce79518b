/* Reads the part of a configuration that agents and tools share. */
#include "config/config_site.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/document.h"
#include "base/file.h"
#include "base/members.h"
#include "base/owner.h"
#include "base/path_owner.h"
#include "config/config_slip.h"
#include "config/key.h"

/* Whoever may write a configuration decides which commands and keys are used. */
#define UNSAFE_BITS 022
#define COUNT(list) (sizeof(list) / sizeof *(list))

static const char *const network_members[] = {"group", "port", "interface"};
static const char *const site_members[] = {"network", "psk_file", "psk_file_next"};

bool yk_config_refuse_in(const char *path, struct yk_refusal *why)
{
    char text[YK_REFUSAL_MAX];

    memcpy(text, why->text, sizeof text);
    return yk_refuse(why, why->exit, "%s: %s", path, text);
}

bool yk_config_refuse_from(const char *from, struct yk_refusal *why)
{
    return from != NULL && yk_config_refuse_in(from, why);
}

/* jansson quotes the text at a syntax error, which may be part of a URL's password. */
static const char *describe_syntax_error(json_error_t *error, struct yk_slice text)
{
    char *quotation = strstr(error->text, " near '");

    if (quotation != NULL && json_error_code(error) != json_error_duplicate_key &&
        (memmem(text.data, text.size, "://", 3) != NULL ||
         memchr(text.data, '@', text.size) != NULL)) {
        *quotation = 0;
    }
    return error->text;
}

static json_t *parse(const char *path, struct yk_slice text, struct yk_refusal *why)
{
    /* The byte order mark, which Notepad writes at the start of a file. */
    static const char mark[] = "\xef\xbb\xbf";
    size_t skipped = text.size >= 3 && memcmp(text.data, mark, 3) == 0 ? 3 : 0;
    json_error_t error;
    json_t *root;
    bool overflow;

    text = (struct yk_slice){text.data + skipped, text.size - skipped};
    root = yk_document_parse((const char *)text.data, text.size, &error);
    overflow = root == NULL && json_error_code(&error) == json_error_numeric_overflow;

    if (overflow && yk_config_refuse_overflow(text, why)) {
        yk_config_refuse_in(path, why);
    } else if (root == NULL && (overflow || !yk_config_refuse_slip(path, text, why))) {
        yk_refuse(why, YK_EXIT_CONFIG, "%s: line %d, column %d: %s; %s", path, error.line,
                  error.column, describe_syntax_error(&error, text),
                  overflow ? "use a number that fits in 64 bits" : "correct the JSON");
    }
    return root;
}

static bool adopt_owner(const char *path, uid_t owner, struct yk_refusal *why)
{
    switch (yk_owner_set(owner)) {
    case YK_OWNER_GOOD:
        break;
    case YK_OWNER_DENIED:
        return yk_refuse(why, YK_EXIT_UNSAFE,
                         "%s: its directory or a parent is owned by user %u, and root cannot "
                         "switch to that user (%s); grant the service CAP_SETUID and CAP_SETGID "
                         "(drop-in usbip.conf)",
                         path, (unsigned)owner, strerror(errno));
    case YK_OWNER_CHANGED:
        return yk_refuse(why, YK_EXIT_UNSAFE,
                         "%s: the owner of its directory or a parent has changed since startup; "
                         "restart the agent",
                         path);
    }
    return true;
}

static bool refuse_unread(const char *path, const char *cause, struct yk_refusal *why)
{
    return yk_refuse(why, yk_file_exit(errno, YK_EXIT_CONFIG), "%s: %s; %s", path, cause,
                     yk_file_remedy(errno, "specify a configuration file with --config"));
}

static bool read_text(const char *path, uint8_t *text, size_t *size, struct stat *facts,
                      struct yk_refusal *why)
{
    char cause[YK_CAUSE_MAX];

    if (!yk_file_read(path, true, text, YK_CONFIG_FILE_MAX, size, facts, cause)) {
        return refuse_unread(path, cause, why);
    }
    return yk_file_is_safe(path, facts, UNSAFE_BITS, cause) ||
           yk_refuse(why, YK_EXIT_UNSAFE, "%s: %s", path, cause);
}

/* Root may keep this file's secrets from the directory's owner. It must not be a link of either
 * kind, which that user could have made. */
static bool read_private_control_file(const char *path, uint8_t *text, size_t *size,
                                      struct stat *facts)
{
    char cause[YK_CAUSE_MAX];

    return strcmp(path, YK_CONTROL_FILE) == 0 &&
           yk_file_read_guarded(path, text, YK_CONFIG_FILE_MAX, size, facts, cause) &&
           facts->st_uid == 0 && facts->st_nlink == 1 && (facts->st_mode & UNSAFE_BITS) == 0;
}

/* Whoever owns the directory, or one above it, can put another file there, or a link to one that
 * only root may read. So root reads it as that user. */
static bool read_as_owner(const char *path, uint8_t *text, size_t *size, struct yk_refusal *why)
{
    char directory[YK_PATH_MAX];
    struct stat facts;
    uid_t owner;
    bool good;

    if (!yk_file_directory(path, directory, sizeof directory)) {
        errno = ENAMETOOLONG;
        return refuse_unread(path, strerror(errno), why);
    }
    if (!yk_path_owner(directory, &owner)) {
        return refuse_unread(path, errno == ENOENT ? "does not exist" : strerror(errno), why);
    }
    if (!adopt_owner(path, owner, why)) {
        return false;
    }
    yk_owner_begin();
    good = read_text(path, text, size, &facts, why);
    yk_owner_end();
    good = good || read_private_control_file(path, text, size, &facts);
    /* The path may lead to another directory by now: that user's file must not become root's. */
    return good && (facts.st_uid == 0 || adopt_owner(path, facts.st_uid, why));
}

json_t *yk_config_read(const char *path, struct yk_refusal *why)
{
    return yk_config_read_node(path, NULL, why);
}

json_t *yk_config_read_node(const char *path, struct yk_legacy_paths *legacy,
                            struct yk_refusal *why)
{
    uint8_t *text = malloc(YK_CONFIG_FILE_MAX);
    size_t size;
    json_t *root = NULL;

    if (text == NULL) {
        yk_refuse(why, YK_EXIT_NOT_YET, "%s: out of memory", path);
    } else if (read_as_owner(path, text, &size, why)) {
        root = parse(path, (struct yk_slice){text, size}, why);
        yk_config_resolve_paths(path, root, legacy);
    }
    free(text);
    return root;
}

bool yk_config_set_network(struct yk_config *config, const json_t *root, struct yk_refusal *why)
{
    json_t *network = NULL;
    const char *group = NULL, *interface = NULL;
    json_int_t port = YK_NETWORK_DEFAULT.port;

    config->network = YK_NETWORK_DEFAULT;
    if (!yk_member_object(root, "", "network", &network, why)) {
        return false;
    }
    if (network != NULL &&
        (!yk_members_check(network, "network", network_members, COUNT(network_members), why) ||
         !yk_member_string(network, "network", "group", YK_PATH_MAX, &group, why) ||
         !yk_member_integer(network, "network", "port", 1, 65535, &port, why) ||
         !yk_member_string(network, "network", "interface", YK_PATH_MAX, &interface, why))) {
        return false;
    }
    config->network.port = (uint16_t)port;
    if ((group != NULL && !yk_network_set_group(&config->network, group, "network.group", why)) ||
        (interface != NULL &&
         !yk_network_set_interface(&config->network, interface, "network.interface", why))) {
        return false;
    }
    memcpy(config->site.control_group, config->network.group, sizeof config->network.group);
    config->site.control_interface = config->network.interface;
    return true;
}

bool yk_config_set_path(const json_t *root, const char *name, size_t most, char out[YK_PATH_MAX],
                        struct yk_refusal *why)
{
    const char *path = "";

    if (!yk_member_string(root, "", name, most, &path, why)) {
        return false;
    }
    if (path[0] == ' ' || (path[0] != 0 && path[strlen(path) - 1] == ' ')) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "%s: \"%.200s\" has a leading or trailing space; remove it", name, path);
    }
    snprintf(out, YK_PATH_MAX, "%s", path);
    return true;
}

bool yk_config_set_keys(struct yk_config *config, const json_t *root, struct yk_refusal *why)
{
    const json_t *member = json_object_get(root, "psk_file");

    config->key_choice = member == NULL         ? YK_KEY_CHOICE_NONE
                         : json_is_null(member) ? YK_KEY_CHOICE_OPEN
                                                : YK_KEY_CHOICE_FILE;
    config->psk_file[0] = 0;
    if (config->key_choice == YK_KEY_CHOICE_FILE && json_string_length(member) == 0) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "psk_file: %s is %s; give the path of the site key; " YK_OPEN_REMEDY,
                         YK_SHOWN(member), json_is_string(member) ? "empty" : "not a string");
    }
    if ((config->key_choice == YK_KEY_CHOICE_FILE &&
         !yk_config_set_path(root, "psk_file", YK_PATH_MAX - 1, config->psk_file, why)) ||
        !yk_config_set_path(root, "psk_file_next", YK_PATH_MAX - 1, config->psk_file_next, why)) {
        return false;
    }
    if (config->psk_file_next[0] != 0 && config->psk_file[0] == 0) {
        return yk_refuse(
            why, YK_EXIT_CONFIG,
            "psk_file_next: \"%.200s\" requires psk_file; add psk_file, or remove psk_file_next",
            config->psk_file_next);
    }
    return true;
}

bool yk_config_check_key_choice(const struct yk_config *config, const char *path,
                                struct yk_refusal *why)
{
    return config->key_choice != YK_KEY_CHOICE_NONE ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     "%s: psk_file: missing, and a new node needs a site key; set it to the key's "
                     "path, or on a host without " YK_SITE_FILE
                     ", run \"yoke join\" if other hosts "
                     "have a key, or else \"yoke keygen\"; " YK_OPEN_REMEDY,
                     path);
}

/* ---- the site's file */

bool yk_config_is_standalone(void)
{
    const char *value = getenv("YOKE_STANDALONE");

    return value != NULL && strcmp(value, "1") == 0;
}

/* Root acts for one owner only: for the one of the configuration, when it has read one. Another
 * user trusts only himself and root. */
static bool counts(const char *site)
{
    char directory[YK_PATH_MAX];
    struct stat facts;
    uid_t owner;

    if (lstat(site, &facts) != 0) {
        return errno != ENOENT && errno != ENOTDIR && errno != EACCES;
    }
    if (geteuid() != 0) {
        return facts.st_uid == 0 || facts.st_uid == geteuid();
    }
    return !yk_file_directory(site, directory, sizeof directory) ||
           !yk_path_owner(directory, &owner) || yk_owner_set(owner) != YK_OWNER_CHANGED;
}

/* Keys come from one file: a second key belongs to the first. */
static void merge(struct yk_config *config, json_t *root, json_t *site, const char *path)
{
    json_t *ours = json_object_get(root, "network"), *theirs = json_object_get(site, "network");

    if (json_object_get(ours, "interface") == NULL &&
        json_object_get(theirs, "interface") != NULL) {
        config->interface_from = path;
    }
    if (ours == NULL) {
        json_object_set(root, "network", theirs);
    } else {
        json_object_update_missing(ours, theirs);
    }
    if (json_object_get(root, "psk_file") == NULL && json_object_get(site, "psk_file") != NULL) {
        config->key_from = path;
        json_object_update_missing(root, site);
    }
}

bool yk_config_add_site(struct yk_config *config, json_t *root, const char *site,
                        struct yk_refusal *why)
{
    json_t *document;
    bool good;

    if (site == NULL || !json_is_object(root)) {
        return true;
    }
    if (yk_config_is_standalone()) { /* the defaults would mean unsigned frames in the site's group */
        return (json_object_get(root, "network") != NULL &&
                json_object_get(root, "psk_file") != NULL) ||
               yk_refuse(
                   why, YK_EXIT_CONFIG,
                   "YOKE_STANDALONE=1 ignores this host's site; use --config "
                   "with a file that has \"network\" and \"psk_file\", or unset the variable");
    }
    if (!counts(site)) {
        config->has_foreign_site = yk_file_is_there(site);
        return true;
    }
    document = yk_config_read(site, why);
    if (document == NULL) {
        return false;
    }
    if (json_object_get(document, "node") != NULL) { /* of a node that is called "site" */
        json_decref(document);
        return true;
    }
    good = yk_members_check(document, "", site_members, COUNT(site_members), why) &&
           yk_config_set_network(config, document, why) &&
           yk_config_set_keys(config, document, why);
    if (good) {
        merge(config, root, document, site);
    }
    json_decref(document);
    return good || yk_config_refuse_in(site, why);
}

/* ---- for tools */

/* Tools use this path to find the agent. If the member is wrong, they work without the agent. */
static void find_status_socket(struct yk_config *config, const json_t *root)
{
    const char *path = json_string_value(json_object_get(root, "status_socket"));

    if (path != NULL && strlen(path) < sizeof config->status_socket) {
        strcpy(config->status_socket, path);
        config->status_socket_given = path[0] != 0;
    }
}

static void find_media_interface(struct yk_config *config, const json_t *root)
{
    const char *name =
        json_string_value(json_object_get(json_object_get(root, "driver"), "interface"));
    struct yk_network network = {0};

    if (name != NULL && yk_network_set_interface(&network, name, "", &(struct yk_refusal){0})) {
        memcpy(config->media_interface, network.interface, sizeof config->media_interface);
    }
}

static bool read_shared(struct yk_config *config, const json_t *root, struct yk_refusal *why)
{
    return json_is_object(root)
               ? yk_config_set_network(config, root, why) && yk_config_set_keys(config, root, why)
               : yk_refuse(why, YK_EXIT_CONFIG,
                           "not a JSON object; specify an agent configuration file");
}

bool yk_config_load_network(struct yk_config *config, const char *path, const char *site,
                            struct yk_refusal *why)
{
    json_t *root;
    bool ok;

    memset(config, 0, sizeof *config);
    root = path != NULL ? yk_config_read_node(path, &config->legacy, why) : json_object();
    if (root == NULL) {
        return path != NULL ? false : yk_refuse(why, YK_EXIT_INTERNAL, "out of memory");
    }
    ok = yk_config_add_site(config, root, site, why) &&
         (read_shared(config, root, why) || yk_config_refuse_from(path, why));
    find_status_socket(config, root);
    find_media_interface(config, root);
    json_decref(root);
    return ok;
}

bool yk_config_load_keys(const struct yk_config *config, struct yk_auth *auth,
                         void (*warn)(const char *line), struct yk_refusal *why)
{
    yk_legacy_warn_keys(&config->legacy, warn);
    return yk_key_load(auth, config->psk_file, config->psk_file_next, warn, why) ||
           yk_config_refuse_from(config->key_from, why);
}

bool yk_config_set_names(struct yk_hostnames *out, const json_t *names, const char *member,
                         struct yk_refusal *why)
{
    char json_path[YK_JSON_PATH_MAX];
    bool good = names == NULL || json_is_array(names);

    for (size_t i = 0; i < json_array_size(names) && good; i++) {
        const char *name = json_string_value(json_array_get(names, i));

        snprintf(json_path, sizeof json_path, "%s[%zu]", member, i);
        good = name != NULL;
        if (good && !yk_hostnames_add(out, name, json_path, YK_EXIT_CONFIG, why)) {
            return false;
        }
    }
    if (!good) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "%s: %s is not an array of names; example: [\"yoke.example.com\"]", member,
                         YK_SHOWN(names));
    }
    return true;
}
