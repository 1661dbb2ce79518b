#include "box/nodes/multicast.h"

#include <string.h>

#include "box/nodes/form_url.h"
#include "box/site.h"
#include "diagnosis/media.h"
#include "media/stream_url.h"

#define NOT_MULTICAST "does not apply to a multicast stream, which is played as it is sent; "

bool yk_box_multicast_read(struct yk_igmp_media *out, char url[YK_URL_MAX], const json_t *media,
                           struct yk_refusal *why)
{
    char text[YK_FRAME_MAX] = "";
    uint8_t control[4];

    yk_box_site_group(control);
    json_dumpb(media, text, sizeof text - 1, JSON_COMPACT | JSON_SORT_KEYS);
    return yk_igmp_media_read(out, yk_slice_of(text), control, why) &&
           yk_media_url(url, yk_slice_of(text));
}

bool yk_box_is_multicast(const char *text)
{
    return strncasecmp(text, "udp:", 4) == 0 || strncasecmp(text, "rtp:", 4) == 0 ||
           yk_stream_url_parse(&(struct yk_stream_url){0}, text) == NULL;
}

static bool has_text(const struct yk_box_value *value)
{
    return value->is_given && value->text[0] != '\0';
}

static bool check_fields(const struct yk_box_form *form, struct yk_box_reply *reply)
{
    const char *unused = has_text(&form->user)            ? "user"
                         : has_text(&form->password)      ? "password"
                         : has_text(&form->certificate)   ? "certificate"
                         : has_text(&form->first_channel) ? "first_channel"
                         : has_text(&form->size)          ? "size"
                         : form->frame_rate.real != 0     ? "frame_rate"
                                                          : NULL;

    if (unused != NULL) {
        return yk_box_fail(reply, YK_BOX_INVALID, unused, "%s: " NOT_MULTICAST "leave it empty",
                           unused);
    }
    if (form->encryption == YK_ENCRYPTION_PLAYERS) {
        return INVALID("encrypt",
                       NOT_MULTICAST "set it to null, or use the device's RTSP or SRT address");
    }
    return !has_text(&form->language) ||
           yk_language_parse((char[YK_LANGUAGE_MAX]){0}, form->language.text) ||
           INVALID("language", "use an ISO 639 code, such as en or eng");
}

bool yk_box_multicast_resolve(struct yk_box_form *form, const char *text,
                              struct yk_box_reply *reply)
{
    struct yk_stream_url url;
    struct yk_refusal why;
    const char *problem = yk_stream_url_parse(&url, text);

    if (problem != NULL) {
        return INVALID("url", "%s; use an address such as udp://@239.255.42.42:5004", problem);
    }

    json_t *media = yk_stream_url_media(&url);
    bool is_valid = yk_box_multicast_read(&form->multicast, form->source, media, &why);

    json_decref(media);
    if (!is_valid) {
        yk_blame(&why, YK_REFUSED_INVALID, "media.group"); /* the form has neither member */
        yk_blame(&why, YK_REFUSED_INVALID, "media.port");
        return INVALID("url", "%s", why.text + why.cause);
    }
    form->multicast.program =
        form->program.is_given ? (uint16_t)form->program.number : form->stored.multicast.program;
    return check_fields(form, reply);
}
