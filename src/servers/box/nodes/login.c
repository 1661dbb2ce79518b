#include "box/nodes/login.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "base/refusal.h"
#include "core/wire/types.h"

#define JOINED_MAX (2 * YK_URL_MAX)
#define TOKEN_MIN 16 /* letters and digits in a row */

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

bool yk_box_url_without_secrets(char out[YK_URL_MAX], const char *url)
{
    char normal[YK_URL_MAX];
    size_t run = 0;

    if (!yk_url_normalize(normal, url) || strstr(YK_URL_REDACTED(url), "://...") != NULL) {
        return false;
    }

    struct parts parts = split(normal);
    const char *host = (const char *)parts.host.data, *end = host + strcspn(host, "?#");

    for (const char *at = host + parts.host.size; at < end; at++) {
        run = isalnum((unsigned char)*at) ? run + 1 : 0;
        if (run == TOKEN_MIN || (run == 0 && strchr("/._-", *at) == NULL)) {
            return false;
        }
    }
    snprintf(out, YK_URL_MAX, "%.*s//%.*s", (int)parts.scheme.size, normal, (int)(end - host),
             host);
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
