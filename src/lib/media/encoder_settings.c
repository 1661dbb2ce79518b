#include "media/encoder_settings.h"

#include <arpa/inet.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

#include "media/encoder_members.h"

enum { SOURCE = 1, GROUP, PORT, INTERFACE, SIZE, FRAME_RATE, KBITS_PER_S, FIRST_OPTION };

#define RATE_PRECISION 0.005 /* 23.976 is also written as 23.98 */

double yk_encoder_frame_rate(double number)
{
    static const double fractional[] = {YK_NTSC_RATE(24), YK_NTSC_RATE(30), YK_NTSC_RATE(60)};

    for (size_t i = 0; i < sizeof fractional / sizeof *fractional; i++) {
        if (number > fractional[i] - RATE_PRECISION && number < fractional[i] + RATE_PRECISION) {
            return fractional[i];
        }
    }
    return number >= 1 && number <= YK_FRAME_RATE_MAX && number == (int)number ? number : 0;
}

bool yk_encoder_follows_content(const struct yk_encoder_settings *settings)
{
    return settings->kind->type == YK_SOURCE_FILE || settings->kind->type == YK_SOURCE_NETWORK;
}

bool yk_encoder_follows_size(const struct yk_encoder_settings *settings)
{
    return settings->kind != NULL && !yk_encoder_follows_content(settings) &&
           (settings->is_auto || settings->max_pixels != 0) && !settings->has_size;
}

static void set_page_defaults(struct yk_encoder_settings *settings)
{
    if (!settings->has_size) {
        settings->width = YK_PAGE_WIDTH;
        settings->height = YK_PAGE_HEIGHT;
        settings->has_size = true;
    }
    settings->seconds = settings->seconds != 0 ? settings->seconds : YK_PAGE_SECONDS;
    settings->page.zoom = settings->page.zoom != 0 ? settings->page.zoom : 100;
}

void yk_encoder_settings_set_defaults(struct yk_encoder_settings *settings)
{
    const bool follows_size = yk_encoder_follows_size(settings);

    if (settings->kind != NULL && settings->kind->type == YK_SOURCE_PAGE) {
        set_page_defaults(settings);
    }
    /* A card that does not tell its input's size is asked for this one. */
    if (!settings->has_size) {
        settings->width = follows_size ? YK_FULL_HD_WIDTH : YK_WIDTH_DEFAULT;
        settings->height = follows_size ? YK_FULL_HD_HEIGHT : YK_HEIGHT_DEFAULT;
    }
    if (!settings->has_frame_rate) {
        const bool follows_rate =
            follows_size && settings->is_auto && settings->kind->type == YK_SOURCE_CAPTURE;

        settings->frame_rate = follows_rate ? YK_FRAME_RATE_MAX : YK_FRAME_RATE_DEFAULT;
        settings->has_frame_rate = follows_size && !follows_rate;
    }
    if (settings->seconds == 0) {
        settings->seconds =
            settings->kind != NULL && settings->kind->type == YK_SOURCE_NETWORK ? 1 : 10;
    }
}

static bool read_rate(double *rate, const char *text)
{
    char extra;

    return sscanf(text, "%lf%c", rate, &extra) == 1 && (*rate = yk_encoder_frame_rate(*rate)) > 0;
}

static bool read_size(struct yk_encoder_settings *settings, const char *text)
{
    settings->has_size = strcmp(text, YK_ENCODER_AUTO) != 0;
    return !settings->has_size ||
           (sscanf(text, "%5dx%5d", &settings->width, &settings->height) == 2 &&
            settings->width > 0 && settings->height > 0);
}

static bool read_video(struct yk_encoder_settings *settings, char **argv)
{
    settings->has_frame_rate = strcmp(argv[FRAME_RATE], YK_ENCODER_AUTO) != 0;
    settings->has_kbits_per_s = strcmp(argv[KBITS_PER_S], YK_ENCODER_AUTO) != 0;
    return read_size(settings, argv[SIZE]) &&
           (!settings->has_frame_rate || read_rate(&settings->frame_rate, argv[FRAME_RATE])) &&
           (!settings->has_kbits_per_s ||
            yk_encoder_number_parse(&settings->kbits_per_s, argv[KBITS_PER_S]));
}

static bool skip_prefix(const char **text, const char *prefix)
{
    bool matches = strncmp(*text, prefix, strlen(prefix)) == 0;

    *text += matches ? strlen(prefix) : 0;
    return matches;
}

static bool read_page_option(struct yk_encoder_settings *settings, const char *text)
{
    return skip_prefix(&text, "size=") ? read_size(settings, text)
                                       : yk_encoder_member_parse(settings, text, YK_WITH_PAGE);
}

const char *yk_encoder_settings_write_source(char out[YK_SOURCE_PACKET_MAX],
                                             const struct yk_encoder_settings *settings)
{
    struct yk_encoder_settings full = *settings;
    char option[YK_ENCODER_OPTION_MAX];

    snprintf(out, YK_SOURCE_PACKET_MAX, "%s", full.source);
    if (full.kind->type != YK_SOURCE_PAGE) {
        return out;
    }
    set_page_defaults(&full);
    yk_append(out, YK_SOURCE_PACKET_MAX, "\n", "size=%dx%d", full.width, full.height);
    for (const struct yk_encoder_member *at = yk_encoder_members; at->name != NULL; at++) {
        if (yk_encoder_member_write(option, &full, at, YK_WITH_PAGE)) {
            yk_append(out, YK_SOURCE_PACKET_MAX, "\n", "%s", option);
        }
    }
    return out;
}

static bool read_source(struct yk_encoder_settings *settings, char *argument, int input)
{
    char packet[YK_SOURCE_PACKET_MAX] = "", *lines = packet;
    char *source = strcmp(argument, YK_ENCODER_SOURCE_ON_INPUT) == 0 ? packet : argument;
    bool is_valid;

    if (source == packet && recv(input, packet, sizeof packet - 1, 0) <= 0) {
        return false;
    }
    strsep(&lines, "\n");
    settings->kind = yk_source_kind_of(source);
    if (settings->kind == NULL) {
        return false;
    }
    if (!yk_source_kind_has_url(settings->kind)) {
        return (size_t)snprintf(settings->source, sizeof settings->source, "%s", source) <
               sizeof settings->source;
    }
    is_valid = yk_url_normalize(settings->source, source);
    while (is_valid && lines != NULL) {
        is_valid = read_page_option(settings, strsep(&lines, "\n"));
    }
    explicit_bzero(source, strlen(source));
    return is_valid;
}

static bool read_option(struct yk_encoder_settings *settings, const char *text)
{
    if (strcmp(text, YK_ENCODER_KEY_ON_INPUT) == 0) {
        settings->is_encrypted = true;
        return true;
    }
    if (strcmp(text, YK_ENCODER_SIZE_AUTO) == 0) {
        settings->is_auto = true;
        return !settings->has_size;
    }
    if (skip_prefix(&text, YK_ENCODER_CACHE)) {
        settings->cache = text;
        return true;
    }
    if (skip_prefix(&text, YK_ENCODER_NODE)) {
        settings->node_id = text;
        return true;
    }
    if (skip_prefix(&text, "cache_mb=")) {
        return yk_encoder_number_parse(&settings->cache_mb, text);
    }
    if (skip_prefix(&text, "ttl=")) {
        return yk_encoder_number_parse(&settings->ttl, text) && settings->ttl <= UINT8_MAX;
    }
    return yk_encoder_member_parse(settings, text, YK_AS_ARGUMENT);
}

bool yk_encoder_settings_read(struct yk_encoder_settings *settings, int argc, char **argv,
                              int input)
{
    int port;

    *settings = (struct yk_encoder_settings){
        .group.sin_family = AF_INET, .ttl = 1, .cache_mb = YK_CACHE_MB_DEFAULT};
    if (argc < FIRST_OPTION || !read_source(settings, argv[SOURCE], input) ||
        inet_pton(AF_INET, argv[GROUP], &settings->group.sin_addr) != 1 ||
        !yk_encoder_number_parse(&port, argv[PORT]) || port > UINT16_MAX ||
        inet_pton(AF_INET, argv[INTERFACE], &settings->interface) != 1 ||
        !read_video(settings, argv)) {
        return false;
    }
    settings->group.sin_port = htons((uint16_t)port);
    for (int i = FIRST_OPTION; i < argc; i++) {
        if (!read_option(settings, argv[i])) {
            return false;
        }
    }
    yk_encoder_settings_set_defaults(settings);
    return settings->kind->type != YK_SOURCE_SHARE || settings->node_id != NULL;
}

bool yk_encoder_settings_read_probe(struct yk_encoder_settings *settings, const char *size,
                                    const char *certificate, int input)
{
    *settings = (struct yk_encoder_settings){.has_kbits_per_s = true}; /* so nothing is copied */
    if ((size[0] != '\0' && !read_size(settings, size)) ||
        !read_source(settings, (char[]){YK_ENCODER_SOURCE_ON_INPUT}, input) ||
        (certificate != NULL && !yk_fingerprint_parse(settings->certificate, certificate))) {
        return false;
    }
    settings->is_auto = size[0] != '\0' && !settings->has_size;
    yk_encoder_settings_set_defaults(settings);
    return settings->kind->type != YK_SOURCE_FILE && !settings->kind->is_private;
}
