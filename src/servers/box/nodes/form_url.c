#include "box/nodes/form_url.h"

#include <string.h>

#include "base/name.h"
#include "box/host.h"
#include "box/nodes/login.h"
#include "box/nodes/multicast.h"
#include "media/encoder_config.h"

static bool resolve_url(struct yk_box_form *form, struct yk_box_reply *reply)
{
    bool is_page = form->stored.type == YK_BOX_NODE_PAGE;
    char typed[YK_URL_MAX], url[YK_URL_MAX];
    size_t size = 0;
    const char *start = yk_name_trim(form->url.is_given ? form->url.text : form->source, &size);

    snprintf(typed, sizeof typed, "%s%.*s",
             is_page && yk_url_prefix_size(start) == 0 ? YK_PAGE_PREFIX : "", (int)size, start);
    if (!is_page && yk_box_is_multicast(typed)) {
        return yk_box_multicast_resolve(form, typed, reply);
    }
    if (form->program.number != 0 ||
        (!is_page && form->language.is_given && form->language.text[0] != '\0')) {
        return INVALID("url", "program and language need a udp:// or rtp:// address; remove them");
    }

    const struct yk_source_kind *kind = yk_source_kind_of(typed);

    if (kind == NULL || kind->type != (is_page ? YK_SOURCE_PAGE : YK_SOURCE_NETWORK)) {
        return INVALID("url", "must begin with %shttp:// or https://",
                       is_page ? ""
                               : "rtsp://, rtsps://, rtmp://, rtmps://, srt://, udp://, rtp://, ");
    }
    if (!yk_url_normalize(url, typed) ||
        !yk_box_url_set_login(form->source, url, form->stored.source, form->user.text,
                              form->password.text)) {
        return INVALID("url", "not valid; check host and port, and %s",
                       strstr(typed, YK_CHANNEL_MARK) != NULL ? "put " YK_CHANNEL_MARK
                                                                " only in the path or query"
                                                              : "write an @ in the path as %40");
    }
    if (strcmp(kind->prefix, "srt://") == 0 && yk_box_url_has_login(form->source)) {
        return INVALID("user", "SRT has no login; add ?passphrase= and the passphrase to the URL");
    }
    return YK_BOX_FORM_TEXT(form, password)[0] == '\0' || yk_box_url_has_login(form->source) ||
           INVALID("user", "enter the user name that belongs to the password");
}

/* Only the parsed fingerprint is passed on, because --certificate also takes a path. */
static bool resolve_certificate(struct yk_box_form *form, struct yk_box_reply *reply)
{
    const char *text = form->certificate.is_given ? form->certificate.text
                       : form->url.is_given       ? ""
                                                  : form->stored.input.certificate;

    form->drops_former = form->stored.input.former_certificate[0] != '\0' &&
                         (form->certificate.is_given || form->url.is_given);
    return text[0] == '\0' || yk_fingerprint_parse(form->fingerprint, text) ||
           INVALID("certificate", "use its SHA-256 fingerprint, which has 64 hex digits");
}

static bool resolve_channel(struct yk_box_form *form, struct yk_box_reply *reply)
{
    if (strstr(form->source, YK_CHANNEL_MARK) == NULL) {
        return true;
    }
    if (!form->first_channel.is_given && form->kept.is_given) {
        form->first_channel = (struct yk_box_value){.is_given = true, .text = form->channel.text};
    }
    return yk_tv_channel_parse(yk_slice_of(form->first_channel.is_given
                                               ? form->first_channel.text
                                               : form->stored.input.first_channel.text),
                               &form->channel) ||
           INVALID("first_channel", "enter " YK_TV_CHANNEL_FORMS);
}

bool yk_box_form_resolve_stream(struct yk_box_form *form, struct yk_box_reply *reply)
{
    return resolve_url(form, reply) && resolve_certificate(form, reply) &&
           resolve_channel(form, reply);
}

static const char *resulting_token(const struct yk_box_form *form)
{
    const char *old_url = form->kept.is_given ? form->source : form->stored.source;
    const char *old_token =
        form->kept.is_given ? form->page.page.token : form->stored.input.page.token;

    return form->token.is_given                         ? form->token.text
           : yk_page_keeps_token(old_url, form->source) ? old_token
                                                        : "";
}

static bool resolve_options(struct yk_box_form *form, const json_t *arguments,
                            struct yk_box_reply *reply)
{
    static const char *const members[] = {YK_ENCODER_MEMBER_NAMES};
    json_t *values = json_pack("{s:s}", "token", resulting_token(form));
    struct yk_refusal why;
    bool good = yk_encoder_config_source(&form->page, form->source, "url", &why) ||
                yk_box_fail(reply, YK_BOX_INVALID, "url", "%s", why.text);

    json_object_update_missing(values, (json_t *)arguments);
    json_object_update_missing(values, form->stored.view);
    for (size_t i = 0; i < sizeof members / sizeof *members && good; i++) {
        const json_t *value = json_object_get(values, members[i]);

        good =
            (!json_is_integer(value) && !json_is_true(value) && json_string_length(value) == 0) ||
            yk_encoder_config_member(&form->page, members[i], value, members[i], &why) ||
            yk_box_fail(reply, YK_BOX_INVALID, members[i], "%s", why.text);
    }
    json_decref(values);
    return good;
}

bool yk_box_form_resolve_page(struct yk_box_form *form, const json_t *arguments,
                              struct yk_box_reply *reply)
{
    return resolve_url(form, reply) && resolve_certificate(form, reply) &&
           resolve_options(form, arguments, reply) &&
           (yk_box_has_browser() ||
            yk_box_fail(reply, YK_BOX_FAILED, NULL,
                        "this box has no web browser; install the update with web pages "
                        "(-web.update), or on Debian the package yoke-web"));
}
