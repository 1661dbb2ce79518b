#include "diagnosis/decoding.h"

#include <stdio.h>

#include "core/wire/json.h"
#include "core/wire/stream_address.h"
#include "media/encryption.h"

yk_formats yk_formats_of(const struct yk_peer *source)
{
    struct yk_json json;

    if (source == NULL || !source->has_media ||
        !yk_json_index_canonical(&json, yk_peer_text(source).media) ||
        json.tokens[0].type != YK_JSON_OBJECT || yk_json_member(&json, 0, "group") == 0) {
        return 0;
    }
    if (yk_media_is_sealed(yk_peer_text(source).media)) {
        return YK_FORMAT_SEALED |
               (yk_media_admits_browsers(yk_peer_text(source).media) ? YK_FORMAT_BROWSER : 0);
    }
    return (yk_json_member(&json, 0, "channel") != 0 ? YK_FORMAT_CHANNEL : 0) |
           (yk_json_member(&json, 0, "port") != 0 ? YK_FORMAT_STREAM : 0);
}

static bool is_sealed(yk_formats source)
{
    return (source & YK_FORMAT_SEALED) != 0;
}

bool yk_formats_fit(yk_formats decodes, yk_formats source)
{
    return (decodes == 0 && !is_sealed(source)) || source == 0 || (decodes & source) != 0;
}

bool yk_can_decode(const struct yk_peer *screen, const struct yk_peer *source)
{
    return yk_decoding_refusal(screen, source).cause == NULL;
}

bool yk_is_browser(const struct yk_peer *screen)
{
    return screen != NULL && (screen->traits.decodes & YK_FORMAT_BROWSER) != 0;
}

bool yk_lacks_decryption(const struct yk_peer *screen, const struct yk_peer *source)
{
    yk_formats decodes = screen->traits.decodes, formats = yk_formats_of(source);

    return screen->kind == YK_KIND_HDMI && (decodes & YK_FORMAT_CHANNEL) == 0 &&
           is_sealed(formats) && !yk_formats_fit(decodes, formats);
}

static struct yk_misfit encryption_misfit(yk_formats decodes, const char *source)
{
    bool is_browser = (decodes & YK_FORMAT_BROWSER) != 0;
    struct yk_misfit misfit = {.cause = is_browser ? YK_NOT_FOR_BROWSERS : YK_NOT_FOR_OTHERS};

    snprintf(misfit.remedy, sizeof misfit.remedy, is_browser ? YK_ADMIT_BROWSERS : YK_ADMIT_OTHERS,
             source);
    return misfit;
}

static const char *family_refusal(struct yk_decoding_end screen, struct yk_decoding_end source)
{
    if (source.system->size > 0) {
        return screen.system->size > 0
                   ? "the source and the screen belong to different switchers"
                   : "the source is an input of a switcher, and only its outputs can show it";
    }
    if (screen.system->size > 0) {
        return screen.formats == 0
                   ? "the screen is an output of a switcher, and can show only its inputs"
                   : "the screen is an output of a switcher, and can show only its inputs and "
                     "unencrypted streams";
    }
    return source.formats == YK_FORMAT_CHANNEL
               ? "only a Just Add Power receiver can show a Just Add Power transmitter"
               : "a Just Add Power receiver can show only Just Add Power transmitters";
}

static bool ends_fit(struct yk_decoding_end screen, struct yk_decoding_end source)
{
    if (source.system->size > 0) {
        return yk_id_equal(screen.system, source.system);
    }
    if (screen.system->size > 0) {
        return source.formats == 0 || (screen.formats & source.formats) != 0;
    }
    return yk_formats_fit(screen.formats, source.formats);
}

struct yk_misfit yk_decoding_misfit(struct yk_decoding_end screen, struct yk_decoding_end source)
{
    struct yk_decoding_end plain = {YK_FORMAT_STREAM, source.system, source.id};

    if (ends_fit(screen, source)) {
        return (struct yk_misfit){0};
    }
    if (is_sealed(source.formats) && ends_fit(screen, plain)) {
        return encryption_misfit(screen.formats, source.id);
    }
    return (struct yk_misfit){.cause = family_refusal(screen, source)};
}

struct yk_misfit yk_decoding_refusal(const struct yk_peer *screen, const struct yk_peer *source)
{
    if (screen == NULL || source == NULL || screen->kind == YK_KIND_USB) {
        return (struct yk_misfit){0};
    }
    return yk_decoding_misfit(
        (struct yk_decoding_end){screen->traits.decodes, &screen->traits.system,
                                 screen->entry.id.text},
        (struct yk_decoding_end){yk_formats_of(source), &source->traits.system,
                                 source->entry.id.text});
}
