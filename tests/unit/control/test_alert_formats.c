/* What each service is sent, what a response proves, and which settings are refused. */
#include <stdlib.h>
#include <string.h>

#include "control/alerts/alerting.h"
#include "control/alerts/mail_message.h"
#include "control/core/alerts/alert_text.h"
#include "lib/suite.h"

#define HAS(text, part) ck_assert_msg(strstr(text, part) != NULL, "%s is not in %s", part, text)
#define LACKS(text, part) ck_assert_msg(strstr(text, part) == NULL, "%s is in %s", part, text)
#define ZWSP "\u200b"
#define MAIL "'host':'smtp.example','from':'a@b.example','to':'c@d.example'"

static struct yk_webhook_request request;
static struct yk_alert_config config;
static struct yk_refusal why;

/* Returns the body, with ' for ". */
static const char *body_of(enum yk_webhook_service service, const char *site, const char *text)
{
    json_t *message = json_pack("{s:s, s:o}", "event", "problem", "text", yk_chat_text(site, text));

    yk_webhook_request_free(&request);
    request = yk_webhook_request_new((struct yk_webhook_format){.service = service},
                                     "https://chat.example/hook?thread_id=1#x", message);
    json_decref(message);
    for (char *at = request.body; (at = strchr(at, '"')) != NULL;) {
        *at = '\'';
    }
    return request.body;
}

/* `alerts` has ' for ". Returns the refusal, or "". */
static const char *read_config(const char *alerts)
{
    static json_t *document;
    char text[1024] = "";

    for (size_t i = 0; alerts[i] != 0; i++) {
        text[i] = (char)(alerts[i] == '\'' ? '"' : alerts[i]);
    }
    json_decref(document);
    document = json_loads(text, 0, NULL);
    ck_assert_ptr_nonnull(document);
    return yk_alert_config_read(&config, document, &why) ? "" : why.text;
}

START_TEST(each_service_gets_its_body_and_names_stay_text)
{
    ck_assert_str_eq(body_of(YK_WEBHOOK_SLACK, "B&B\r\n", "<!channel> &lt; *x*"),
                     "{'text':'B&amp;B  : \u2039!channel\u203a &amp;lt; *x*','mrkdwn':false,"
                     "'unfurl_links':false,'unfurl_media':false}");
    ck_assert_str_eq(request.url, "https://chat.example/hook?thread_id=1");
    ck_assert_str_eq(body_of(YK_WEBHOOK_DISCORD, "# A", "@everyone ||a_b|| [c](https://d) \\"),
                     "{'content':'\\\\# A: @" ZWSP "everyone \\\\|\\\\|a\\\\_b\\\\|\\\\| "
                     "\\\\[c\\\\]" ZWSP "(https\\\\://d) \\\\\\\\',"
                     "'allowed_mentions':{'parse':[]},'flags':4}");
    ck_assert_str_eq(request.url, "https://chat.example/hook?thread_id=1&wait=true");
    HAS(body_of(YK_WEBHOOK_DISCORD, "1. FC", "at 10.0.0.1"), "'1\\\\. FC: at 10.0.0.1'");
    ck_assert_str_eq(
        body_of(YK_WEBHOOK_TEAMS, "A", "**b** {{TIME(x)}}"),
        "{'type':'message','attachments':[{'contentType':'application/vnd.microsoft.card.adaptive',"
        "'contentUrl':null,'content':{'$schema':'http://adaptivecards.io/schemas/"
        "adaptive-card.json','type':'AdaptiveCard','version':'1.2','body':[{'type':'RichTextBlock',"
        "'inlines':[{'type':'TextRun','text':'A: **b** {" ZWSP "{TIME(x)}}'}]}]}}]}");
    ck_assert_str_eq(body_of(YK_WEBHOOK_NTFY, "Caf\u00e9", "a & *b*"), "Caf\u00e9: a & *b*");
    ck_assert_str_eq(request.headers[0], "Content-Type: text/plain; charset=utf-8");
    ck_assert_str_eq(request.headers[1], "X-Priority: high");
    ck_assert_str_eq(body_of(YK_WEBHOOK_UNSET, "A", "b_&"), "{'event':'problem','text':'A: b_&'}");
}
END_TEST

START_TEST(a_long_text_is_cut_to_the_limit_of_its_service)
{
    static const struct {
        enum yk_webhook_service service;
        const char *member, *piece;
        size_t limit;
    } cases[] = {{YK_WEBHOOK_DISCORD, "content", "*", 2000},
                 {YK_WEBHOOK_DISCORD, "content", "\u20ac", 2000},
                 {YK_WEBHOOK_SLACK, "text", "&", 4000}};

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char text[2040] = "";

        while (strlen(text) < sizeof text - 4) {
            strcat(text, cases[i].piece);
        }
        body_of(cases[i].service, "A", text);
        for (char *at = request.body; (at = strchr(at, '\'')) != NULL;) {
            *at = '"';
        }

        json_t *body = json_loads(request.body, 0, NULL);
        const json_t *shown = json_object_get(body, cases[i].member);

        ck_assert_uint_le(json_string_length(shown), cases[i].limit);
        ck_assert_uint_gt(json_string_length(shown), cases[i].limit - 10);
        HAS(json_string_value(shown), "...");
        json_decref(body);
    }
}
END_TEST

static const char *receipt(enum yk_webhook_service service, const char *url, long status)
{
    static struct yk_send_result result;

    result = (struct yk_send_result){.status = status};
    yk_append(result.problem, sizeof result.problem, "", "%s", status >= 400 ? "refused" : "");
    yk_webhook_annotate((struct yk_webhook_format){.service = service}, url, &result);
    return status >= 400 ? result.problem : result.receipt;
}

START_TEST(the_url_of_a_known_service_names_its_format)
{
    static const char *const cases[][2] = {
        {"https://hooks.slack.com/services/T/B/x", "\"slack\""},
        {"https://Discord.com/api/webhooks/1/x", "\"discord\""},
        {"https://ptb.discordapp.com/api/webhooks/1/x", "\"discord\""},
        {"https://prod-1.westeurope.logic.azure.com:443/workflows/x", "\"teams\""},
        {"https://x.1.environment.api.powerplatform.com:443/powerautomate/x", "\"teams\""},
        {"https://user:secret@ntfy.sh/topic", "\"ntfy\""},
        {"https://ntfy.sh/topic?tpl=1&m={{.text}}", NULL},
        {"https://discord.com/api/webhooks/1/x/slack", NULL},
        {"https://discord.com/api/webhooks/1/x/slack?wait=true", NULL},
        {"https://notdiscord.com/x", NULL},
        {"https://ntfy.sh:x@chat.example/@ntfy.sh", NULL}};

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        for (long status = 200; status <= 400; status += 200) {
            const char *text = receipt(YK_WEBHOOK_UNSET, cases[i][0], status);

            if (cases[i][1] != NULL) {
                HAS(text, cases[i][1]);
            } else {
                LACKS(text, "alerts.format");
            }
            LACKS(receipt(YK_WEBHOOK_JSON, cases[i][0], status), "alerts.format");
        }
    }
}
END_TEST

START_TEST(a_receipt_claims_only_what_the_response_proves)
{
    ck_assert_str_eq(receipt(YK_WEBHOOK_NTFY, "https://ntfy.sh/x", 200), "test alert delivered");
    LACKS(receipt(YK_WEBHOOK_TEAMS, "https://flow.example/x", 200), "delivered");
    LACKS(receipt(YK_WEBHOOK_UNSET, "https://flow.example/x", 202), "delivered");
    HAS(receipt(YK_WEBHOOK_UNSET, "http://home.example/api/webhook/x", 200),
        "check that the service shows it");
}
END_TEST

START_TEST(port_and_tls_are_each_others_default)
{
    const struct yk_mail_account *account = &config.mail.account;

    ck_assert_str_eq(read_config("{'mail':{" MAIL "}}"), "");
    ck_assert(account->port == 587 && !account->is_tls_implicit);
    ck_assert(config.has_channel[YK_CHANNEL_MAIL] && !config.has_channel[YK_CHANNEL_WEBHOOK]);
    ck_assert_str_eq(read_config("{'mail':{" MAIL ",'port':465}}"), "");
    ck_assert(account->is_tls_implicit);
    ck_assert_str_eq(read_config("{'mail':{" MAIL ",'tls':'implicit'}}"), "");
    ck_assert_uint_eq(account->port, 465);
    ck_assert_str_eq(read_config("{'mail':{" MAIL ",'tls':'STARTTLS','port':465}}"), "");
    ck_assert(!account->is_tls_implicit);
}
END_TEST

START_TEST(a_wrong_setting_is_named_and_no_secret_is_repeated)
{
    static const char *const cases[][2] = {
        {"{'webhook':'http://a/','format':'irc'}", "alerts.format: \"irc\" is not a format"},
        {"{'webhook':'http://a/','format':'https://a/s3cret'}", "alerts.format: a URL"},
        {"{'format':'slack','mail':{" MAIL "}}", "remove \"format\""},
        {"{'mail':'smtp://a:s3cret@b'}", "alerts.mail: expected an object"},
        {"{'mail':{" MAIL ",'password':'s3cret'}}", "set alerts.mail.password_file"},
        {"{'mail':{" MAIL ",'user':'a','password_file':'s3cret'}}", "must be an absolute path"},
        {"{'mail':{" MAIL ",'user':'a'}}", "must be set together"},
        {"{'mail':{" MAIL ",'tls':false}}", "alerts.mail.tls: false"},
        {"{'mail':{" MAIL ",'port':0}}", "alerts.mail.port"},
        {"{'mail':{'host':'smtp://a:s3cret@b'}}", "alerts.mail.host"},
        {"{'mail':{'host':'b:587'}}", "give the port in alerts.mail.port"},
        {"{'mail':{'host':'::1','to':'a@b'}}", "from"},
        {"{'mail':{'host':'b','from':'a@b','to':[]}}", "has 0 addresses"},
        {"{'mail':{'host':'b','from':'a@b','to':'a@b, c@d'}}", "is not one mail address"},
        {"{'mail':{'host':'b','from':'a@b','to':['a@b\\r\\nBcc: c@d']}}", "alerts.mail.to"},
        {"{'mail':{'host':'b','from':'A <a@b>','to':'a@b'}}", "alerts.mail.from"}};

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        const char *text = read_config(cases[i][0]);

        HAS(text, cases[i][1]);
        LACKS(text, "s3cret");
    }
}
END_TEST

START_TEST(a_mail_is_ascii_in_short_lines_and_a_name_adds_no_header)
{
    char name[600] = "A\r\nBcc: e@f\r\n\r\n";

    while (strlen(name) < sizeof name - 4) {
        strcat(name, "\u20ac");
    }

    json_t *message =
        json_pack("{s:s, s:s, s:s, s:s, s:f, s:{s:s}}", "event", "problem", "id", "1.a", "site",
                  "Bar", "text", name, "time", 1800045727.4, "alert", "summary", name);

    read_config("{'mail':{" MAIL "}}");

    char *mail = yk_mail_compose(&config.mail.account, message);

    HAS(mail, "Date: Fri, 15 Jan 2027 20:42:07 +0000\r\n");
    HAS(mail, "\r\nMessage-ID: <yoke.1.a@b.example>\r\n");
    LACKS(mail, "\nBcc");
    for (const char *line = mail; *line != 0; line += strlen("\r\n")) {
        const char *start = line;

        while (*line >= ' ' && *line <= '~') {
            line++;
        }
        ck_assert_int_le(line - start, 76);
        ck_assert_int_eq(strncmp(line, "\r\n", 2), 0);
    }
    free(mail);
    json_object_set_new(json_object_get(message, "alert"), "summary", json_string("=?a?Q?b?="));
    mail = yk_mail_compose(&config.mail.account, message);
    LACKS(mail, "=?a?");
    free(mail);
    json_decref(message);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {each_service_gets_its_body_and_names_stay_text,
                                  a_long_text_is_cut_to_the_limit_of_its_service,
                                  the_url_of_a_known_service_names_its_format,
                                  a_receipt_claims_only_what_the_response_proves,
                                  port_and_tls_are_each_others_default,
                                  a_wrong_setting_is_named_and_no_secret_is_repeated,
                                  a_mail_is_ascii_in_short_lines_and_a_name_adds_no_header,
                                  NULL};

    return suite_main("alert formats", tests);
}
