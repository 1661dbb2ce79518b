#include "control/alerts/webhook_format.h"

#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/members.h"
#include "command/place.h"
#include "control/alerts/one_line.h"
#include "control/core/model/values.h"

#define COUNT(list) (sizeof(list) / sizeof *(list))
#define TEXT_MAX 4000 /* bytes: Slack splits longer texts, and ntfy turns 4,096 into a file */
#define DISCORD_TEXT_MAX 2000
#define DISCORD_SUPPRESS_EMBEDS 4
#define HTTP_ACCEPTED 202

static const char *const names[] = {
    [YK_WEBHOOK_JSON] = "json",   [YK_WEBHOOK_SLACK] = "slack", [YK_WEBHOOK_DISCORD] = "discord",
    [YK_WEBHOOK_TEAMS] = "teams", [YK_WEBHOOK_NTFY] = "ntfy",
};

bool yk_webhook_format_read(struct yk_webhook_format *format, const json_t *name, bool is_text_only,
                            struct yk_refusal *why)
{
    const char *text = json_is_string(name) ? json_string_value(name) : "";

    *format = (struct yk_webhook_format){.is_text_only = is_text_only};
    for (enum yk_webhook_service service = YK_WEBHOOK_JSON; service < COUNT(names); service++) {
        if (strcasecmp(text, names[service]) == 0) {
            format->service = service;
        }
    }
    return name == NULL || format->service != YK_WEBHOOK_UNSET ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     "alerts.format: %s is not a format; use \"slack\", \"discord\", \"teams\", "
                     "\"ntfy\" or \"json\"",
                     strchr(text, '/') != NULL ? "a URL" : YK_SHOWN(name));
}

/* Writes the host without login and port. Returns the path and what follows it. */
static const char *split_url(char host[YK_HOSTNAME_MAX + 1], const char *url)
{
    const char *start = url + strcspn(url, ":") + strlen("://");
    const char *rest = start + strcspn(start, "/?#");
    const char *login_end = memrchr(start, '@', (size_t)(rest - start));
    size_t size = 0;

    start = login_end != NULL ? login_end + 1 : start;
    if (start[0] == '[') {
        size = 1 + strspn(start + 1, "0123456789abcdefABCDEF:.");
        size += start[size] == ']';
    } else {
        size = strspn(start, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-");
    }
    snprintf(host, YK_HOSTNAME_MAX + 1, "%.*s", (int)size, start);
    return rest;
}

json_t *yk_url_view(const char *url)
{
    char host[YK_HOSTNAME_MAX + 1];

    split_url(host, url);
    return json_pack("{s:s}", "host", host);
}

json_t *yk_webhook_view(struct yk_webhook_format format, const char *url)
{
    const char *name = names[format.service != YK_WEBHOOK_UNSET ? format.service : YK_WEBHOOK_JSON];
    json_t *view = yk_url_view(url);

    json_object_set_new(view, "format", json_string(name));
    json_object_set_new(view, "text_only", json_boolean(format.is_text_only));
    return view;
}

/* ---- requests */

static bool is_discord_markup(const char *line, const char *at)
{
    const char *start = line + strspn(line, " ");
    bool starts_block = (at == start && strchr("#-", *at) != NULL) ||
                        (*at == '.' && at > start && at == start + strspn(start, "0123456789"));
    bool starts_link = at[0] == ':' && at[1] == '/';

    return starts_block || starts_link || strchr("\\*_~`|[]<>", *at) != NULL;
}

/* Writes the byte `at` of a line so that the service shows it as it is. Returns the end. */
static char *escape(char *out, enum yk_webhook_service service, const char *line, const char *at)
{
    if (service == YK_WEBHOOK_DISCORD && is_discord_markup(line, at)) {
        *out++ = '\\';
    }
    if (service == YK_WEBHOOK_SLACK && strchr("&<>", *at) != NULL) {
        return stpcpy(out, *at == '&' ? "&amp;" : *at == '<' ? "&lt;" : "&gt;");
    }
    *out++ = *at;
    /* A card replaces {{DATE(...)}} and {{TIME(...)}}. */
    return stpcpy(out, service == YK_WEBHOOK_TEAMS && at[0] == '{' && at[1] == '{' ? "\u200b" : "");
}

static const char *write_text(char out[TEXT_MAX + 1], enum yk_webhook_service service,
                              const json_t *message)
{
    const char *text = yk_text_of(message, "text");
    char line[TEXT_MAX + 1];
    char escaped[sizeof "&amp;" * TEXT_MAX] = "";
    char *end = escaped;

    yk_one_line(line, sizeof line, text != NULL ? text : "");
    for (const char *at = line; *at != 0; at++) {
        end = escape(end, service, line, at);
    }
    return yk_one_line(out, (service == YK_WEBHOOK_DISCORD ? DISCORD_TEXT_MAX : TEXT_MAX) + 1,
                       escaped);
}

/* Unlike a TextBlock, a TextRun has no Markdown. */
static json_t *teams_body(const char *text)
{
    json_t *block = json_pack("{s:s, s:[{s:s, s:s}]}", "type", "RichTextBlock", "inlines", "type",
                              "TextRun", "text", text);
    json_t *card = json_pack("{s:s, s:s, s:s, s:[o]}", "$schema",
                             "http://adaptivecards.io/schemas/adaptive-card.json", "type",
                             "AdaptiveCard", "version", "1.2", "body", block);

    return json_pack("{s:s, s:[{s:s, s:n, s:o}]}", "type", "message", "attachments", "contentType",
                     "application/vnd.microsoft.card.adaptive", "contentUrl", "content", card);
}

static json_t *json_body(struct yk_webhook_format format, const char *text, const json_t *message)
{
    switch (format.service) {
    case YK_WEBHOOK_SLACK:
        return json_pack("{s:s, s:b, s:b, s:b}", "text", text, "mrkdwn", false, "unfurl_links",
                         false, "unfurl_media", false);
    case YK_WEBHOOK_DISCORD:
        return json_pack("{s:s, s:{s:[]}, s:i}", "content", text, "allowed_mentions", "parse",
                         "flags", DISCORD_SUPPRESS_EMBEDS);
    case YK_WEBHOOK_TEAMS:
        return teams_body(text);
    default:
        return format.is_text_only ? json_pack("{s:O?}", "text", json_object_get(message, "text"))
                                   : json_deep_copy(message);
    }
}

/* Without wait=true, Discord reports success for a message that it does not save. */
static char *new_url(enum yk_webhook_service service, const char *url)
{
    size_t size = strlen(url) + sizeof "&wait=true";
    char *out = yk_allocate(size);

    yk_append(out, size, "", "%.*s", (int)strcspn(url, "#"), url);
    if (service == YK_WEBHOOK_DISCORD && fnmatch("*[?&]wait=*", out, 0) != 0) {
        yk_append(out, size, strchr(out, '?') != NULL ? "&" : "?", "wait=true");
    }
    return out;
}

struct yk_webhook_request yk_webhook_request_new(struct yk_webhook_format format, const char *url,
                                                 const json_t *message)
{
    struct yk_webhook_request request = {.url = new_url(format.service, url)};
    char text[TEXT_MAX + 1];

    write_text(text, format.service, message);
    if (format.service == YK_WEBHOOK_NTFY) {
        request.headers[0] = "Content-Type: text/plain; charset=utf-8";
        request.headers[1] =
            yk_text_is(yk_text_of(message, "event"), "problem") ? "X-Priority: high" : NULL;
        request.body = strdup(text);
    } else {
        json_t *body = json_body(format, text, message);

        request.headers[0] = "Content-Type: application/json";
        request.body = json_dumps(body, YK_CONTROL_DUMP);
        json_decref(body);
    }
    if (request.body == NULL) {
        abort(); /* out of memory, as in the core; libcurl would read standard input */
    }
    return request;
}

void yk_webhook_request_free(struct yk_webhook_request *request)
{
    free(request->url);
    free(request->body);
}

/* ---- results */

static enum yk_webhook_service service_of(const char *url)
{
    /* Discord's /slack and ntfy's templates work with the default body. */
    static const struct {
        const char *host, *rest;
        enum yk_webhook_service service;
    } known[] = {
        {"hooks.slack.com", "*", YK_WEBHOOK_SLACK},
        {"?(*.)discord?(app).com", "!(*/slack?(\\?*))", YK_WEBHOOK_DISCORD},
        {"*.logic.azure.com", "*", YK_WEBHOOK_TEAMS},
        {"*.api.powerplatform.com", "*", YK_WEBHOOK_TEAMS},
        {"ntfy.*", "!(*[?&]@(tpl|template)=*)", YK_WEBHOOK_NTFY},
    };
    char host[YK_HOSTNAME_MAX + 1];
    const char *rest = split_url(host, url);

    for (size_t i = 0; i < COUNT(known); i++) {
        if (fnmatch(known[i].host, host, FNM_EXTMATCH | FNM_CASEFOLD) == 0 &&
            fnmatch(known[i].rest, rest, FNM_EXTMATCH) == 0) {
            return known[i].service;
        }
    }
    return YK_WEBHOOK_UNSET;
}

static void write_receipt(enum yk_webhook_service service, struct yk_send_result *result)
{
    if (service == YK_WEBHOOK_TEAMS || result->status == HTTP_ACCEPTED) {
        yk_append(result->receipt, sizeof result->receipt, "",
                  "test alert accepted by the webhook (HTTP %ld), which does not report later "
                  "failures; check that it has arrived",
                  result->status);
    } else if (service == YK_WEBHOOK_UNSET || service == YK_WEBHOOK_JSON) {
        yk_append(result->receipt, sizeof result->receipt, "",
                  "test alert delivered to the webhook (HTTP %ld); check that the service shows it",
                  result->status);
    } else {
        yk_append(result->receipt, sizeof result->receipt, "", "test alert delivered");
    }
}

void yk_webhook_annotate(struct yk_webhook_format format, const char *url,
                         struct yk_send_result *result)
{
    enum yk_webhook_service likely = service_of(url);
    bool has_failed = result->problem[0] != 0;

    if (!has_failed) {
        write_receipt(likely == YK_WEBHOOK_TEAMS ? likely : format.service, result);
    }
    if (likely != YK_WEBHOOK_UNSET && likely != format.service &&
        format.service != YK_WEBHOOK_JSON) {
        yk_append(has_failed ? result->problem : result->receipt,
                  has_failed ? sizeof result->problem : sizeof result->receipt, "; ",
                  "for this service, set alerts.format to \"%s\"", names[likely]);
    }
}
