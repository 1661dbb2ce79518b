#include "relay/settings.h"

#include <errno.h>
#include <mosquitto.h>
#include <openssl/ssl.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/file.h"
#include "base/members.h"
#include "base/owner.h"
#include "config/config_site.h"
#include "relay/tls.h"

#define COUNT(list) (sizeof(list) / sizeof *(list))
#define MQTT_TLS_PORT 8883
#define USER_MAX 256

static bool read_name(struct yk_id *name, const json_t *value, const char *json_path,
                      struct yk_refusal *why)
{
    return (json_is_string(value) && yk_id_parse(name, yk_slice_of(json_string_value(value)))) ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     "%s: %s is not a network name; use 1 to 64 ASCII letters, digits, \".\", "
                     "\"_\" or \"-\", such as \"hall-3\"",
                     json_path, YK_SHOWN(value));
}

static bool read_filter(struct yk_relay_settings *settings, const json_t *list,
                        struct yk_refusal *why)
{
    struct yk_relay_filter *filter = &settings->filter;
    struct yk_id name;

    if (list != NULL &&
        (json_array_size(list) == 0 || json_array_size(list) > YK_RELAY_FILTER_MAX)) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "hear: %s is not a list of 1 to %d network names; write [\"centre\"], or "
                         "remove the setting to hear all networks",
                         YK_SHOWN(list), YK_RELAY_FILTER_MAX);
    }
    for (size_t i = 0; i < json_array_size(list); i++) {
        if (!read_name(&name, json_array_get(list, i), "hear", why)) {
            return false;
        }
        if (yk_id_equal(&name, &settings->name) ||
            (i > 0 && yk_relay_filter_includes(filter, &name))) {
            return yk_refuse(why, YK_EXIT_CONFIG,
                             "hear: \"%s\" is this network or is listed twice; list each of the "
                             "other networks once",
                             name.text);
        }
        filter->names[filter->count++] = name;
    }
    return true;
}

static bool require(const json_t *broker, const char *name, size_t most, const char **out,
                    const char *remedy, struct yk_refusal *why)
{
    return yk_member_string(broker, "broker", name, most, out, why) &&
           (*out != NULL || yk_member_missing("broker", name, remedy, why));
}

static bool check_characters(const struct yk_relay_settings *settings, const json_t *broker,
                             struct yk_refusal *why)
{
#define WORD "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-"
    const char *host = settings->host, *topic = settings->topic;

    if (host[strspn(host, WORD)] != 0 && !yk_tls_is_address(host)) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "broker.host: %s is not a host name or IP address; omit any scheme or "
                         "brackets, and give the port in broker.port",
                         YK_SHOWN(json_object_get(broker, "host")));
    }
    if (topic[strspn(topic, WORD "/")] != 0 || topic[strlen(topic) - 1] == '/') {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "broker.topic: %s is not valid; use ASCII letters, digits, \".\", \"_\" "
                         "and \"-\", with \"/\" between levels, such as \"yoke/campus\"",
                         YK_SHOWN(json_object_get(broker, "topic")));
    }
    return mosquitto_validate_utf8(settings->user, (int)strlen(settings->user)) == 0 ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     "broker.user: %s has characters that MQTT does not allow; correct the name",
                     YK_SHOWN(json_object_get(broker, "user")));
}

static bool read_password(struct yk_relay_settings *settings, const char *path,
                          struct yk_refusal *why)
{
    char *text = settings->password, cause[YK_CAUSE_MAX];
    struct stat facts;
    size_t size;

    if (!yk_file_read(path, true, (uint8_t *)text, YK_RELAY_PASSWORD_MAX, &size, &facts, cause)) {
        return yk_refuse(why, yk_file_exit(errno, YK_EXIT_CONFIG),
                         "broker.password_file: %s: %s; store the password there, with owner yoke "
                         "and mode 0600",
                         path, cause);
    }
    if (!yk_file_is_safe(path, &facts, 0077, cause)) {
        return yk_refuse(why, YK_EXIT_UNSAFE, "broker.password_file: %s: %s", path, cause);
    }
    while (size > 0 && (text[size - 1] == '\n' || text[size - 1] == '\r')) {
        size--;
    }
    text[size] = 0;
    return (size > 0 && strcspn(text, "\r\n") == size) ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     "broker.password_file: %s: is empty or is not one line of text; store only "
                     "the password there",
                     path);
}

static bool read_broker(struct yk_relay_settings *settings, const json_t *broker,
                        struct yk_refusal *why)
{
    static const char *const known[] = {"host", "port",          "ca_file",
                                        "user", "password_file", "topic"};
    const char *password_file = NULL;
    json_int_t port = MQTT_TLS_PORT;
    bool good;

    if (broker == NULL) {
        return yk_member_missing("", "broker", "an object with host, password_file and topic", why);
    }
    settings->user = settings->name.text;
    if (!yk_members_check(broker, "broker", known, COUNT(known), why) ||
        !require(broker, "host", YK_HOSTNAME_MAX, &settings->host, "the broker's host name", why) ||
        !require(broker, "topic", YK_RELAY_TOPIC_MAX, &settings->topic,
                 "the site's topic, such as \"yoke/campus\"", why) ||
        !require(broker, "password_file", YK_PATH_MAX - 1, &password_file,
                 "the path of a file with the account's password", why) ||
        !yk_member_integer(broker, "broker", "port", 1, UINT16_MAX, &port, why) ||
        !yk_member_string(broker, "broker", "user", USER_MAX, &settings->user, why) ||
        !yk_member_string(broker, "broker", "ca_file", YK_PATH_MAX - 1, &settings->ca_file, why) ||
        !check_characters(settings, broker, why)) {
        return false;
    }
    settings->port = (int)port;
    yk_owner_begin();
    good = read_password(settings, password_file, why) &&
           (settings->tls = yk_tls_new(settings->host, settings->ca_file, why)) != NULL;
    yk_owner_end();
    return good;
}

/* Relative paths start at the configuration's directory. */
static void resolve_paths(const char *file, const json_t *broker)
{
    static const char *const members[] = {"ca_file", "password_file"};
    char directory[YK_PATH_MAX], joined[2 * YK_PATH_MAX];

    for (size_t i = 0; i < COUNT(members); i++) {
        json_t *value = json_object_get(broker, members[i]);

        if (json_string_length(value) > 0 && json_string_value(value)[0] != '/' &&
            yk_file_directory(file, directory, sizeof directory)) {
            snprintf(joined, sizeof joined, "%s/%s", directory, json_string_value(value));
            json_string_set_nocheck(value, joined);
        }
    }
}

static bool read_members(struct yk_relay_settings *settings, const char *file,
                         struct yk_refusal *why)
{
    static const char *const known[] = {"name",    "hear",     "broker",
                                        "network", "psk_file", "psk_file_next"};
    const json_t *root = settings->document, *name = json_object_get(root, "name");

    if (json_object_get(root, "node") != NULL) {
        return yk_refuse(
            why, YK_EXIT_CONFIG,
            "belongs to a node; give that node another ID, or use --config with another file");
    }
    resolve_paths(file, json_object_get(root, "broker"));
    return yk_members_check(root, "", known, COUNT(known), why) &&
           (name != NULL ||
            yk_member_missing("", "name", "this network's name, such as \"hall-3\"", why)) &&
           read_name(&settings->name, name, "name", why) &&
           read_filter(settings, json_object_get(root, "hear"), why) &&
           yk_config_set_network(&settings->shared, root, why) &&
           yk_config_set_keys(&settings->shared, root, why) &&
           (settings->shared.psk_file[0] != 0 ||
            yk_refuse(why, YK_EXIT_CONFIG,
                      "no site key: a relay does not run in open mode, because anyone on the "
                      "broker could switch screens; run \"yoke join\" or set psk_file")) &&
           read_broker(settings, json_object_get(root, "broker"), why);
}

static void warn_of_long_filter(const struct yk_relay_settings *settings,
                                void (*warn)(const char *line))
{
    if (!yk_network_event_fits(&settings->name, &settings->filter)) {
        warn(
            "hear: the list is too long to be sent to the control server, which therefore does not "
            "refuse sources from other networks; keep it below 800 characters");
    }
}

struct yk_relay_settings *yk_relay_settings_load(const char *path, struct yk_auth *auth,
                                                 void (*warn)(const char *line),
                                                 struct yk_refusal *why)
{
    struct yk_relay_settings *settings;

    if (access(path, F_OK) != 0 && errno == ENOENT) {
        yk_refuse(why, YK_EXIT_CONFIG,
                  "%s: does not exist; write it as docs/install/several-networks.md describes, or "
                  "specify another file with --config",
                  path);
        return NULL;
    }
    settings = yk_new(sizeof *settings, why);
    if (settings != NULL && (settings->document = yk_config_read(path, why)) != NULL &&
        yk_config_add_site(&settings->shared, settings->document, YK_SITE_FILE, why) &&
        (read_members(settings, path, why) || yk_config_refuse_in(path, why)) &&
        yk_config_load_keys(&settings->shared, auth, warn, why)) {
        warn_of_long_filter(settings, warn);
        return settings;
    }
    yk_relay_settings_free(settings);
    return NULL;
}

void yk_relay_settings_free(struct yk_relay_settings *settings)
{
    if (settings != NULL) {
        explicit_bzero(settings->password, sizeof settings->password);
        SSL_CTX_free(settings->tls);
        json_decref(settings->document);
        free(settings);
    }
}
