#include "control/alerts/mail_message.h"

#include <openssl/evp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "control/alerts/one_line.h"
#include "control/core/model/values.h"

#define SUBJECT_SIZE 200
#define TEXT_SIZE (2 * YK_REFUSAL_MAX)
#define ENCODED_WORD_BYTES 39 /* keeps the subject's lines within ENCODED_LINE_MAX */
#define ENCODED_LINE_MAX 76

static const char *text_or(const json_t *object, const char *member, const char *otherwise)
{
    const char *text = yk_text_of(object, member);

    return text != NULL ? text : otherwise;
}

/* The names must be English in every locale. */
static void write_date(FILE *out, const json_t *message)
{
    static const char days[][4] = {"Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"};
    static const char months[][4] = {"Jan", "Feb", "Mar", "Apr", "May", "Jun",
                                     "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"};
    time_t time = (time_t)json_number_value(json_object_get(message, "time"));
    struct tm parts;

    if (gmtime_r(&time, &parts) != NULL) {
        fprintf(out, "Date: %s, %02d %s %d %02d:%02d:%02d +0000\r\n", days[parts.tm_wday],
                parts.tm_mday, months[parts.tm_mon], parts.tm_year + 1900, parts.tm_hour,
                parts.tm_min, parts.tm_sec);
    }
}

/* A reader would decode a name that looks like an encoded word. */
static bool needs_encoding(const char *text)
{
    for (const char *at = text; *at != 0; at++) {
        if ((unsigned char)*at > '~' || (at[0] == '=' && at[1] == '?')) {
            return true;
        }
    }
    return false;
}

static void write_encoded_words(FILE *out, const char *text)
{
    for (size_t size = 0; *text != 0; text += size) {
        unsigned char word[ENCODED_LINE_MAX];

        size = strnlen(text, ENCODED_WORD_BYTES);
        while (((unsigned char)text[size] & 0xc0) == 0x80) { /* a word has whole characters */
            size--;
        }
        EVP_EncodeBlock(word, (const unsigned char *)text, (int)size);
        fprintf(out, " =?UTF-8?B?%s?=\r\n", (const char *)word);
    }
}

static void write_subject(FILE *out, const json_t *message)
{
    const char *summary = yk_text_of(json_object_get(message, "alert"), "summary");
    char whole[TEXT_SIZE];
    char subject[SUBJECT_SIZE];

    if (summary != NULL && yk_text_is(yk_text_of(message, "event"), "problem")) {
        snprintf(whole, sizeof whole, "%s: %s", text_or(message, "site", "yoke"), summary);
    } else {
        snprintf(whole, sizeof whole, "%s", text_or(message, "text", ""));
    }
    fputs("Subject:", out);
    if (needs_encoding(yk_one_line(subject, sizeof subject, whole))) {
        write_encoded_words(out, subject);
    } else {
        fprintf(out, " %s\r\n", subject);
    }
}

static void write_quoted_printable(FILE *out, const char *line)
{
    int column = 0;

    for (const unsigned char *at = (const unsigned char *)line; *at != 0; at++) {
        bool is_literal = *at <= '~' && *at != '=' && (*at != ' ' || at[1] != 0);

        if (column + (int)strlen("=FF=") > ENCODED_LINE_MAX) {
            fputs("=\r\n", out);
            column = 0;
        }
        column += is_literal ? fprintf(out, "%c", *at) : fprintf(out, "=%02X", *at);
    }
    fputs("\r\n", out);
}

char *yk_mail_compose(const struct yk_mail_account *account, const json_t *message)
{
    char *mail = NULL;
    size_t size = 0;
    FILE *out = open_memstream(&mail, &size);
    char line[TEXT_SIZE];

    if (out == NULL) {
        abort(); /* out of memory, as in the core */
    }
    write_date(out, message);
    fprintf(out, "From: yoke <%s>\r\nTo:", account->from);
    for (size_t i = 0; i < account->to_count; i++) {
        fprintf(out, " %s%s\r\n", account->to[i], i + 1 < account->to_count ? "," : "");
    }
    write_subject(out, message);
    fprintf(out, "Message-ID: <yoke.%s%s>\r\n", text_or(message, "id", "0"),
            strchr(account->from, '@'));
    fputs("Auto-Submitted: auto-generated\r\n"
          "MIME-Version: 1.0\r\n"
          "Content-Type: text/plain; charset=utf-8\r\n"
          "Content-Transfer-Encoding: quoted-printable\r\n\r\n",
          out);
    write_quoted_printable(out, yk_one_line(line, sizeof line, text_or(message, "text", "")));
    if (fclose(out) != 0) {
        abort();
    }
    return mail;
}
