#include "control/alerts/alert_config.h"

#include <string.h>
#include <strings.h>

#include "base/members.h"
#include "base/name.h"
#include "control/core/model/values.h"

#define AFTER_MIN_S 5 /* the nodes of one host time out within half of this */
#define AFTER_MAX_S 86400

static const char *url_problem(const char *url, size_t size)
{
    size_t scheme = strncasecmp(url, "https://", strlen("https://")) == 0 ? strlen("https://")
                    : strncasecmp(url, "http://", strlen("http://")) == 0 ? strlen("http://")
                                                                          : 0;

    if (scheme == 0) {
        return "must start with https:// or http://";
    }

    /* A login may have an empty user name, as with ntfy's tokens. */
    const char *login_end = memrchr(url + scheme, '@', strcspn(url + scheme, "/?#"));
    const char *host = login_end != NULL && url[scheme] == ':' ? login_end + 1 : url + scheme;

    if (host >= url + size || strchr("/?#:", *host) != NULL) {
        return "has no host name";
    }
    for (size_t i = 0; i < size; i++) {
        if ((unsigned char)url[i] <= ' ' || (unsigned char)url[i] >= 0x7f) {
            return "contains a space, a line break or a non-ASCII character";
        }
    }
    return size > YK_WEBHOOK_URL_MAX ? "is longer than 2048 characters" : NULL;
}

static bool read_url(struct yk_alert_config *config, const json_t *value, struct yk_refusal *why)
{
    size_t size = 0;
    const char *url = yk_name_trim(json_is_string(value) ? json_string_value(value) : "", &size);
    const char *problem = json_is_string(value) ? url_problem(url, size) : "must be a string";

    if (problem != NULL) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "alerts.webhook: the URL %s; copy it again from the receiving service",
                         problem);
    }
    memcpy(config->url, url, size);
    return true;
}

/* `options` has the members beside the URL. */
static bool read_webhook(struct yk_alert_config *config, const json_t *url, const json_t *options,
                         struct yk_refusal *why)
{
    bool is_text_only = false;

    return (url == NULL || read_url(config, url, why)) &&
           yk_member_boolean(options, "alerts", "text_only", &is_text_only, why) &&
           yk_webhook_format_read(&config->format, json_object_get(options, "format"), is_text_only,
                                  why);
}

/* ---- control.json */

static bool read_channels(struct yk_alert_config *config, const json_t *alerts,
                          struct yk_refusal *why)
{
    const json_t *url = json_object_get(alerts, "webhook");
    const json_t *mail = json_object_get(alerts, "mail");

    if (json_object_size(alerts) == 0) {
        return yk_member_missing("alerts", "webhook",
                                 "the URL to post to, or add \"mail\", or remove \"alerts\"", why);
    }
    if (url == NULL && json_object_get(alerts, "format") != NULL) {
        return yk_member_missing("alerts", "webhook", "the URL to post to, or remove \"format\"",
                                 why);
    }
    if (url == NULL && mail == NULL && json_object_get(alerts, "text_only") != NULL) {
        return yk_member_missing("alerts", "webhook", "the URL to post to, or remove \"text_only\"",
                                 why);
    }
    config->has_channel[YK_CHANNEL_WEBHOOK] = url != NULL;
    config->has_channel[YK_CHANNEL_MAIL] = mail != NULL;
    return read_webhook(config, url, alerts, why) &&
           (mail == NULL || yk_mail_config_read(&config->mail, mail, YK_MAIL_FROM_FILE, why));
}

bool yk_alert_config_read(struct yk_alert_config *config, const json_t *alerts,
                          struct yk_refusal *why)
{
    static const char *const known[] = {"webhook", "format",    "mail",
                                        "after_s", "text_only", "wait_for_screen"};
    json_int_t after_s = YK_ALERT_AFTER_DEFAULT_S;

    *config = (struct yk_alert_config){0};
    if (alerts == NULL) {
        return true;
    }
    if (!json_is_object(alerts)) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "alerts: expected an object; write {\"webhook\": \"https://...\"}");
    }
    if (!yk_members_check(alerts, "alerts", known, sizeof known / sizeof *known, why) ||
        !read_channels(config, alerts, why) ||
        !yk_member_integer(alerts, "alerts", "after_s", AFTER_MIN_S, AFTER_MAX_S, &after_s, why)) {
        return false;
    }
    config->after = (yk_time)after_s * YK_SECOND;
    return yk_member_boolean(alerts, "alerts", "wait_for_screen", &config->waits_for_screen, why);
}

/* ---- destinations from the web UI */

bool yk_alert_config_read_stored(struct yk_alert_config *config, enum yk_channel channel,
                                 const json_t *record, struct yk_refusal *why)
{
    *config = (struct yk_alert_config){0};
    config->has_channel[channel] = true;
    if (channel == YK_CHANNEL_MAIL) {
        return yk_mail_config_read(&config->mail, record, YK_MAIL_FROM_PAGE, why);
    }
    if (channel == YK_CHANNEL_HEARTBEAT && json_object_get(record, "url") == NULL) {
        return yk_member_missing("", "url", "the URL from the monitoring service", why);
    }
    return json_object_get(record, "url") != NULL
               ? read_webhook(config, json_object_get(record, "url"), record, why)
               : yk_member_missing("alerts", "webhook", "the URL to post to", why);
}

json_t *yk_alert_config_view(const struct yk_alert_config *config, enum yk_channel channel)
{
    if (!config->has_channel[channel]) {
        return NULL;
    }
    if (channel == YK_CHANNEL_HEARTBEAT) {
        return yk_url_view(config->url);
    }
    return channel == YK_CHANNEL_MAIL ? yk_mail_config_view(&config->mail)
                                      : yk_webhook_view(config->format, config->url);
}

json_t *yk_alert_destination_read(enum yk_channel channel, const json_t *record,
                                  struct yk_refusal *why)
{
    struct yk_alert_config config;

    if (!yk_alert_config_read_stored(&config, channel, record, why)) {
        yk_alert_reword(why->text, sizeof why->text);
        return NULL;
    }
    return yk_alert_config_view(&config, channel);
}

/* The first match counts. */
static const struct {
    const char *file, *page;
} wordings[] = {
    {"alerts.webhook: the URL", "the URL"},
    {"set alerts.webhook to", "enter"},
    {"alerts.webhook", "the URL"},
    {"alerts.format", "the format"},
    {"give the port in alerts.mail.port", "enter the port separately"},
    {"for a private CA, set alerts.mail.ca_file", "a private CA can be set only in control.json"},
    {"or raise alerts.mail.timeout_s", "and the firewall"},
    {"[\"owner@example.com\", \"av@example.com\"]", "\"owner@example.com\""},
    {"alerts.mail.host", "the server name"},
    {"alerts.mail.port", "the port"},
    {"alerts.mail.tls", "the encryption"},
    {"alerts.mail.user", "the user name"},
    {"alerts.mail.password", "the password"},
    {"alerts.mail.from", "the sender"},
    {"alerts.mail.to", "the recipients"},
};

/* Appends the phrase or the word at `text`, and returns its length. */
static size_t reword_next(char out[YK_REFUSAL_MAX], const char *text)
{
    size_t size = 0;

    for (size_t i = 0; i < sizeof wordings / sizeof *wordings; i++) {
        size = strlen(wordings[i].file);
        if (strncmp(text, wordings[i].file, size) == 0 && strchr(" ,;:", text[size]) != NULL) {
            yk_append(out, YK_REFUSAL_MAX, "", "%s", wordings[i].page);
            return size;
        }
    }
    size = strcspn(text, " ");
    size += text[size] == ' ';
    yk_append(out, YK_REFUSAL_MAX, "", "%.*s", (int)size, text);
    return size;
}

void yk_alert_reword(char *text, size_t capacity)
{
    char out[YK_REFUSAL_MAX] = "";

    for (const char *at = text; *at != 0;) {
        at += reword_next(out, at);
    }
    text[0] = 0;
    yk_append(text, capacity, "", "%s", out);
}
