#include "drivers/igmp/settings.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cache_folder.h"
#include "base/interface_name.h"
#include "base/members.h"
#include "base/module.h"
#include "base/owner.h"
#include "media/encoder_config.h"
#include "media/screen_settings.h"

#define JSON_PATH "driver"

/* Accepts printable ASCII only, although the kernel allows more. */
static bool is_interface_name(const char *name)
{
    for (; name[0] != 0; name++) {
        if (name[0] <= ' ' || name[0] > '~' || name[0] == '/') {
            return false;
        }
    }
    return true;
}

static bool parse_interface(struct yk_igmp_settings *settings, const json_t *config,
                            struct yk_refusal *why)
{
    char published[YK_SHOWN_MAX], primary[IF_NAMESIZE];
    const char *name = "";

    if (!yk_member_string(config, JSON_PATH, "interface", YK_JSON_PATH_MAX, &name, why)) {
        return false;
    }
    if (strlen(name) >= IF_NAMESIZE && yk_interface_primary_name(name, primary)) {
        name = primary;
    }
    if (strlen(name) >= IF_NAMESIZE || !is_interface_name(name)) {
        yk_shown(published, json_object_get(config, "interface"));
        return yk_refuse(why, YK_EXIT_CONFIG,
                         JSON_PATH
                         ".interface: %s is not an interface; use a name from \"ip link\" or an "
                         "IPv4 address of this host",
                         published);
    }
    if (strcmp(name, "0.0.0.0") != 0) {
        snprintf(settings->interface, sizeof settings->interface, "%s", name);
    }
    return true;
}

static bool parse_player(struct yk_igmp_settings *settings, const json_t *config,
                         struct yk_refusal *why)
{
    char published[YK_SHOWN_MAX];
    const json_t *player = json_object_get(config, "player");
    const char *name = json_string_value(player);

    if (player == NULL) {
        return true;
    }
    settings->is_browser = name != NULL && strcmp(name, "browser") == 0;
    if (!settings->is_browser && (name == NULL || strcmp(name, "screen") != 0)) {
        yk_shown(published, player);
        return yk_refuse(
            why, YK_EXIT_CONFIG,
            JSON_PATH ".player: %s is unknown; use \"screen\" or \"browser\", or specify another "
                      "player in driver.command",
            published);
    }
    if (json_object_get(config, "command") != NULL) {
        return yk_refuse(
            why, YK_EXIT_CONFIG,
            "driver.player: cannot be combined with driver.command; remove one of them");
    }
    settings->has_screen = true;
    return true;
}

/* An invalid hash is not quoted, because it may be the link itself. */
static bool parse_browser(struct yk_igmp_settings *settings, const json_t *config,
                          struct yk_refusal *why)
{
    const json_t *hash = json_object_get(config, "link_sha256");

    if (!settings->is_browser) {
        return hash == NULL || yk_refuse(why, YK_EXIT_CONFIG,
                                         "driver.link_sha256: only applies to a browser screen; "
                                         "use \"player\": \"browser\" or remove it");
    }
    if (json_object_get(config, "logo") != NULL) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "driver.logo: a browser screen cannot show a logo; remove it, and use an "
                         "image source as the fallback");
    }
    if (json_object_get(config, "audio_output") != NULL) {
        return yk_refuse(
            why, YK_EXIT_CONFIG,
            "driver.audio_output: a browser uses its device's sound output; remove it");
    }
    settings->blank_after = yk_screen_settings_read(config).blank_after;
    return (json_is_string(hash) &&
            yk_fingerprint_parse(settings->link.hex, json_string_value(hash))) ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     "driver.link_sha256: %s; create a link with yoke change ID --renew-link",
                     hash == NULL ? "missing" : "not a hash of 64 hex digits");
}

/* ---- the encoder */

static json_t *number_or_auto(bool is_given, double number)
{
    return is_given ? json_sprintf("%g", number) : json_string(YK_ENCODER_AUTO);
}

static bool uses_cache(const struct yk_encoder_settings *encoder)
{
    return encoder->kind != NULL && encoder->kind->type == YK_SOURCE_FILE && encoder->cache_mb > 0;
}

static void append_options(json_t *command, const struct yk_encoder_settings *encoder)
{
    char option[YK_ENCODER_OPTION_MAX];

    if (encoder->is_auto) {
        json_array_append_new(command, json_string(YK_ENCODER_SIZE_AUTO));
    }
    if (encoder->kind->type == YK_SOURCE_SHARE) {
        json_array_append_new(command, json_string(YK_ENCODER_NODE "{id}"));
    }
    for (const struct yk_encoder_member *at = yk_encoder_members; at->name != NULL; at++) {
        if (yk_encoder_member_write(option, encoder, at, YK_AS_ARGUMENT)) {
            json_array_append_new(command, json_string(option));
        }
    }
}

/* The command is yoke-encoder, which is installed beside this program. */
static bool make_command(struct yk_igmp_settings *settings, struct yk_refusal *why)
{
    const struct yk_encoder_settings *encoder = &settings->encoder;
    char program[PATH_MAX];
    json_t *command;

    if (!yk_module_path(program, sizeof program, "yoke-encoder", why)) {
        return false;
    }
    command = json_pack("[sssssooo]", program, YK_ENCODER_SOURCE_ON_INPUT, "{group}", "{port}",
                        "{address}",
                        encoder->has_size ? json_sprintf("%dx%d", encoder->width, encoder->height)
                                          : json_string(YK_ENCODER_AUTO),
                        number_or_auto(encoder->has_frame_rate, encoder->frame_rate),
                        number_or_auto(encoder->has_kbits_per_s, encoder->kbits_per_s));
    append_options(command, encoder);
    json_array_append_new(command, json_string("ttl={ttl}"));
    if (uses_cache(encoder)) {
        json_array_append_new(command, json_sprintf("cache_mb=%d", encoder->cache_mb));
        json_array_append_new(command, json_string(YK_ENCODER_CACHE));
    }
    /* yk_igmp_settings_argv relies on the places of these two. */
    json_array_append_new(command, json_string(YK_ENCODER_KEY_ON_INPUT));
    settings->has_encoder = yk_command_parse(&settings->command, command, JSON_PATH ".source", why);
    json_decref(command);
    return settings->has_encoder;
}

static bool parse_source(struct yk_igmp_settings *settings, const json_t *config,
                         struct yk_refusal *why)
{
    if (!yk_encoder_config_read(&settings->encoder, config, why)) {
        return false;
    }
    if (settings->encoder.kind != NULL && json_object_get(config, "command") != NULL) {
        return yk_refuse(
            why, YK_EXIT_CONFIG,
            "driver.source: cannot be combined with driver.command; remove one of them");
    }
    settings->encryption = yk_encryption_of(config);
    return settings->encoder.kind == NULL || make_command(settings, why);
}

void yk_igmp_settings_place_cache(struct yk_igmp_settings *settings, const char *node_id,
                                  const char *state_file)
{
    const char *directory = getenv("CACHE_DIRECTORY"); /* systemd separates several with colons */

    if (directory != NULL && directory[0] == '/') {
        snprintf(settings->cache_option, PATH_MAX, YK_ENCODER_CACHE "%.*s/%s" YK_CACHE_SUFFIX,
                 (int)strcspn(directory, ":"), directory, node_id);
    } else if (state_file != NULL) {
        snprintf(settings->cache_option, PATH_MAX, YK_ENCODER_CACHE "%s" YK_CACHE_SUFFIX,
                 state_file);
    }
}

const char *yk_igmp_settings_make_cache(const struct yk_igmp_settings *settings, int *error)
{
    const char *path = settings->cache_option + strlen(YK_ENCODER_CACHE);

    yk_owner_begin();
    *error = uses_cache(&settings->encoder) ? yk_cache_folder_create(path) : 0;
    if (!uses_cache(&settings->encoder)) {
        yk_cache_folder_remove(path);
    }
    yk_owner_end();
    return uses_cache(&settings->encoder) ? path : NULL;
}

const char *yk_igmp_settings_url(const struct yk_igmp_settings *settings)
{
    return settings->has_encoder && yk_source_kind_has_url(settings->encoder.kind)
               ? settings->encoder.source
               : NULL;
}

const char **yk_igmp_settings_argv(const struct yk_igmp_settings *settings,
                                   const char *const values[YK_PLACEHOLDER_END], bool is_encrypted)
{
    const char **argv = yk_command_expand(&settings->command, values);

    if (argv == NULL || !settings->has_encoder) {
        return argv;
    }
    if (yk_igmp_settings_url(settings) == NULL) {
        argv[1] = settings->encoder.source; /* braces in a file name are not placeholders */
    }
    if (uses_cache(&settings->encoder)) {
        argv[settings->command.count - 2] = settings->cache_option;
    }
    if (!is_encrypted) {
        argv[settings->command.count - 1] = NULL;
    }
    return argv;
}

bool yk_igmp_settings_parse(struct yk_igmp_settings *settings, const json_t *config,
                            struct yk_refusal *why)
{
    static const char *const known[] = {
        "type", "interface",   "command",      "player", "link_sha256",          "words",
        "logo", "blank_after", "audio_output", "source", YK_ENCODER_MEMBER_NAMES};
    const json_t *command = json_object_get(config, "command");

    memset(settings, 0, sizeof *settings);
    return yk_members_check(config, JSON_PATH, known, sizeof known / sizeof known[0], why) &&
           parse_interface(settings, config, why) && parse_player(settings, config, why) &&
           parse_browser(settings, config, why) && parse_source(settings, config, why) &&
           yk_screen_settings_check(config, settings->has_screen, why) &&
           (command == NULL ||
            yk_command_parse(&settings->command, command, JSON_PATH ".command", why));
}

void yk_igmp_settings_fini(struct yk_igmp_settings *settings)
{
    yk_command_fini(&settings->command);
}
