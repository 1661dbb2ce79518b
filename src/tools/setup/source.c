#include "setup/source.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/file.h"
#include "base/owner.h"
#include "base/redact.h"
#include "base/url.h"
#include "cli/secret.h"
#include "command/print.h"
#include "media/card_sound.h"
#include "media/encoder_config.h"
#include "media/presenting.h"
#include "media/stream_url.h"
#include "setup/ask.h"
#include "setup/input_path.h"
#include "setup/node_file.h"
#include "setup/option_list.h"
#include "setup/own_size.h"

#define BLANKS " \t\r\n"
#define DIGITS "0123456789"
#define NEW_SOURCE_PIXELS (1920 * 1080)
#define NUMBER_DIGITS_MAX 9

/* An option that becomes a member of the configuration. */
struct setting {
    const char *option, *member;
    const char *value;    /* NULL: not given */
    const char *prompt;   /* NULL: it is not prompted for */
    const char *fallback; /* the answer that leaves the member out */
    bool is_text;         /* even if it looks like a number */
};

static bool as_usage_error(const char *option, struct yk_refusal *why)
{
    why->exit = YK_EXIT_USAGE;
    return yk_blame(why, YK_REFUSED_INVALID, option);
}

static bool set_stream(struct yk_draft *draft, const struct yk_options *options, bool is_external,
                       struct yk_refusal *why)
{
    struct yk_stream_url url;
    const char *problem = yk_stream_url_parse(&url, options->stream);

    if (problem == NULL && url.is_rtp && !is_external) {
        problem = "--from sends plain UDP, not RTP";
    }
    if (problem != NULL) {
        return yk_refuse(why, YK_EXIT_USAGE,
                         "--stream: \"%.80s\": %s; use GROUP:PORT or udp://[SENDER]@GROUP:PORT, "
                         "such as 239.10.0.5:5004",
                         url.is_rtp || strncmp(options->stream, "udp:", 4) == 0
                             ? options->stream
                             : YK_REDACTED(options->stream),
                         problem);
    }
    json_object_del(yk_node_media(draft->document), "sender");
    json_object_del(yk_node_media(draft->document), "rtp");
    json_object_update_new(yk_node_media(draft->document), yk_stream_url_media(&url));
    return true;
}

/* ---- the input */

const char *yk_hidden_folder(const char *path)
{
    static const char *const hidden[] = {"/home",    "/root",        "/tmp",
                                         "/var/tmp", YK_SITE_FOLDER, YK_STATE_DIRECTORY};

    for (size_t i = 0; i < sizeof hidden / sizeof *hidden; i++) {
        size_t size = strlen(hidden[i]);

        if (strncmp(path, hidden[i], size) == 0 && (path[size] == '/' || path[size] == '\0')) {
            return hidden[i];
        }
    }
    return NULL;
}

static bool is_folder(const char *path)
{
    struct stat facts;

    return path != NULL && stat(path, &facts) == 0 && S_ISDIR(facts.st_mode);
}

static void warn_if_unreadable(const char *path)
{
    char target[PATH_MAX];
    int mode = is_folder(path) ? R_OK | X_OK : R_OK;

    if (realpath(path, target) != NULL && yk_hidden_folder(target) != NULL) {
        yk_print_error("warning: %s leads to %s, which the service cannot access; move the files "
                       "to a folder such as /srv/media",
                       path, yk_hidden_folder(target));
        return;
    }
    yk_owner_begin();
    if (faccessat(AT_FDCWD, path, mode, AT_EACCESS) != 0) {
        yk_print_error("warning: the agent's user cannot read %s: %s; check its permissions and "
                       "those of its parent folders",
                       path, strerror(errno));
    }
    yk_owner_end();
}

static bool check_path(const struct yk_source_kind *kind, const char *path, struct yk_refusal *why)
{
    if (access(path, F_OK) != 0) {
        return yk_refuse(why, YK_EXIT_CONFIG, "--from: %s: %s; %s", path, strerror(errno),
                         kind->type == YK_SOURCE_FILE ? "check the path"
                                                      : "connect the device or check the path") ||
               yk_mark_plain(why);
    }
    if (yk_hidden_folder(path) != NULL) {
        return yk_refuse(
            why, YK_EXIT_CONFIG,
            "--from: the encoder cannot access %s; move the files to a folder such as /srv/media",
            yk_hidden_folder(path));
    }
    if (kind->type == YK_SOURCE_FILE) { /* the unit grants access to devices */
        warn_if_unreadable(path);
    }
    return true;
}

static bool check_input(const char *typed, struct yk_refusal *why)
{
    const char *from = YK_INPUT_OF(typed);
    struct yk_encoder_settings settings;
    struct yk_stream_url stream;

    if (yk_stream_url_parse(&stream, from) == NULL) {
        return yk_refuse(
            why, YK_EXIT_USAGE, "--from: %s:%d is %s", stream.group, stream.port,
            IN_MULTICAST(ntohl(inet_addr(stream.group)))
                ? "a stream address; pass it with --stream instead"
                : "not a multicast group, and UDP and RTP work only as multicast; set the "
                  "sender to a group such as 239.10.0.5");
    }
    if (!yk_encoder_config_source(&settings, from, "--from", why)) {
        return as_usage_error("--from", why);
    }
    return !settings.kind->has_path ||
           check_path(settings.kind, yk_source_kind_path(settings.kind, from), why) ||
           yk_blame(why, YK_REFUSED_INVALID, "--from");
}

/* Drops the blanks that are often copied with a URL. Returns any other input as it is. */
static const char *trim_url(char out[YK_URL_MAX + 1], const char *from)
{
    const char *start = from + strspn(from, BLANKS);
    const struct yk_source_kind *kind = yk_source_kind_of(start);
    size_t size = strlen(start);

    if (!yk_source_kind_has_url(kind) || strlen(from) >= YK_URL_MAX) {
        return from;
    }
    while (strchr(BLANKS, start[size - 1]) != NULL) {
        size--;
    }
    memcpy(out, start, size);
    out[size] = '\0';
    return out;
}

/* Returns the next line of standard input, which is valid until the next call. */
static bool read_line(const char **line, const char *prompt, struct yk_refusal *why)
{
    static char text[YK_SOURCE_PACKET_MAX], *rest = text; /* a long URL is refused, not cut */

    if (*rest == '\0' && !yk_secret_read(rest = text, sizeof text, prompt, why)) {
        return false;
    }
    *line = rest;
    rest += strcspn(rest, "\r\n");
    while (*rest == '\r' || *rest == '\n') {
        *rest++ = '\0';
    }
    return true;
}

static bool set_input(struct yk_draft *draft, struct yk_encoder_settings *settings,
                      const char *from, struct yk_refusal *why)
{
    char trimmed[YK_URL_MAX + 1];

    if (from != NULL && strcmp(from, "-") == 0 && !read_line(&from, "URL (hidden): ", why)) {
        return false;
    }
    from = from != NULL ? trim_url(trimmed, from) : NULL;
    if (!yk_ask_checked(&from, "Input (" YK_SOURCE_FORMS ")", "test",
                        "--stream, or --from with " YK_SOURCE_FORMS, check_input, why) ||
        !yk_encoder_config_source(settings, YK_INPUT_OF(from), "--from", why)) {
        return false;
    }
    draft->source = settings->kind;
    return yk_answer_store(draft->driver, "source", settings->source, why);
}

/* ---- its settings */

/* Returns a number for digits with or without a point, otherwise a string; NULL when the text is not UTF-8. */
static json_t *value_of(const char *text)
{
    size_t digits = strspn(text, DIGITS);
    size_t decimals = text[digits] == '.' ? strspn(text + digits + 1, DIGITS) : 0;

    if (digits == 0 || digits > NUMBER_DIGITS_MAX ||
        text[digits + (decimals > 0) + decimals] != '\0') {
        return json_string(text);
    }
    return decimals > 0 ? json_real(strtod(text, NULL)) : json_integer(atoi(text));
}

static bool apply(json_t *object, struct yk_encoder_settings *settings,
                  const struct setting *setting, struct yk_refusal *why)
{
    const struct yk_encoder_member *member = yk_encoder_member_find(setting->member);
    json_t *value;

    if (settings->kind == NULL && !member->is_in_media) {
        return yk_refuse(why, YK_EXIT_USAGE,
                         "%s: requires --from; an external stream is played as it is sent",
                         setting->option);
    }
    value = member->form == YK_FORM_FLAG ? json_true()
            : setting->is_text           ? json_string(setting->value)
                                         : value_of(setting->value);
    if (!yk_encoder_config_member(settings, setting->member, value, setting->option, why)) {
        json_decref(value);
        return as_usage_error(setting->option, why);
    }
    json_object_set_new(object, setting->member, value);
    return true;
}

static bool prompt_for(json_t *object, struct yk_encoder_settings *settings, struct setting setting,
                       struct yk_refusal *why)
{
    if (strcmp(setting.member, "frame_rate") == 0 && settings->is_auto &&
        settings->kind->type == YK_SOURCE_CAPTURE) {
        setting.fallback = "original";
    }
    for (int left = YK_ASK_TRIES_MAX;
         yk_ask(&setting.value, setting.prompt, setting.fallback, setting.option, why);
         setting.value = NULL) {
        bool is_valid =
            strcmp(setting.value, setting.fallback) == 0 || apply(object, settings, &setting, why);

        if (is_valid || --left == 0) {
            return is_valid;
        }
        yk_print_error("%s", why->text);
    }
    return false;
}

static bool has_format(const json_t *driver)
{
    return json_object_get(driver, "size") != NULL && json_object_get(driver, "frame_rate") != NULL;
}

const struct yk_source_kind *yk_source_before(const struct yk_draft *draft)
{
    const char *source = json_string_value(yk_draft_before(draft, "driver", "source"));

    return source != NULL ? yk_source_kind_of(source) : NULL;
}

static bool keeps_type(const struct yk_draft *draft)
{
    const struct yk_source_kind *before = yk_source_before(draft);

    return before != NULL && draft->source != NULL && before->type == draft->source->type;
}

static void drop(json_t *object, const char *member)
{
    if (json_object_del(object, member) == 0) {
        yk_print_error("warning: \"%s\" does not apply to the new input and is removed", member);
    }
}

static bool sets_certificate(const struct yk_options *options)
{
    return options->certificate != NULL || yk_option_is_reset(options, "--certificate");
}

/* Only a connection can tell whether the server has moved or was replaced, so both may play. */
static void move_certificate(json_t *driver)
{
    if (json_object_set(driver, "former_certificate", json_object_get(driver, "certificate")) ==
        0) {
        json_object_del(driver, "certificate");
        yk_print_error("warning: the address has changed, so \"certificate\" is no longer the only "
                       "trusted one; repeat --certificate to reject all others");
    }
}

/* Removes the members that only made sense for the former input. */
static void drop_stale(struct yk_draft *draft, struct yk_encoder_settings settings,
                       const struct yk_options *options)
{
    static const char *const members[] = {YK_ENCODER_MEMBER_NAMES};
    const char *former = json_string_value(yk_draft_before(draft, "driver", "source"));
    struct yk_refusal ignored;

    for (size_t i = 0; i < sizeof members / sizeof *members; i++) {
        const json_t *value = json_object_get(draft->driver, members[i]);

        if (value != NULL &&
            (settings.kind == NULL ||
             !yk_encoder_config_member(&settings, members[i], value, "", &ignored))) {
            drop(draft->driver, members[i]);
        }
    }
    if (!keeps_type(draft)) { /* they mean other things for a folder, a stream and a page */
        drop(draft->driver, "seconds");
        drop(draft->driver, "language");
    }
    if (!sets_certificate(options) && !keeps_type(draft)) {
        drop(draft->driver, "certificate");
        drop(draft->driver, "former_certificate");
    } else if (!sets_certificate(options) && !yk_url_has_same_origin(former, settings.source)) {
        move_certificate(draft->driver);
    }
    if (keeps_type(draft) && !yk_page_keeps_token(former, settings.source)) {
        drop(draft->driver, "token");
    }
    if (yk_source_before(draft) != NULL && settings.kind != NULL &&
        yk_source_is_recorded(yk_source_before(draft)) != yk_source_is_recorded(settings.kind)) {
        drop(draft->driver, "max_pixels");
    }
    if (draft->before != NULL && yk_source_before(draft) == NULL && settings.kind != NULL) {
        drop(yk_node_media(draft->document), "sender");
        drop(yk_node_media(draft->document), "rtp");
        drop(yk_node_media(draft->document), "program");
        drop(yk_node_media(draft->document), "language");
    }
}

/* It is not refused, because ALSA may have a device of that name. */
static void warn_of_missing_sound(const struct yk_source_kind *kind, const char *audio)
{
    if (kind != NULL && kind->type == YK_SOURCE_DESKTOP && audio != NULL &&
        strcmp(audio, YK_CARD_SOUND) == 0) {
        yk_print_error("warning: the audio \"" YK_CARD_SOUND
                       "\" is a capture card's own, and a desktop has none; name an ALSA device "
                       "with --audio, or use yoke change ID --reset audio");
    }
}

void yk_source_use_low_delay(const struct yk_draft *draft, const struct yk_options *options)
{
    if (json_object_get(draft->driver, "audio") != NULL &&
        yk_draft_before(draft, "driver", "audio") == NULL && !options->no_low_delay &&
        !yk_option_is_reset(options, "--low-delay")) {
        json_object_set_new(draft->driver, "low_delay", json_true());
    }
}

static bool apply_all(const struct yk_draft *draft, json_t *object,
                      struct yk_encoder_settings *settings, const struct yk_options *options,
                      struct yk_refusal *why)
{
    const struct yk_source_kind *kind = settings->kind;
    bool prompts = draft->before == NULL && options->from == NULL && kind != NULL &&
                   kind->type != YK_SOURCE_TEST && kind->type != YK_SOURCE_SHARE;
    bool has_images = prompts && is_folder(yk_source_kind_path(kind, settings->source));
    bool records = prompts && yk_source_is_recorded(kind);
    bool follows = kind != NULL && yk_encoder_follows_content(settings);
    bool is_page = kind != NULL && kind->type == YK_SOURCE_PAGE;
    char fingerprint[YK_TLS_FINGERPRINT_SIZE];
    bool has_file =
        options->certificate != NULL && yk_fingerprint_of_file(fingerprint, options->certificate);
    const char *token = NULL;

    if (options->token && !read_line(&token, "Token (hidden): ", why)) {
        return false;
    }

    const struct setting all[] = {
        {"--seconds", "seconds", options->seconds, has_images ? "Seconds per image" : NULL,
         .fallback = "10"},
        {"--audio", "audio", options->audio,
         !records                          ? NULL
         : kind->type == YK_SOURCE_CAPTURE ? "Audio device (see arecord -L), or auto"
                                           : "Audio device (see arecord -L)",
         .fallback = "none"},
        {"--low-delay", "low_delay", .value = options->low_delay ? "" : NULL},
        {"--size", "size", options->size, records ? "Video size, or auto" : "Video size",
         .fallback = follows   ? "original"
                     : is_page ? "1920x1080"
                               : "1280x720"},
        {"--frame-rate", "frame_rate", options->frame_rate, "Frame rate",
         .fallback = follows ? "original" : "30"},
        {"--program", "program", .value = options->program},
        {"--language", "language", .value = options->language},
        {"--certificate", "certificate", .value = has_file ? fingerprint : options->certificate},
        {"--zoom", "zoom", .value = options->zoom},
        {"--token", "token", token, .is_text = true},
        {"--allow", "allow", options->allow, .is_text = true},
        {"--time-zone", "time_zone", options->time_zone, .is_text = true},
        {"--show-as-is", "show_as_is", .value = options->show_as_is ? "" : NULL},
        {"--first-channel", "first_channel", options->first_channel,
         prompts && strstr(settings->source, YK_CHANNEL_MARK) != NULL ? "First TV channel" : NULL,
         "none", .is_text = true},
    };
    bool is_valid = true;

    for (size_t i = 0; i < sizeof all / sizeof *all && is_valid; i++) {
        if (all[i].value != NULL) {
            is_valid = apply(object, settings, &all[i], why);
        } else if (yk_option_is_reset(options, all[i].option)) {
            json_object_del(object, all[i].member);
        } else if (prompts && all[i].prompt != NULL) {
            is_valid = prompt_for(object, settings, all[i], why);
        }
    }
    warn_of_missing_sound(kind, json_string_value(json_object_get(object, "audio")));
    if (sets_certificate(options)) {
        json_object_del(object, "former_certificate");
    }
    if (options->no_low_delay) {
        json_object_del(object, "low_delay");
    } else if (yk_source_is_computer(draft)) {
        yk_source_use_low_delay(draft, options);
    }
    if (!options->low_delay && json_object_get(object, "audio") == NULL &&
        json_object_del(object, "low_delay") == 0) {
        yk_print_error("warning: \"low_delay\" needs sound and is removed");
    }
    if (is_valid && !yk_encoder_config_check_sound(object, "--low-delay", why)) {
        return as_usage_error("--low-delay", why);
    }
    if (is_valid && !yk_encoder_config_check_channel(settings, object, "--first-channel", why)) {
        return as_usage_error("--first-channel", why);
    }
    if (follows && !has_format(object) &&
        (!keeps_type(draft) || has_format(json_object_get(draft->before, "driver")))) {
        json_object_update_missing_new(object, json_pack("{s:i}", "max_pixels", NEW_SOURCE_PIXELS));
    }
    yk_source_update_own_size(draft, options);
    /* One spelling per language, so that duplicate sources are recognized. */
    return is_valid && (options->language == NULL ||
                        yk_answer_store(object, "language", settings->language, why));
}

static bool set_ttl(struct yk_draft *draft, const char *text, struct yk_refusal *why)
{
    json_t *value = value_of(text);
    json_int_t ttl = json_integer_value(value);

    json_decref(value);
    if (ttl < 1 || ttl > UINT8_MAX) {
        return yk_refuse(why, YK_EXIT_USAGE,
                         "--ttl: \"%.40s\" is not a TTL; use a number from 1 to 255 that exceeds "
                         "the number of routers on the way, such as 8",
                         text);
    }
    json_object_set_new(yk_node_media(draft->document), "ttl", json_integer(ttl));
    return true;
}

bool yk_source_draft(struct yk_draft *draft, const struct yk_options *options,
                     struct yk_refusal *why)
{
    struct yk_encoder_settings settings = {.kind = NULL};
    const char *stored = json_string_value(yk_draft_before(draft, "driver", "source"));
    bool is_external =
        options->from == NULL &&
        (draft->before == NULL ? options->stream != NULL
                               : stored == NULL || yk_option_is_reset(options, "--from"));

    draft->needs_group =
        draft->before == NULL ? options->stream == NULL : yk_option_is_reset(options, "--stream");
    if (yk_option_is_reset(options, "--ttl")) {
        json_object_del(yk_node_media(draft->document), "ttl");
    }
    if (options->stream != NULL && !set_stream(draft, options, is_external, why)) {
        return false;
    }
    if (options->ttl != NULL && !set_ttl(draft, options->ttl, why)) {
        return false;
    }
    if (is_external) {
        json_object_del(draft->driver, "source");
        drop_stale(draft, settings, options);
        return apply_all(draft, yk_node_media(draft->document), &settings, options, why);
    }
    if (options->from == NULL && stored != NULL) { /* its device may be unplugged just now */
        draft->source = yk_source_before(draft);
        return yk_encoder_config_source(&settings, stored, "driver.source", why) &&
               apply_all(draft, draft->driver, &settings, options, why);
    }
    if (!set_input(draft, &settings, options->from, why)) {
        return false;
    }
    drop_stale(draft, settings, options);
    return apply_all(draft, draft->driver, &settings, options, why);
}

/* A missing server is not refused, because a new site gets its sources first. */
void yk_source_explain_presenting(const struct yk_draft *draft)
{
    struct sockaddr_un server;

    if (draft->source == NULL || draft->source->type != YK_SOURCE_SHARE || keeps_type(draft)) {
        return;
    }
    if (!yk_presenting_address(&server) || !yk_file_is_there(server.sun_path)) {
        yk_print_error("warning: a Laptop source works only on the control server's host, and no "
                       "server is running here; add the source on that host, or if the site has no "
                       "server, run \"yoke control --start\"");
    }
    yk_print(stdout, "next, on a laptop: sign in to the web UI, select screens, and press Present");
}

void yk_source_redact_url(json_t *driver)
{
    json_t *source = json_object_get(driver, "source");

    json_string_set(source, YK_URL_REDACTED(json_string_value(source)));
    json_string_set(json_object_get(driver, "token"), "...");
    yk_print(stdout,
             "# The URL may contain a password and is shortened. Put the full URL in \"source\".");
}
