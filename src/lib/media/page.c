#include "media/page.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define HTTP_PORT 80
#define HTTPS_PORT 443
#define SEPARATORS ", "

static bool skip(const char **text, const char *prefix)
{
    bool matches = strncmp(*text, prefix, strlen(prefix)) == 0;

    *text += matches ? strlen(prefix) : 0;
    return matches;
}

/* Decodes the text up to one of `ends`, and returns what follows it. */
static const char *decode(char out[YK_URL_MAX], const char *at, const char *ends)
{
    for (; strchr(ends, *at) == NULL; at++, out++) {
        *out = *at;
        if (*at == '%' && isxdigit((unsigned char)at[1]) && isxdigit((unsigned char)at[2])) {
            *out = (char)strtol((char[]){at[1], at[2], '\0'}, NULL, 16);
            at += 2;
        }
    }
    return at;
}

/* 0 unless the `size` bytes are a port. */
static int port_of(const char *text, size_t size)
{
    long port = strspn(text, "0123456789") == size ? strtol(text, NULL, 10) : 0;

    return port <= UINT16_MAX ? (int)port : 0;
}

bool yk_page_address_parse(struct yk_page_address *address, const char *url)
{
    const char *at = url + yk_url_prefix_size(url);
    bool is_secure = skip(&at, "https://");
    int usual_port = is_secure ? HTTPS_PORT : HTTP_PORT;

    *address = (struct yk_page_address){.port = usual_port, .is_secure = is_secure};
    if (strlen(url) + 1 >= YK_URL_MAX || (!is_secure && !skip(&at, "http://"))) {
        return false;
    }
    if (at[strcspn(at, "@/?#")] == '@') {
        at = decode(address->user, at, ":@");
        at = decode(address->password, at + (*at == ':'), "@") + 1;
    }

    const char *path = at + strcspn(at, "/?#");
    bool is_ipv6 = skip(&at, "[");
    size_t size = strcspn(at, is_ipv6 ? "]/?#" : ":/?#");

    if (size == 0 || size >= sizeof address->host) {
        return false;
    }
    for (size_t i = 0; i < size; i++) {
        address->host[i] = (char)tolower((unsigned char)*at++);
    }
    if (skip(&at, is_ipv6 ? "]:" : ":")) {
        address->port = port_of(at, (size_t)(path - at));
    }
    yk_append(address->origin, sizeof address->origin, "", is_ipv6 ? "%s://[%s]" : "%s://%s",
              is_secure ? "https" : "http", address->host);
    if (address->port != usual_port) {
        yk_append(address->origin, sizeof address->origin, ":", "%d", address->port);
    }
    snprintf(address->path, sizeof address->path, "/%s", path + (*path == '/'));
    return address->port != 0;
}

bool yk_page_keeps_token(const char *old_url, const char *new_url)
{
    struct yk_page_address before, after;

    return yk_page_address_parse(&before, old_url) && yk_page_address_parse(&after, new_url) &&
           strcmp(before.origin, after.origin) == 0 && after.user[0] == '\0';
}

bool yk_page_has_origin(const struct yk_page_address *page, const char *url)
{
    return page->origin[0] != '\0' && skip(&url, page->origin) && (*url == '/' || *url == '\0');
}

bool yk_page_rules_parse(struct yk_page_rules *rules, const char *text, const char *place,
                         struct yk_refusal *why)
{
    char list[YK_PAGE_ALLOW_MAX + 1], *rest = NULL;
    bool fits = (size_t)snprintf(list, sizeof list, "%s", text) < sizeof list;

    *rules = (struct yk_page_rules){.count = 0};
    for (char *entry = strtok_r(list, SEPARATORS, &rest); entry != NULL;
         entry = strtok_r(NULL, SEPARATORS, &rest)) {
        char *port = entry + strcspn(entry, ":");
        bool has_port = *port == ':';

        if (!fits || rules->count == YK_PAGE_RULES_MAX) {
            return yk_refuse(why, YK_EXIT_CONFIG,
                             "%s: too many addresses; list at most %d, or a range such as "
                             "10.0.9.0/24",
                             place, YK_PAGE_RULES_MAX);
        }

        struct yk_page_rule *rule = &rules->rules[rules->count++];

        *port++ = '\0';
        if (!yk_subnet_parse(&rule->subnet, entry, place, why)) {
            return false;
        }
        if (has_port && (rule->port = port_of(port, strlen(port))) == 0) {
            return yk_refuse(why, YK_EXIT_CONFIG,
                             "%s: \"%.16s\" is not a port; use 1 to 65535, as in 10.0.9.21:8086",
                             place, port);
        }
    }
    return true;
}
