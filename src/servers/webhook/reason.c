#include "webhook/reason.h"

#include <ctype.h>
#include <curl/curl.h>
#include <jansson.h>
#include <stdio.h>
#include <string.h>

#include "base/escape.h"

#define BLANKS " \t\r\n"
#define LONG_SECRET 8 /* bytes; shorter ones also occur inside ordinary words */
#define DOTS 3
#define SHOWN_MAX 200

void yk_reason_add(struct yk_webhook_reason *reason, const char *bytes, size_t size)
{
    size_t used = strlen(reason->text);

    for (size_t i = 0; i < size && !reason->is_cut; i++) {
        reason->text[used] = bytes[i];
        used += bytes[i] != 0;
        reason->is_cut = used == sizeof reason->text - 1;
    }
    while (reason->is_cut && used > 0 && strchr(BLANKS ">", reason->text[used - 1]) == NULL) {
        used--;
    }
    reason->text[used] = 0;
}

static void replace(struct yk_webhook_reason *reason, const char *text, size_t size)
{
    struct yk_webhook_reason other = {0};

    yk_reason_add(&other, text, size);
    *reason = other;
}

static const json_t *find_message(const json_t *document)
{
    static const char *const members[] = {"message", "error", "description", "detail"};
    const json_t *message = json_object_get(json_object_get(document, "error"), "message");

    for (size_t i = 0; json_string_length(message) == 0 && i < sizeof members / sizeof *members;
         i++) {
        message = json_object_get(document, members[i]);
    }
    return json_string_length(message) > 0 ? message : NULL;
}

void yk_reason_extract(struct yk_webhook_reason *reason)
{
    json_t *document = json_loads(reason->text, 0, NULL);
    const json_t *message = find_message(document);
    const char *title = strcasestr(reason->text, "<title>");

    if (message != NULL) {
        replace(reason, json_string_value(message), json_string_length(message));
    } else if (title != NULL) {
        title += strlen("<title>");
        replace(reason, title, strcspn(title, "<"));
    }
    json_decref(document);
}

void yk_reason_hide(struct yk_webhook_reason *reason, const char *secret, size_t size)
{
    size_t dots = size < DOTS ? size : DOTS;

    for (char *at = reason->text; size > 0 && *at != 0; at++) {
        if (strncasecmp(at, secret, size) != 0 || strnlen(at, size) < size) {
            continue;
        }
        if (size >= LONG_SECRET || ((at == reason->text || !isalnum((unsigned char)at[-1])) &&
                                    !isalnum((unsigned char)at[size]))) {
            memset(at, '.', dots);
            memmove(at + dots, at + size, strlen(at + size) + 1);
        }
    }
}

/* Reasons use these words, and many URLs have them as a segment. */
static bool is_common_word(const char *part, size_t size)
{
    static const char *const words[] = {"api", "webhook", "webhooks", "workflows", "message"};

    for (size_t i = 0; i < sizeof words / sizeof *words; i++) {
        if (strlen(words[i]) == size && memcmp(words[i], part, size) == 0) {
            return true;
        }
    }
    return false;
}

static void hide_parts_of_size(struct yk_webhook_reason *reason, const char *url, size_t wanted)
{
    static const char separators[] = ":/@?&=#";
    const char *part = url + strcspn(url, ":");

    for (size_t size = 0; *(part += strspn(part, separators)) != 0; part += size) {
        size = strcspn(part, separators);
        if (size != wanted) {
            continue;
        }

        bool is_key = part[size] == '=' && size < LONG_SECRET && strchr("?&", part[-1]) != NULL;
        char *decoded = curl_easy_unescape(NULL, part, (int)size, NULL);

        if (!is_key && !is_common_word(part, size)) {
            yk_reason_hide(reason, part, size);
            yk_reason_hide(reason, decoded, decoded != NULL ? strlen(decoded) : 0);
        }
        curl_free(decoded);
    }
}

/* The longest first: a short part may also occur inside a longer one. */
void yk_reason_hide_url(struct yk_webhook_reason *reason, const char *url)
{
    for (size_t size = reason->text[0] != 0 ? strlen(url) : 0; size > 0; size--) {
        hide_parts_of_size(reason, url, size);
    }
}

const char *yk_reason_quote(char out[YK_REASON_QUOTED_SIZE], const struct yk_webhook_reason *reason)
{
    char line[sizeof reason->text];
    char shown[SHOWN_MAX + 1];
    char longer[2 * SHOWN_MAX];
    size_t size = 0;

    for (const char *at = reason->text; *(at += strspn(at, BLANKS)) != 0;) {
        size_t word = strcspn(at, BLANKS);

        if (size > 0) {
            line[size++] = ' ';
        }
        memcpy(line + size, at, word);
        size += word;
        at += word;
    }
    out[0] = 0;
    if (size > 0) {
        bool is_short = yk_escape(shown, sizeof shown, line, size) ==
                        yk_escape(longer, sizeof longer, line, size);

        snprintf(out, YK_REASON_QUOTED_SIZE, ": \"%s%s\"", shown, is_short ? "" : "...");
    }
    return out;
}
