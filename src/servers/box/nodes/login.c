#include "box/nodes/login.h"

#include <ctype.h>
#include <regex.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/refusal.h"
#include "core/wire/types.h"

#define JOINED_MAX (2 * YK_URL_MAX)

#define CHANNEL "\\{channel\\}"
#define PLAIN_PATH "^([a-z0-9/._-]|" CHANNEL ")*$"
#define TOKEN "[a-z0-9]{16}"
#define IPTV_LOGIN "/[^/]+/[^/]+/" CHANNEL /* /USER/PASSWORD/{channel} */
#define CHANNEL_FOLDER "/channel(s|id|number)?/" CHANNEL

/* Values are limited too, because a name such as "stream" can also carry a key. */
#define PLAIN_NAME                                                                              \
    "(action|audio|camera|ch|channel|chn|codec|compression|fps|inst|line|mode|profile|program|" \
    "proto|quality|resolution|stream|streamtype|subtype|transcode|transportmode|unicast|"       \
    "videocodec)"
#define PLAIN_WORD                                                                                \
    "(caller|false|h26[45]|heavy|internet|listener|m?jpeg|main|mobile|none|onvif|pass|profile_?|" \
    "stream|sub|true|unicast)"
#define PLAIN_VALUE PLAIN_WORD "?([0-9]{1,4}([.x][0-9]{1,4})?|" CHANNEL ")?"
#define PLAIN_QUERY "^([?&](" PLAIN_NAME "=" PLAIN_VALUE "|latency=[0-9]{1,7}))+$"

struct parts {
    struct yk_slice scheme, user, password, host;
};

static struct yk_slice next_part(const char **at, const char *ends, const char *skipped)
{
    struct yk_slice part = {(const uint8_t *)*at, strcspn(*at, ends)};

    *at += part.size + strspn(*at + part.size, skipped);
    return part;
}

static struct parts split(const char *at)
{
    struct parts parts = {.scheme = next_part(&at, "/", "/")};

    parts.user = parts.password = yk_slice_of("");
    if (at[strcspn(at, "@/?#")] == '@') {
        parts.user = next_part(&at, ":@", "");
        at += *at == ':';
        parts.password = next_part(&at, "@", "@");
    }
    parts.host = next_part(&at, "/?#", "");
    return parts;
}

bool yk_box_url_has_login(const char *url)
{
    return split(url).user.size + split(url).password.size > 0;
}

static bool matches(const char *text, const char *pattern)
{
    regex_t regex;

    if (regcomp(&regex, pattern, REG_EXTENDED | REG_ICASE | REG_NOSUB) != 0) {
        abort(); /* out of memory */
    }

    bool is_match = regexec(&regex, text, 0, NULL, 0) == 0;

    regfree(&regex);
    return is_match;
}

bool yk_box_url_without_secrets(char out[YK_URL_MAX], const char *url)
{
    char normal[YK_URL_MAX], path[YK_URL_MAX];

    if (!yk_url_normalize(normal, url) || strstr(YK_URL_REDACTED(url), "://...") != NULL) {
        return false;
    }
    normal[strcspn(normal, "#")] = '\0';

    struct parts parts = split(normal);
    const char *host = (const char *)parts.host.data, *rest = host + parts.host.size;
    const char *query = rest + strcspn(rest, "?");

    snprintf(path, sizeof path, "%.*s", (int)(query - rest), rest);
    if (!matches(path, PLAIN_PATH) || matches(path, TOKEN) ||
        (matches(path, IPTV_LOGIN) && !matches(path, CHANNEL_FOLDER))) {
        return false;
    }
    snprintf(out, YK_URL_MAX, "%.*s//%.*s%s", (int)parts.scheme.size, normal, (int)(query - host),
             host, matches(query, PLAIN_QUERY) ? query : "");
    return true;
}

static void append(char url[JOINED_MAX], const char *plain, struct yk_slice otherwise,
                   const char *end)
{
    for (const char *at = plain; at != NULL && *at != '\0'; at++) {
        yk_append(url, JOINED_MAX, "", isalnum((unsigned char)*at) ? "%c" : "%%%02X",
                  (unsigned char)*at);
    }
    yk_append(url, JOINED_MAX, "", "%.*s%s", plain == NULL ? (int)otherwise.size : 0,
              (const char *)otherwise.data, end);
}

bool yk_box_url_set_login(char out[YK_URL_MAX], const char *url, const char *stored,
                          const char *user, const char *password)
{
    struct parts parts = split(url), old = split(stored);
    bool inherits = !yk_box_url_has_login(url) && yk_slice_equal(parts.scheme, old.scheme) &&
                    yk_slice_equal(parts.host, old.host);
    const struct parts *login = inherits ? &old : &parts;
    char joined[JOINED_MAX] = "";

    append(joined, NULL, parts.scheme, "//");
    if (user != NULL ? user[0] != '\0' : yk_box_url_has_login(inherits ? stored : url)) {
        append(joined, user, login->user, ":");
        append(joined, password, login->password, "@");
    }
    yk_append(joined, sizeof joined, "", "%s", (const char *)parts.host.data);
    return yk_url_normalize(out, joined) && strcmp(out, joined) == 0;
}
