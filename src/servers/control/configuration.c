#include "control/configuration.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/credential.h"
#include "base/file.h"
#include "base/members.h"
#include "config/config_site.h"
#include "config/first_box_files.h"

#define HANDED_IN 3 /* the first descriptor that systemd passes */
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

void yk_control_config_name_originals(char text[YK_REFUSAL_MAX])
{
    static const char *const names[] = {"control.json", "site.json", "site.psk", "next.psk"};

    for (size_t i = 0; i < COUNT(names); i++) {
        yk_credential_name_original(text, names[i]);
    }
}

/* ---- the page */

static void adopt_listener(struct yk_web_config *web)
{
    const char *pid = getenv("LISTEN_PID");
    struct sockaddr_in address = {0};

    web->listener = -1;
    if (pid != NULL && atol(pid) == getpid() &&
        getsockname(HANDED_IN, (struct sockaddr *)&address, &(socklen_t){sizeof address}) == 0 &&
        address.sin_family == AF_INET) {
        fcntl(HANDED_IN, F_SETFD, FD_CLOEXEC);
        web->listener = HANDED_IN;
        memcpy(web->listen.ip, &address.sin_addr, sizeof web->listen.ip);
        web->listen.port = ntohs(address.sin_port);
    }
}

/* Sets the default of http.listen. */
static bool read_saved_listen(struct yk_web_config *web, struct yk_refusal *why)
{
    char text[YK_HOST_MAX + 1], cause[YK_CAUSE_MAX];
    struct stat facts;
    size_t size;

    if (!yk_file_read(YK_LISTEN_FILE, true, (uint8_t *)text, sizeof text - 1, &size, &facts,
                      cause)) {
        return errno == ENOENT ||
               yk_refuse(why, YK_EXIT_CONFIG,
                         YK_LISTEN_FILE ": %s; all users must be able to read it, and it must "
                                        "contain the web UI's ADDRESS:PORT",
                         cause);
    }
    text[size] = 0;
    text[strcspn(text, "\r\n")] = 0;
    web->listen_from = YK_ADDRESS_SAVED;
    return yk_endpoint_parse(&web->listen, text, YK_LISTEN_FILE, YK_EXIT_CONFIG, why);
}

static bool read_web(struct yk_web_config *web, const json_t *http, struct yk_refusal *why)
{
    static const char *const known[] = {"listen", "names", "certificate", "key",
                                        "proxy",  "plain", "read_only"};
    const char *listen = NULL, *certificate = NULL, *key = NULL, *proxy = NULL;
    bool is_bare;

    if ((http != NULL && !yk_members_check(http, "http", known, COUNT(known), why)) ||
        !yk_member_string(http, "http", "listen", YK_HOST_MAX, &listen, why) ||
        (listen != NULL &&
         !yk_endpoint_parse(&web->listen, listen, "http.listen", YK_EXIT_CONFIG, why)) ||
        !yk_config_set_names(&web->names, json_object_get(http, "names"), "http.names", why) ||
        !yk_member_string(http, "http", "certificate", YK_PATH_MAX - 1, &certificate, why) ||
        !yk_member_string(http, "http", "key", YK_PATH_MAX - 1, &key, why) ||
        !yk_member_string(http, "http", "proxy", YK_HOST_MAX, &proxy, why) ||
        !yk_member_boolean(http, "http", "plain", &web->is_plain, why) ||
        !yk_member_boolean(http, "http", "read_only", &web->is_read_only, why)) {
        return false;
    }
    if ((certificate == NULL) != (key == NULL)) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "http: certificate and key must be set together; add the missing one");
    }
    web->listen_from = listen != NULL ? YK_ADDRESS_CONFIGURED : web->listen_from;
    adopt_listener(web);
    is_bare = certificate == NULL && proxy == NULL && !yk_endpoint_is_loopback(&web->listen);
    web->is_plain = web->is_plain && is_bare;
    web->has_tls = certificate != NULL || (is_bare && !web->is_plain);
    web->has_proxy = proxy != NULL;
    strcpy(web->certificate, certificate != NULL ? certificate : YK_USUAL_CERTIFICATE);
    strcpy(web->key, key != NULL ? key : YK_CERTIFICATE_FOLDER "/page.key");
    return proxy == NULL || inet_pton(AF_INET, proxy, web->proxy) == 1 ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     "http.proxy: \"%s\" is not an IPv4 address; use the address that the proxy "
                     "connects from",
                     proxy);
}

/* An administrator's http.listen, http.proxy or http.plain takes precedence. */
static void follow_box(struct yk_control_config *config)
{
    struct yk_web_config *web = &config->web;

    if (web->listen_from == YK_ADDRESS_SAVED && web->listener < 0 && web->has_tls &&
        !web->has_proxy && yk_file_is_there(YK_FIRST_BOX_FILE)) {
        web->follows = &config->shared.network;
        if (web->names.count == 0 && yk_hostname_local(web->own_name)) {
            web->names.names[web->names.count++] = web->own_name;
        }
    }
}

bool yk_control_config_move_web(struct yk_control_config *config, const struct yk_endpoint *listen,
                                struct yk_refusal *why)
{
    config->web = (struct yk_web_config){.listen = *listen, .listen_from = YK_ADDRESS_SAVED};
    if (!read_web(&config->web, json_object_get(config->document, "http"), why)) {
        return false;
    }
    follow_box(config);
    return true;
}

bool yk_web_config_check(const struct yk_web_config *web, struct yk_refusal *why)
{
    char listen[YK_ENDPOINT_TEXT_MAX];

    return !web->has_tls || strcmp(web->certificate, YK_USUAL_CERTIFICATE) != 0 ||
           yk_file_is_there(YK_CERTIFICATE_FOLDER) ||
           yk_refuse(
               why, YK_EXIT_CONFIG,
               "http.listen: %s is not a loopback address and requires TLS; run \"yoke control "
               "--make-certificate\", or set http.certificate, http.proxy or \"plain\": true",
               yk_endpoint_text(listen, &web->listen));
}

/* ---- the whole */

static bool read_members(struct yk_control_config *config, const json_t *root,
                         struct yk_refusal *why)
{
    static const char *const top[] = {"site",     "network", "psk_file", "psk_file_next",
                                      "database", "log",     "http",     "videohub",
                                      "line",     "alerts",  "previews"};
    static const char *const of_site[] = {"name", "time_zone"}, *const of_log[] = {"days", "rows"};
    const json_t *site = json_object_get(root, "site"), *log = json_object_get(root, "log");
    const char *text;

    if (json_object_get(root, "mqtt") != NULL) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "mqtt: not supported in this version; remove the setting");
    }
    config->has_log_rows = json_object_get(log, "rows") != NULL;
    return yk_members_check(root, "", top, COUNT(top), why) &&
           (site == NULL || yk_members_check(site, "site", of_site, COUNT(of_site), why)) &&
           yk_member_string(site, "site", "name", YK_NAME_BYTES_MAX, &text, why) &&
           yk_member_string(site, "site", "time_zone", YK_NAME_MAX, &text, why) &&
           (log == NULL || yk_members_check(log, "log", of_log, COUNT(of_log), why)) &&
           yk_member_integer(log, "log", "days", 1, 3660, &config->log_days, why) &&
           yk_member_integer(log, "log", "rows", 1, 1000000, &config->log_rows, why) &&
           yk_panel_settings_read(&config->videohub, root, "videohub", why) &&
           yk_panel_settings_read(&config->line, root, "line", why) &&
           yk_alert_config_read(&config->alerts, json_object_get(root, "alerts"), why) &&
           yk_preview_config_read(&config->previews, json_object_get(root, "previews"), why) &&
           yk_config_set_path(root, "database", YK_PATH_MAX - 64, config->database, why) &&
           read_web(&config->web, json_object_get(root, "http"), why) &&
           yk_config_set_network(&config->shared, root, why) &&
           yk_config_set_keys(&config->shared, root, why);
}

/* Without the key of a folder that is closed to this user, control would run open by mistake. */
static json_t *read_usual(struct yk_refusal *why)
{
    char file[YK_PATH_MAX] = YK_CONTROL_FILE;
    bool is_there = getenv("CREDENTIALS_DIRECTORY") != NULL
                        ? find_credential(file, "control.json")
                        : access(file, F_OK) == 0 || errno != ENOENT;

    return is_there ? yk_config_read(file, why) : json_object();
}

bool yk_control_config_load(struct yk_control_config *config, const char *path,
                            struct yk_refusal *why)
{
    static char site[YK_PATH_MAX] = YK_SITE_FILE; /* `shared` points to it */

    *config = (struct yk_control_config){
        .web.listen = {{127, 0, 0, 1}, 9755}, .log_days = 90, .log_rows = 100000};
    config->document = path != NULL ? yk_config_read(path, why) : read_usual(why);
    find_credential(site, "site.json");
    if (config->document == NULL ||
        !yk_config_add_site(&config->shared, config->document, site, why)) {
        return false;
    }
    if ((path == NULL || strcmp(path, YK_CONTROL_FILE) == 0) &&
        json_object_get(json_object_get(config->document, "http"), "listen") == NULL &&
        !read_saved_listen(&config->web, why)) {
        return false;
    }
    if (!read_members(config, config->document, why)) {
        return yk_config_refuse_in(path != NULL ? path : YK_CONTROL_FILE, why);
    }
    follow_box(config);
    if (config->database[0] == 0) {
        strcpy(config->database, YK_DATABASE_USUAL);
    }
    if (find_credential(config->shared.psk_file, "site.psk") &&
        !find_credential(config->shared.psk_file_next, "next.psk")) {
        config->shared.psk_file_next[0] = 0;
    }
    return true;
}
