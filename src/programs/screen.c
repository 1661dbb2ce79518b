/* yoke-screen: the program behind `yoke screen`. It runs as two processes: the parent, which the
 * agent connects to, and the player, which the parent starts with "--player" and the number of a
 * socket. */
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/credential.h"
#include "base/descriptors.h"
#include "base/document.h"
#include "base/file.h"
#include "base/module.h"
#include "command/print.h"
#include "command/verbs.h"
#include "media/audio_output.h"
#include "media/screen_settings.h"
#include "screen/parent.h"
#include "screen/player.h"

#define ARGUMENTS_MAX 100
#define PLAYER "--player"

static int player_socket = -1; /* -1: this is the parent */
static char **our_arguments;
static struct yk_cable cable;

/* The player gets the parent's options after the number of its socket. */
static int run_parent(const struct yk_id *node, const char *notice)
{
    static char self[PATH_MAX];
    const char *arguments[ARGUMENTS_MAX] = {self, PLAYER, NULL};
    size_t count = 3;

    if (readlink("/proc/self/exe", self, sizeof self - 1) < 0) {
        yk_print_error("/proc/self/exe: cannot be read: %s; mount /proc", strerror(errno));
        return YK_EXIT_INTERNAL;
    }
    while (*our_arguments != NULL && count < ARGUMENTS_MAX - 1) {
        arguments[count++] = *our_arguments++;
    }
    return notice != NULL ? yk_parent_run_notice(notice, arguments, &cable)
                          : yk_parent_run(node, arguments, &cable);
}

struct config {
    struct yk_id node;
    char logo[PATH_MAX];                    /* "": none */
    unsigned blank_after;                   /* minutes; 0: never */
    char audio_output[YK_AUDIO_OUTPUT_MAX]; /* "": unset */
};

static void read_config_of_screen(struct config *config, const json_t *driver)
{
    struct yk_screen_settings settings = yk_screen_settings_read(driver);

    snprintf(config->logo, sizeof config->logo, "%s", settings.logo != NULL ? settings.logo : "");
    config->blank_after = settings.blank_after;
    snprintf(config->audio_output, sizeof config->audio_output, "%s",
             settings.audio_output != NULL ? settings.audio_output : "");
}

static bool read_config(struct config *config, const char *path, struct yk_refusal *why)
{
    static uint8_t text[YK_CONFIG_FILE_MAX];
    char cause[YK_CAUSE_MAX];
    struct stat facts;
    json_error_t error;
    json_t *document;
    const char *given;
    size_t size;
    bool ok;

    if (!yk_file_read(path, true, text, sizeof text, &size, &facts, cause)) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "%s: %s; pass --config a copy readable by this user, named ID.json; "
                         "\"{}\" is enough",
                         path, cause);
    }
    document = yk_document_parse((const char *)text, size, &error);
    given = json_string_value(json_object_get(json_object_get(document, "node"), "id"));
    ok = given != NULL ? yk_id_parse(&config->node, yk_slice_of(given))
                       : json_is_object(document) && yk_config_id_of(path, &config->node);
    read_config_of_screen(config, json_object_get(document, "driver"));
    json_decref(document);
    return ok || yk_refuse(why, YK_EXIT_CONFIG,
                           "%s: node.id is missing or invalid; check the file with yoke agent "
                           "--config FILE --check",
                           path);
}

static int run_player(const struct yk_options *options, const struct config *config)
{
    const struct yk_player_options given = {
        .logo = options->logo != NULL     ? options->logo
                : config->logo[0] != '\0' ? config->logo
                                          : NULL,
        .blank_after = options->blank_after != 0 ? options->blank_after
                                                 : (yk_time)config->blank_after * 60 * YK_SECOND,
        .audio_output = options->audio != NULL            ? options->audio
                        : config->audio_output[0] != '\0' ? config->audio_output
                                                          : NULL,
        .mpv = options->mpv,
        .mpv_count = options->mpv_count,
    };
    struct yk_refusal why;
    int status;
    const struct yk_player *player = yk_module_table("player", sizeof *player, &why);

    if (player == NULL) {
        yk_print_error("%s", why.text);
        return (int)why.exit;
    }
    if (!options->check) {
        return player->run(player_socket, &given);
    }
    yk_cable_prepare(&cable);
    status = player->check(&given, &why);
    if (status != YK_EXIT_OK) {
        yk_print_error("%s", why.text);
    }
    return status;
}

/* A logo or a blank output would hide the text, but the host's options may ask for them. */
static int run_notice(const struct yk_options *options, const struct config *config)
{
    struct yk_options plain = *options;

    plain.logo = NULL;
    plain.blank_after = 0;
    return player_socket >= 0 ? run_player(&plain, config) : run_parent(NULL, options->notice);
}

static int run(const struct yk_options *options)
{
    struct yk_refusal why = {.text = ""};
    static struct config config;

    yk_cable_init(&cable, options->mpv, options->mpv_count);
    if (options->audio != NULL &&
        !yk_audio_output_check(options->audio, "--audio", YK_EXIT_USAGE, &why)) {
        yk_print_error("%s", why.text);
        return (int)why.exit;
    }
    if (options->check && geteuid() == 0) {
        yk_refuse(
            &why, YK_EXIT_UNSAFE,
            "--check: must run as the player's user, not as root; run: runuser -u yoke-screen -- "
            "env DISPLAY=:0 yoke screen --check");
    } else if (options->check) {
        if (options->config != NULL && !read_config(&config, options->config, &why)) {
            yk_print_error("warning: %s", why.text);
        }
        return run_player(options, &config);
    } else if (options->config != NULL && options->notice != NULL) {
        yk_refuse(&why, YK_EXIT_USAGE, "--notice: cannot be combined with --config; omit one");
    } else if (options->config == NULL && options->notice == NULL) {
        yk_refuse(&why, YK_EXIT_USAGE,
                  "--config: missing; specify the agent's configuration with --config FILE");
    } else if (geteuid() == 0) {
        yk_refuse(&why, YK_EXIT_UNSAFE,
                  "screen: refusing to run as root because it decodes untrusted network data; "
                  "start yoke-screen@NAME.service, or run it as the desktop user");
    } else if (options->notice != NULL) {
        return run_notice(options, &config);
    } else if (read_config(&config, options->config, &why)) {
        return player_socket >= 0 ? run_player(options, &config) : run_parent(&config.node, NULL);
    } else {
        yk_credential_name_original(why.text, yk_file_base(options->config));
    }
    yk_print_error("%s", why.text);
    return (int)why.exit;
}

int main(int argc, char **argv)
{
    struct yk_verb verb = yk_verb_screen;

    verb.run = run;
    yk_descriptors_fill();
    if (argc > 2 && strcmp(argv[1], PLAYER) == 0) {
        player_socket = atoi(argv[2]);
        argc -= 2;
        argv += 2;
    }
    our_arguments = argv + 1;
    return yk_verb_main(&verb, argc - 1, argv + 1);
}
