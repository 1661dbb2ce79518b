#include "drivers/igmp/settings.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "base/members.h"
#include "base/module.h"
#include "media/screen_settings.h"
#include "media/source_kind.h"

#define JSON_PATH "driver"

/* What is asked of yoke-encoder. */
#define WIDTH_MIN 160
#define WIDTH_MAX 3840
#define HEIGHT_MIN 90
#define HEIGHT_MAX 2160
#define FRAME_RATE_MAX 60
#define KBITS_MIN 200 /* a second */
#define KBITS_MAX 50000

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
    char published[YK_SHOWN_MAX];
    const char *name = "";

    if (!yk_member_string(config, JSON_PATH, "interface", IF_NAMESIZE - 1, &name, why)) {
        return false;
    }
    if (!is_interface_name(name)) {
        yk_shown(published, json_object_get(config, "interface"));
        return yk_refuse(why, YK_EXIT_CONFIG,
                         JSON_PATH
                         ".interface: %s is not an interface; write a name from \"ip link\" or an "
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
    if (name == NULL || strcmp(name, "screen") != 0) {
        yk_shown(published, player);
        return yk_refuse(why, YK_EXIT_CONFIG,
                         JSON_PATH ".player: %s is unknown; write \"screen\", or name another "
                                   "player in " JSON_PATH ".command",
                         published);
    }
    if (json_object_get(config, "command") != NULL) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         JSON_PATH ".player: it cannot stand beside " JSON_PATH
                                   ".command; leave out one of them");
    }
    settings->has_screen = true;
    return true;
}

/* ---- the encoder */

struct picture {
    unsigned width, height;
    json_int_t frame_rate;
    json_int_t kbits_per_s;
};

static bool parse_size(struct picture *picture, const json_t *config, struct yk_refusal *why)
{
    const json_t *size = json_object_get(config, "size");
    const char *text = json_string_value(size);
    int used = 0;

    if (size == NULL ||
        (text != NULL && sscanf(text, "%4ux%4u%n", &picture->width, &picture->height, &used) == 2 &&
         text[used] == 0 && picture->width >= WIDTH_MIN && picture->width <= WIDTH_MAX &&
         picture->height >= HEIGHT_MIN && picture->height <= HEIGHT_MAX &&
         picture->width % 2 == 0 && picture->height % 2 == 0)) {
        return true;
    }
    return yk_refuse(why, YK_EXIT_CONFIG,
                     JSON_PATH ".size: %s is not a picture's size; write one like \"1280x720\", "
                               "even numbers from %dx%d to %dx%d",
                     YK_SHOWN(size), WIDTH_MIN, HEIGHT_MIN, WIDTH_MAX, HEIGHT_MAX);
}

static bool parse_picture(struct picture *picture, const json_t *config, struct yk_refusal *why)
{
    *picture = (struct picture){.width = 1280, .height = 720, .frame_rate = 30};
    if (!parse_size(picture, config, why) ||
        !yk_member_integer(config, JSON_PATH, "frame_rate", 1, FRAME_RATE_MAX, &picture->frame_rate,
                           why)) {
        return false;
    }
    /* 4 Mbit/s for 1280x720 at 30 pictures a second */
    picture->kbits_per_s =
        KBITS_MIN + picture->width * picture->height * picture->frame_rate / 7300;
    return yk_member_integer(config, JSON_PATH, "kbits_per_s", KBITS_MIN, KBITS_MAX,
                             &picture->kbits_per_s, why);
}

/* The command is yoke-encoder, which is installed beside this program. */
static bool make_command(struct yk_igmp_settings *settings, const char *source,
                         const struct picture *picture, struct yk_refusal *why)
{
    char program[PATH_MAX], size[32], frame_rate[32], kbits_per_s[32];
    json_t *command;

    if (!yk_module_path(program, sizeof program, "yoke-encoder", why)) {
        return false;
    }
    snprintf(size, sizeof size, "%ux%u", picture->width, picture->height);
    snprintf(frame_rate, sizeof frame_rate, "%" JSON_INTEGER_FORMAT, picture->frame_rate);
    snprintf(kbits_per_s, sizeof kbits_per_s, "%" JSON_INTEGER_FORMAT, picture->kbits_per_s);
    command = json_pack("[ssssssss]", program, source, "{group}", "{port}", "{address}", size,
                        frame_rate, kbits_per_s);
    settings->has_encoder = yk_command_parse(&settings->command, command, JSON_PATH ".source", why);
    json_decref(command);
    return settings->has_encoder;
}

static bool parse_source(struct yk_igmp_settings *settings, const json_t *config,
                         struct yk_refusal *why)
{
    static const char *const details[] = {"size", "frame_rate", "kbits_per_s"};
    const json_t *source = json_object_get(config, "source");
    const char *name = json_string_value(source);
    struct picture picture;

    for (size_t i = 0; source == NULL && i < sizeof details / sizeof details[0]; i++) {
        if (json_object_get(config, details[i]) != NULL) {
            return yk_refuse(why, YK_EXIT_CONFIG,
                             JSON_PATH ".%s: it describes " JSON_PATH
                                       ".source, which is missing; add that, or leave this out",
                             details[i]);
        }
    }
    if (source == NULL) {
        return true;
    }
    if (name == NULL || yk_source_kind_of(name) == NULL) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         JSON_PATH ".source: %s is unknown; write \"test\", \"desktop\", "
                                   "\"capture:/dev/video0\" or \"file:/PATH/FILM\"",
                         YK_SHOWN(source));
    }
    if (json_object_get(config, "command") != NULL) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         JSON_PATH ".source: it cannot stand beside " JSON_PATH
                                   ".command; leave out one of them");
    }
    return parse_picture(&picture, config, why) && make_command(settings, name, &picture, why);
}

bool yk_igmp_settings_parse(struct yk_igmp_settings *settings, const json_t *config,
                            struct yk_refusal *why)
{
    static const char *const known[] = {"type",  "interface",  "command",     "player",
                                        "words", "logo",       "blank_after", "source",
                                        "size",  "frame_rate", "kbits_per_s"};
    const json_t *command = json_object_get(config, "command");

    memset(settings, 0, sizeof *settings);
    return yk_members_check(config, JSON_PATH, known, sizeof known / sizeof known[0], why) &&
           parse_interface(settings, config, why) && parse_player(settings, config, why) &&
           parse_source(settings, config, why) &&
           yk_screen_settings_check(config, settings->has_screen, why) &&
           (command == NULL ||
            yk_command_parse(&settings->command, command, JSON_PATH ".command", why));
}

void yk_igmp_settings_fini(struct yk_igmp_settings *settings)
{
    yk_command_fini(&settings->command);
}
