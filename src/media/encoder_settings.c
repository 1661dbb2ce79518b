#include "media/encoder_settings.h"

#include <arpa/inet.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

enum { SOURCE = 1, GROUP, PORT, INTERFACE, SIZE, FRAME_RATE, KBITS_PER_S, FIRST_OPTION };

void yk_encoder_settings_set_defaults(struct yk_encoder_settings *settings)
{
    if (!settings->has_size) {
        settings->width = 1280;
        settings->height = 720;
    }
    if (!settings->has_frame_rate) {
        settings->frame_rate = 30;
    }
    if (!settings->has_kbits_per_s) {
        int64_t pixels_per_s = (int64_t)settings->width * settings->height * settings->frame_rate;

        settings->kbits_per_s = (int)(200 + pixels_per_s / 7300); /* 4 Mbit/s for 720p30 */
    }
    if (settings->seconds == 0) {
        settings->seconds = 10;
    }
}

static bool read_positive(int *value, const char *text)
{
    char extra;

    return sscanf(text, "%6d%c", value, &extra) == 1 && *value > 0;
}

static bool read_text(char *out, size_t capacity, const char *text)
{
    return (size_t)snprintf(out, capacity, "%s", text) < capacity;
}

static bool read_source(struct yk_encoder_settings *settings, char *argument, int input)
{
    char packet[YK_URL_MAX] = "";
    char *source = strcmp(argument, YK_ENCODER_SOURCE_ON_INPUT) == 0 ? packet : argument;
    bool is_valid;

    if (source == packet && recv(input, packet, sizeof packet - 1, 0) <= 0) {
        return false;
    }
    settings->kind = yk_source_kind_of(source);
    if (settings->kind == NULL) {
        return false;
    }
    if (settings->kind->type != YK_SOURCE_NETWORK) {
        return read_text(settings->source, sizeof settings->source, source);
    }
    is_valid = yk_url_normalize(settings->source, source);
    explicit_bzero(source, strlen(source));
    return is_valid;
}

static bool read_video(struct yk_encoder_settings *settings, char **argv)
{
    settings->has_size = strcmp(argv[SIZE], YK_ENCODER_AUTO) != 0;
    settings->has_frame_rate = strcmp(argv[FRAME_RATE], YK_ENCODER_AUTO) != 0;
    settings->has_kbits_per_s = strcmp(argv[KBITS_PER_S], YK_ENCODER_AUTO) != 0;
    return (!settings->has_size ||
            (sscanf(argv[SIZE], "%5dx%5d", &settings->width, &settings->height) == 2 &&
             settings->width > 0 && settings->height > 0)) &&
           (!settings->has_frame_rate || read_positive(&settings->frame_rate, argv[FRAME_RATE])) &&
           (!settings->has_kbits_per_s || read_positive(&settings->kbits_per_s, argv[KBITS_PER_S]));
}

static bool skip_prefix(const char **text, const char *prefix)
{
    bool matches = strncmp(*text, prefix, strlen(prefix)) == 0;

    *text += matches ? strlen(prefix) : 0;
    return matches;
}

static bool read_option(struct yk_encoder_settings *settings, const char *text)
{
    if (skip_prefix(&text, "seconds=")) {
        return read_positive(&settings->seconds, text);
    }
    if (skip_prefix(&text, "program=")) {
        return read_positive(&settings->program, text);
    }
    if (skip_prefix(&text, "ttl=")) {
        return read_positive(&settings->ttl, text) && settings->ttl <= UINT8_MAX;
    }
    if (skip_prefix(&text, "audio=")) {
        return read_text(settings->audio, sizeof settings->audio, text);
    }
    return skip_prefix(&text, "language=") &&
           read_text(settings->language, sizeof settings->language, text);
}

bool yk_encoder_settings_read(struct yk_encoder_settings *settings, int argc, char **argv,
                              int input)
{
    int port;

    *settings = (struct yk_encoder_settings){.group.sin_family = AF_INET, .ttl = 1};
    if (argc < FIRST_OPTION || !read_source(settings, argv[SOURCE], input) ||
        inet_pton(AF_INET, argv[GROUP], &settings->group.sin_addr) != 1 ||
        !read_positive(&port, argv[PORT]) || port > UINT16_MAX ||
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
    return true;
}
