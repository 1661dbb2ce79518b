#include "box/nodes/multicast.h"

#include <openssl/evp.h>
#include <poll.h>
#include <string.h>
#include <sys/un.h>
#include <unistd.h>

#include "base/interface.h"
#include "box/nodes/form_url.h"
#include "box/site.h"
#include "core/wire/fault.h"
#include "diagnosis/media.h"
#include "media/preview.h"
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
    if (form->encrypt.is_given ? form->encrypt.number != 0
                               : json_is_true(json_object_get(form->stored.view, "encrypt"))) {
        return INVALID("encrypt",
                       NOT_MULTICAST "turn it off, or use the device's RTSP or SRT address");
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

static bool ask_for_preview(struct yk_preview_answer *answer, struct yk_preview_request request)
{
    static uint8_t packet[YK_PREVIEW_ANSWER_MAX]; /* a process serves one request */
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    int fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    ssize_t size = 0;

    if (fd < 0) {
        return false;
    }
    snprintf(address.sun_path, sizeof address.sun_path, "%s", yk_preview_socket_path());
    if (connect(fd, (const struct sockaddr *)&address, sizeof address) == 0 &&
        send(fd, packet, yk_preview_request_write(&request, packet), MSG_NOSIGNAL) > 0 &&
        poll(&(struct pollfd){fd, POLLIN, 0}, 1, YK_PREVIEW_ANSWER_TIME / YK_MS) > 0) {
        size = recv(fd, packet, sizeof packet, 0);
    }
    close(fd);
    return size > 0 && yk_preview_answer_read(answer, (struct yk_slice){packet, (size_t)size});
}

static json_t *failure(enum yk_fault fault, json_t *cause)
{
    return json_pack("{s:b, s:s, s:o}", "works", false, "fault", yk_fault_info(fault)->code,
                     "cause", cause);
}

json_t *yk_box_multicast_try(const struct yk_igmp_media *media)
{
    static unsigned char picture[EVP_ENCODE_LENGTH(YK_PREVIEW_ANSWER_MAX)];
    struct yk_preview_answer answer;
    char name[IF_NAMESIZE];

    yk_box_site_interface(name, "");

    const char *interface = strcmp(name, YK_INTERFACE_ANY) != 0 ? name : "";

    switch (ask_for_preview(&answer, yk_preview_of_stream(1, media, interface))
                ? answer.result
                : YK_PREVIEW_FAILED) {
    case YK_PREVIEW_OK:
        EVP_EncodeBlock(picture, answer.jpeg.data, (int)answer.jpeg.size);
        return json_pack("{s:b, s:s}", "works", true, "picture", picture);
    case YK_PREVIEW_NO_SIGNAL:
        return failure(YK_FAULT_NO_STREAM,
                       json_sprintf("nothing arrives from %s; check the address, and the "
                                    "encoder's power and network cable",
                                    media->text));
    case YK_PREVIEW_NO_PICTURE:
        return failure(YK_FAULT_NO_PICTURE, json_string(answer.reason));
    default:
        return json_pack("{s:b, s:n, s:s}", "works", true, "picture", "cause",
                         "The address is valid, but this box could not check the stream. Save it, "
                         "and show it on a screen.");
    }
}
