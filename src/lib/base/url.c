#include "base/url.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/refusal.h"

#define DIGITS "0123456789"
#define LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define AUTHORITY_END "/?#"
#define PUNCTUATION ":;,')" /* that may follow a URL; not ".", which ends a redacted one */
#define URL_END " \"<>"

/* Where each part starts in scheme://login@host:port/rest. */
struct parts {
    const char *login, *host, *rest;
};

/* True when `text` starts with a complete HOST, HOST:PORT or :PORT. */
static bool is_host(const char *text)
{
    const char *at = text + strspn(text, LETTERS DIGITS ".-_");

    if (text[0] == '[') {
        at = text + 1 + strspn(text + 1, LETTERS DIGITS ":.%");
        if (*at++ != ']') {
            return false;
        }
    }
    if (*at == ':') {
        unsigned long port = isdigit((unsigned char)at[1]) ? strtoul(at + 1, NULL, 10) : 0;

        if (port == 0 || port > 65535) {
            return false;
        }
        at += 1 + strspn(at + 1, DIGITS);
    }
    return at > text && strcspn(at, AUTHORITY_END) == 0;
}

/* Reads the authority that continues at `from`, as RFC 3986 does. */
static void find_host(struct parts *parts, const char *from)
{
    size_t size = strcspn(from, AUTHORITY_END);
    const char *sign = memrchr(from, '@', size);

    parts->host = sign != NULL ? sign + 1 : from;
    parts->rest = from + size;
}

/* Decides whether a later "@" ends the login (admin:12/3@camera) or belongs to the path or query
 * (cdn.example:80/live@1). */
static bool is_inside_password(const char *url, const struct parts *parts)
{
    size_t size = (size_t)(parts->rest - parts->host);

    if (strncasecmp(url, "srt:", 4) == 0 ||
        memchr(parts->login, ':', (size_t)(parts->rest - parts->login)) == NULL) {
        return false;
    }
    if (!is_host(parts->host) || parts->rest[0] == '#') {
        return true;
    }
    return strcspn(parts->host, ".[") >= size && strncmp(parts->host, "localhost", 9) != 0 &&
           parts->rest[strcspn(parts->rest, "=@")] == '@';
}

size_t yk_url_prefix_size(const char *url)
{
    return strncasecmp(url, YK_PAGE_PREFIX, strlen(YK_PAGE_PREFIX)) == 0 ? strlen(YK_PAGE_PREFIX)
                                                                         : 0;
}

/* False when there is no scheme. */
static bool split(struct parts *parts, const char *url)
{
    url += yk_url_prefix_size(url);

    size_t scheme = strspn(url, LETTERS);
    const char *sign;

    if (scheme == 0 || strncmp(url + scheme, "://", 3) != 0) {
        return false;
    }
    parts->login = url + scheme + 3;
    find_host(parts, parts->login);
    while ((sign = strchr(parts->rest, '@')) != NULL && is_inside_password(url, parts)) {
        find_host(parts, sign);
    }
    return true;
}

/* True when no other reading of the URL makes the host part of a password or a query. */
static bool is_host_certain(const struct parts *parts)
{
    size_t login = (size_t)(parts->host - parts->login);
    size_t first = strcspn(parts->login, AUTHORITY_END);

    return is_host(parts->host) && strchr(parts->rest, '@') == NULL &&
           (first >= login || memchr(parts->login + first, '=', login - first) == NULL);
}

const char *yk_url_redact(char out[YK_URL_REDACTED_MAX], const char *url)
{
    struct parts parts;

    if (!split(&parts, url)) {
        snprintf(out, YK_URL_REDACTED_MAX, "...");
    } else if (!is_host_certain(&parts)) {
        snprintf(out, YK_URL_REDACTED_MAX, "%.*s...", (int)(parts.login - url), url);
    } else {
        snprintf(out, YK_URL_REDACTED_MAX, "%.*s%.*s%s", (int)(parts.login - url), url,
                 (int)(parts.rest - parts.host), parts.host,
                 parts.rest[0] == '/' && parts.rest[1] != '\0' ? "/..." : "");
    }
    return out;
}

/* The end of a URL in running text. The characters that usually end one may be in its password, and
 * anywhere in a text of the form "URL: reason", as FFmpeg writes it. */
static const char *find_end(const char *login, bool begins_text)
{
    const char *next = strstr(login, "://"), *reason = strstr(login, ": ");
    bool has_reason = begins_text && reason != NULL && (next == NULL || reason < next);
    const char *end = has_reason ? reason : login + strcspn(login, URL_END);
    bool may_have_password = login[strcspn(login, ":" AUTHORITY_END URL_END)] == ':';

    for (const char *at = end; may_have_password && *at != '\0' && (next == NULL || at < next);
         at++) {
        if (at[0] == '@' && at[-1] != ' ') {
            end = at + strcspn(at, URL_END);
        }
    }
    while (end > login && strchr(PUNCTUATION, end[-1]) != NULL) {
        end--;
    }
    return end;
}

const char *yk_url_redact_all(char *out, size_t capacity, const char *text, bool is_cut)
{
    out[0] = '\0';
    for (const char *mark; (mark = strstr(text, "://")) != NULL;) {
        const char *start = mark, *login = mark + strlen("://");
        char url[YK_URL_MAX];

        while (start > text && strchr(LETTERS, start[-1]) != NULL) {
            start--;
        }

        const char *end = find_end(login, start == text && out[0] == '\0');
        /* A login that is cut off looks like a host. */
        bool lacks_end = is_cut && login[strcspn(login, AUTHORITY_END URL_END)] == '\0';

        snprintf(url, sizeof url, "%.*s", (int)((lacks_end ? login : end) - start), start);
        yk_append(out, capacity, "", "%.*s%s", (int)(start - text), text, YK_URL_REDACTED(url));
        text = end;
    }
    yk_append(out, capacity, "", "%s", text);
    return out;
}

static bool needs_encoding(const char *at)
{
    if (at[0] == '%') {
        return !isxdigit((unsigned char)at[1]) || !isxdigit((unsigned char)at[2]);
    }
    return strchr(LETTERS DIGITS "-._~:", at[0]) == NULL;
}

bool yk_url_normalize(char out[YK_URL_MAX], const char *url)
{
    struct parts parts;
    size_t size = 0;

    if (!split(&parts, url) || !is_host(parts.host)) {
        return false;
    }
    for (const char *at = url; *at != '\0'; at++) {
        unsigned char byte = (unsigned char)*at;

        if (iscntrl(byte) || size + sizeof "%00" > YK_URL_MAX) {
            return false;
        }
        if (at >= parts.login && at + 1 < parts.host && needs_encoding(at)) {
            size += (size_t)snprintf(out + size, sizeof "%00", "%%%02X", byte);
        } else {
            out[size++] = (char)(at < parts.login ? tolower(byte) : byte);
        }
    }
    out[size] = '\0';
    return true;
}

/* The length of the base URL's start that a relative entry keeps. Skips its leading "../". */
static int kept_length(const char *base, const struct parts *parts, const char **entry)
{
    const char *end = parts->rest + strcspn(parts->rest, "?#");

    if (**entry == '/') {
        return (int)(((*entry)[1] == '/' ? parts->login - 2 : parts->rest) - base);
    }
    for (bool goes_up = **entry != '?'; goes_up;) {
        const char *slash = memrchr(parts->rest, '/', (size_t)(end - parts->rest));

        end = slash != NULL ? slash : parts->rest;
        *entry += strncmp(*entry, "./", 2) == 0 ? 2 : 0;
        goes_up = strncmp(*entry, "../", 3) == 0;
        *entry += goes_up ? 3 : 0;
    }
    return (int)(end - base);
}

static bool is_same_text(const char *a, const char *a_end, const char *b, const char *b_end)
{
    return a_end - a == b_end - b && strncasecmp(a, b, (size_t)(a_end - a)) == 0;
}

static bool ends_with(const char *text, const char *end, const char *suffix)
{
    size_t size = strlen(suffix);

    return (size_t)(end - text) >= size && strncasecmp(end - size, suffix, size) == 0;
}

/* Where host and port end, or only the host if the port is the scheme's default. */
static const char *origin_end(const struct parts *parts, const char *url)
{
    static const char *const defaults[][2] = {{"http://", ":80"},   {"https://", ":443"},
                                              {"rtmp://", ":1935"}, {"rtmps://", ":443"},
                                              {"rtsp://", ":554"},  {"rtsps://", ":322"}};

    for (size_t i = 0; i < sizeof defaults / sizeof *defaults; i++) {
        if (ends_with(url, parts->login, defaults[i][0]) &&
            ends_with(parts->host, parts->rest, defaults[i][1])) {
            return parts->rest - strlen(defaults[i][1]);
        }
    }
    return parts->rest;
}

bool yk_url_has_same_origin(const char *a, const char *b)
{
    struct parts of_a, of_b;

    return split(&of_a, a) && split(&of_b, b) && is_same_text(a, of_a.login, b, of_b.login) &&
           is_same_text(of_a.host, origin_end(&of_a, a), of_b.host, origin_end(&of_b, b));
}

bool yk_url_resolve(char out[YK_URL_MAX], const char *base, const char *entry)
{
    char joined[2 * YK_URL_MAX];
    struct parts from, to;

    if (entry[0] == '\0' || !split(&from, base)) {
        return false;
    }
    if (entry[strspn(entry, LETTERS DIGITS "+")] != ':') {
        const char *slash = entry[0] == '/' || entry[0] == '?' ? "" : "/";
        int kept = kept_length(base, &from, &entry);

        snprintf(joined, sizeof joined, "%.*s%s%s", kept, base, slash, entry);
    } else if (split(&to, entry) && to.host == to.login && yk_url_has_same_origin(base, entry)) {
        snprintf(joined, sizeof joined, "%.*s%s", (int)(from.rest - base), base, to.rest);
    } else {
        snprintf(joined, sizeof joined, "%s", entry);
    }
    /* An "@" in the entry must not turn the base's login into that of another host. */
    return yk_url_normalize(out, joined) && split(&to, out) &&
           (from.host == from.login || strncmp(joined, base, (size_t)(from.host - base)) != 0 ||
            is_same_text(from.host, from.rest, to.host, to.rest));
}
