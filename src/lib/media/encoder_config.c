#include "media/encoder_config.h"

#include <assert.h>
#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "base/members.h"
#include "base/redact.h"
#include "media/language.h"

#define SIDE_MAX 16384 /* x264's limit */
#define CHECK(name, check, ...) read_##check,

/* A value to validate. */
struct input {
    const struct yk_encoder_member *member;
    const json_t *value;
    const char *text; /* "": the value is not a string */
    const char *place;
    struct yk_refusal *why;
};

static bool read_number(struct yk_encoder_settings *settings, const struct input *input)
{
    const int least = input->member->least, most = input->member->most;
    int *out = yk_encoder_member_in(settings, input->member);
    json_int_t number = json_integer_value(input->value);

    if (!json_is_integer(input->value) || number < least || number > most) {
        return yk_refuse(input->why, YK_EXIT_CONFIG,
                         "%s: invalid value %s; use an integer from %d to %d", input->place,
                         YK_SHOWN(input->value), least, most);
    }
    *out = (int)number;
    return true;
}

static bool read_boolean(struct yk_encoder_settings *settings, const struct input *input)
{
    (void)settings;
    return json_is_boolean(input->value) ||
           yk_refuse(input->why, YK_EXIT_CONFIG, "%s: invalid value %s; use true or false",
                     input->place, YK_SHOWN(input->value));
}

static bool read_flag(struct yk_encoder_settings *settings, const struct input *input)
{
    bool *out = yk_encoder_member_in(settings, input->member);

    *out = json_is_true(input->value);
    return read_boolean(settings, input);
}

static bool is_valid_size(int width, int height)
{
    int longer = width > height ? width : height, shorter = width > height ? height : width;

    return shorter >= YK_SHORT_SIDE_MIN && longer >= YK_LONG_SIDE_MIN && longer <= SIDE_MAX &&
           width * height <= YK_PIXELS_MAX && width % 2 == 0 && height % 2 == 0;
}

static bool read_size(struct yk_encoder_settings *settings, const struct input *input)
{
    const bool has_own_size = settings->kind == NULL || (settings->kind->type != YK_SOURCE_TEST &&
                                                         settings->kind->type != YK_SOURCE_PAGE);
    char extra;

    settings->is_auto = strcmp(input->text, YK_ENCODER_AUTO) == 0;
    if (settings->is_auto) {
        settings->has_size = false;
        return has_own_size ||
               yk_refuse(input->why, YK_EXIT_CONFIG,
                         "%s: \"auto\" does not apply to a test pattern or web page, which has no "
                         "size of its own; use a size such as \"1920x1080\"",
                         input->place);
    }
    settings->has_size =
        (sscanf(input->text, "%5dx%5d%c", &settings->width, &settings->height, &extra) == 2 ||
         sscanf(input->text, "%5d\u00d7%5d%c", &settings->width, &settings->height, &extra) == 2) &&
        is_valid_size(settings->width, settings->height);
    return settings->has_size ||
           yk_refuse(input->why, YK_EXIT_CONFIG,
                     "%s: invalid size %s; use %seven numbers, such as \"1280x720\" or "
                     "\"1080x1920\", from %dx%d up to the pixel count of 3840x2160 and %d a side",
                     input->place, YK_SHOWN(input->value), has_own_size ? "\"auto\" or " : "",
                     YK_LONG_SIDE_MIN, YK_SHORT_SIDE_MIN, SIDE_MAX);
}

static bool read_frame_rate(struct yk_encoder_settings *settings, const struct input *input)
{
    settings->frame_rate = yk_encoder_frame_rate(json_number_value(input->value));
    settings->has_frame_rate = settings->frame_rate > 0;
    return settings->has_frame_rate ||
           yk_refuse(input->why, YK_EXIT_CONFIG,
                     "%s: invalid value %s; use an integer from 1 to %d, or 23.976, 29.97 or 59.94",
                     input->place, YK_SHOWN(input->value), YK_FRAME_RATE_MAX);
}

static bool read_kbits_per_s(struct yk_encoder_settings *settings, const struct input *input)
{
    settings->has_kbits_per_s = read_number(settings, input);
    return settings->has_kbits_per_s;
}

static bool read_seconds(struct yk_encoder_settings *settings, const struct input *input)
{
    if (settings->kind != NULL && settings->kind->type == YK_SOURCE_NETWORK &&
        strncmp(settings->kind->prefix, "http", 4) != 0) {
        return yk_refuse(input->why, YK_EXIT_CONFIG,
                         "%s: applies only to a folder or a snapshot URL, not to %s; remove it",
                         input->place, settings->kind->prefix);
    }
    return read_number(settings, input);
}

static bool read_audio(struct yk_encoder_settings *settings, const struct input *input)
{
    size_t size = strlen(input->text);
    bool is_valid = isalnum((unsigned char)input->text[0]) && size < sizeof settings->audio;

    for (size_t i = 0; i < size && is_valid; i++) {
        is_valid = isgraph((unsigned char)input->text[i]) && strchr("{}|", input->text[i]) == NULL;
    }
    if (!is_valid) {
        return yk_refuse(
            input->why, YK_EXIT_CONFIG,
            "%s: invalid ALSA device %s; use a name from \"arecord -L\", such as \"hw:1,0\"",
            input->place, YK_SHOWN(input->value));
    }
    memcpy(settings->audio, input->text, size + 1);
    return true;
}

static bool read_language(struct yk_encoder_settings *settings, const struct input *input)
{
    if (settings->kind != NULL && settings->kind->type == YK_SOURCE_PAGE) {
        return yk_language_parse_tag(settings->language, input->text) ||
               yk_refuse(input->why, YK_EXIT_CONFIG,
                         "%s: invalid language %s; use a tag such as \"nl\" or \"en-GB\"",
                         input->place, YK_SHOWN(input->value));
    }
    return yk_language_parse(settings->language, input->text) ||
           yk_refuse(input->why, YK_EXIT_CONFIG,
                     "%s: invalid language %s; use an ISO 639 code, such as \"en\" or \"eng\"",
                     input->place, YK_SHOWN(input->value));
}

static bool read_fingerprint(struct yk_encoder_settings *settings, const struct input *input)
{
    if (strncmp(settings->source, "rtsp:", 5) == 0 || strncmp(settings->source, "rtmp:", 5) == 0 ||
        strncmp(settings->source, "srt:", 4) == 0) {
        return yk_refuse(input->why, YK_EXIT_CONFIG,
                         "%s: \"%s\" does not use TLS; use rtsps://, rtmps:// or https://",
                         input->place, YK_URL_REDACTED(settings->source)) ||
               yk_mark_plain(input->why);
    }
    return yk_fingerprint_parse(yk_encoder_member_in(settings, input->member), input->text) ||
           yk_refuse(input->why, YK_EXIT_CONFIG,
                     "%s: invalid value %s; use the certificate's SHA-256 fingerprint (64 hex "
                     "digits), or give yoke add a readable PEM or DER file",
                     input->place, YK_SHOWN(input->value));
}

static bool read_first_channel(struct yk_encoder_settings *settings, const struct input *input)
{
    if (strstr(settings->source, YK_CHANNEL_MARK) == NULL) {
        return yk_refuse(input->why, YK_EXIT_CONFIG,
                         "%s: the URL has no " YK_CHANNEL_MARK "; put that in place of the "
                         "channel's number",
                         input->place) ||
               yk_mark_plain(input->why);
    }
    return yk_tv_channel_parse(yk_slice_of(input->text), &settings->first_channel) ||
           yk_refuse(input->why, YK_EXIT_CONFIG,
                     "%s: invalid value %s; use " YK_TV_CHANNEL_FORMS ", as a string", input->place,
                     YK_SHOWN(input->value));
}

static bool read_token(struct yk_encoder_settings *settings, const struct input *input)
{
    struct yk_page_address address;
    size_t size = 0;

    while (isgraph((unsigned char)input->text[size])) {
        size++;
    }
    if (size == 0 || size > YK_PAGE_TOKEN_MAX || input->text[size] != '\0') {
        return yk_refuse(input->why, YK_EXIT_CONFIG,
                         "%s: invalid token; use up to %d ASCII characters without spaces, and "
                         "leave out \"Bearer\"",
                         input->place, YK_PAGE_TOKEN_MAX);
    }
    memcpy(settings->page.token, input->text, size + 1);
    return !yk_page_address_parse(&address, settings->source) || address.user[0] == '\0' ||
           yk_refuse(input->why, YK_EXIT_CONFIG,
                     "%s: the page also has a login; remove one of them", input->place);
}

static bool read_allow(struct yk_encoder_settings *settings, const struct input *input)
{
    if (input->text[0] == '\0' || strpbrk(input->text, "\r\n") != NULL) {
        return yk_refuse(input->why, YK_EXIT_CONFIG,
                         "%s: invalid value %s; use a text such as \"10.0.9.21:8086,10.0.8.0/24\"",
                         input->place, YK_SHOWN(input->value));
    }
    snprintf(settings->page.allow, sizeof settings->page.allow, "%s", input->text);
    return yk_page_rules_parse(&(struct yk_page_rules){0}, input->text, input->place, input->why);
}

static bool read_time_zone(struct yk_encoder_settings *settings, const struct input *input)
{
    struct yk_time_zone_entry entry;

    if (!yk_time_zone_find(input->text, YK_TIME_ZONE_LIST, &entry)) {
        return yk_refuse(input->why, YK_EXIT_CONFIG,
                         "%s: unknown time zone %s; use a name such as \"Europe/London\"",
                         input->place, YK_SHOWN(input->value));
    }
    memcpy(settings->page.time_zone, entry.zone, sizeof entry.zone);
    return true;
}

/* In the order of yk_encoder_members. */
static bool (*const checks[])(struct yk_encoder_settings *settings,
                              const struct input *input) = {YK_ENCODER_MEMBERS(CHECK)};

static bool refuse_unknown(const char *place, const char *shown, struct yk_refusal *why)
{
    return yk_refuse(why, YK_EXIT_CONFIG, "%s: %s is unknown; use " YK_SOURCE_FORMS, place, shown);
}

bool yk_encoder_config_source(struct yk_encoder_settings *settings, const char *source,
                              const char *place, struct yk_refusal *why)
{
    const char *unsupported = yk_source_kind_unsupported(source);
    char quoted[YK_REDACTED_MAX + 2];

    *settings = (struct yk_encoder_settings){.kind = yk_source_kind_of(source),
                                             .cache_mb = YK_CACHE_MB_DEFAULT};
    if (unsupported != NULL) {
        return yk_refuse(why, YK_EXIT_CONFIG, "%s: %s; use " YK_SOURCE_FORMS, place, unsupported);
    }
    if (strncasecmp(source, "rtmp://:", 8) == 0 || strncasecmp(source, "rtmp://0.0.0.0", 14) == 0) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "%s: yoke does not listen for RTMP; name the server to play from, or let "
                         "the sender push to srt://:PORT",
                         place) ||
               yk_mark_plain(why);
    }
    if (settings->kind == NULL && yk_url_prefix_size(source) > 0) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "%s: not the address of a web page; begin it with http:// or https://",
                         place) ||
               yk_mark_plain(why);
    }
    if (settings->kind == NULL) {
        snprintf(quoted, sizeof quoted, "\"%s\"", YK_REDACTED(source));
        return refuse_unknown(place, quoted, why);
    }
    if (strlen(source) >= sizeof settings->source) {
        return yk_refuse(why, YK_EXIT_CONFIG, "%s: too long (%zu bytes); the limit is %zu", place,
                         strlen(source), sizeof settings->source - 1);
    }
    if (!yk_source_kind_has_url(settings->kind)) {
        strcpy(settings->source, source);
        return true;
    }
    return (yk_url_normalize(settings->source, source) &&
            (settings->kind->type != YK_SOURCE_PAGE ||
             yk_page_address_parse(&(struct yk_page_address){0}, settings->source))) ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     "%s: invalid URL \"%s\"; check its host and its port (1 to 65535), and "
                     "%s",
                     place, YK_URL_REDACTED(source),
                     strstr(source, YK_CHANNEL_MARK) != NULL ? "put " YK_CHANNEL_MARK
                                                               " only in its path or query"
                                                             : "percent-encode special characters");
}

bool yk_encoder_config_member(struct yk_encoder_settings *settings, const char *name,
                              const json_t *value, const char *place, struct yk_refusal *why)
{
    const struct yk_encoder_member *member = yk_encoder_member_find(name);
    const struct input input = {member, value,
                                json_is_string(value) ? json_string_value(value) : "", place, why};

    assert(member != NULL);
    if (settings->kind != NULL && (member->types & (1U << settings->kind->type)) == 0) {
        return yk_refuse(why, YK_EXIT_CONFIG, "%s: applies only to %s; remove it", place,
                         member->scope);
    }
    return checks[member - yk_encoder_members](settings, &input);
}

bool yk_encoder_config_read(struct yk_encoder_settings *settings, const json_t *driver,
                            struct yk_refusal *why)
{
    const json_t *source = json_object_get(driver, "source");

    *settings = (struct yk_encoder_settings){.kind = NULL};
    if (source != NULL && !json_is_string(source)) {
        return refuse_unknown("driver.source", YK_SHOWN(source), why);
    }
    if (source != NULL &&
        !yk_encoder_config_source(settings, json_string_value(source), "driver.source", why)) {
        return false;
    }
    for (const struct yk_encoder_member *member = yk_encoder_members; member->name != NULL;
         member++) {
        const json_t *value = json_object_get(driver, member->name);
        char place[YK_JSON_PATH_MAX];

        yk_json_path(place, "driver", member->name);
        if (value != NULL && source == NULL) {
            return yk_refuse(why, YK_EXIT_CONFIG,
                             "%s: requires driver.source, which is missing; %s", place,
                             member->is_in_media ? "for an external stream, move it to \"media\""
                                                 : "add a source or remove this member");
        }
        if (value != NULL && !yk_encoder_config_member(settings, member->name, value, place, why)) {
            return false;
        }
    }
    return yk_encoder_config_check_channel(settings, driver, "driver.first_channel", why) &&
           yk_encoder_config_check_sound(driver, "driver.low_delay", why);
}

bool yk_encoder_config_check_sound(const json_t *driver, const char *place, struct yk_refusal *why)
{
    return !json_is_true(json_object_get(driver, "low_delay")) ||
           json_object_get(driver, "audio") != NULL ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     "%s: this source records no sound, so it already has the lowest delay; omit "
                     "this option, or choose an audio device",
                     place) ||
           yk_mark_plain(why);
}

bool yk_encoder_config_check_channel(const struct yk_encoder_settings *settings,
                                     const json_t *driver, const char *place,
                                     struct yk_refusal *why)
{
    return settings->kind == NULL || settings->kind->type != YK_SOURCE_NETWORK ||
           strstr(settings->source, YK_CHANNEL_MARK) == NULL ||
           json_object_get(driver, "first_channel") != NULL ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     "%s: is required for a URL with " YK_CHANNEL_MARK
                     "; name the channel to start with, such as \"5.1\"",
                     place) ||
           yk_mark_plain(why);
}
