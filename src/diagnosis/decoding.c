#include "diagnosis/decoding.h"

#include "core/wire/json.h"

yk_formats yk_formats_of(const struct yk_peer *source)
{
    struct yk_json json;

    if (source == NULL || !source->has_media ||
        !yk_json_index_canonical(&json, yk_peer_text(source).media) ||
        json.tokens[0].type != YK_JSON_OBJECT || yk_json_member(&json, 0, "group") == 0) {
        return 0;
    }
    return (yk_json_member(&json, 0, "channel") != 0 ? YK_FORMAT_CHANNEL : 0) |
           (yk_json_member(&json, 0, "port") != 0 ? YK_FORMAT_STREAM : 0);
}

bool yk_formats_fit(yk_formats decodes, yk_formats source)
{
    return decodes == 0 || source == 0 || (decodes & source) != 0;
}

bool yk_can_decode(const struct yk_peer *screen, const struct yk_peer *source)
{
    return screen == NULL || screen->traits.decodes == 0 ||
           yk_formats_fit(screen->traits.decodes, yk_formats_of(source));
}

const char *yk_decoding_refusal(yk_formats decodes, yk_formats source)
{
    if (yk_formats_fit(decodes, source)) {
        return NULL;
    }
    return source == YK_FORMAT_CHANNEL
               ? "only a Just Add Power receiver can show a Just Add Power transmitter"
               : "a Just Add Power receiver can show only Just Add Power transmitters";
}
