/* cookie - reads each line as a header "NAME:VALUE", and looks for one cookie. The result is that of
 * a simple reference parser, and no other cookie can hide a valid one. */
#include <stdio.h>

#include "fuzz/fuzz.h"
#include "http/internal.h"

#define NAME "yoke"

/* Replaces libmicrohttpd's. Each value has its own memory block, for the sanitizer. */
struct MHD_Connection {
    const char *headers;
};

int MHD_get_connection_values(struct MHD_Connection *connection, enum MHD_ValueKind kind,
                              MHD_KeyValueIterator iterator, void *iterator_cls)
{
    char *copy = strdup(connection->headers), *rest = copy;
    int count = 0;

    for (enum MHD_Result more = MHD_YES; rest != NULL && more == MHD_YES; count++) {
        char *line = strsep(&rest, "\n");
        const char *name = strsep(&line, ":");
        char *value = line != NULL ? strdup(line) : NULL;

        more = iterator(iterator_cls, kind, name, value);
        free(value);
    }
    free(copy);
    return count;
}

static const char *find(const char *headers)
{
    static struct MHD_Connection mhd;
    static struct connection connection = {.mhd = &mhd};

    mhd.headers = headers;
    memset(connection.cookie, '?', sizeof connection.cookie);
    return request_cookie(&connection.request, NAME);
}

static const char *unwrap(char *value)
{
    char *end = strchr(value, '\0');

    while (end > value && (end[-1] == ' ' || end[-1] == '\t')) {
        *--end = '\0';
    }
    if (value[0] != '"' || strrchr(value + 1, '"') != end - 1) {
        return value;
    }
    end[-1] = '\0';
    return value + 1;
}

/* The reference. It splits `headers` in place. */
static const char *find_by_splitting(char *headers)
{
    while (headers != NULL) {
        char *line = strsep(&headers, "\n");
        bool has_cookies = strcasecmp(strsep(&line, ":"), "Cookie") == 0;

        while (has_cookies && line != NULL) {
            char *pair = strsep(&line, ";");
            const char *name = strsep(&pair, "=");
            const char *value = pair != NULL ? unwrap(pair) : NULL;

            if (value != NULL && strcasecmp(name + strspn(name, " \t"), NAME) == 0 &&
                strlen(value) <= YK_HTTP_COOKIE_MAX) {
                return value;
            }
        }
    }
    return NULL;
}

static bool is_same(const char *a, const char *b)
{
    return a == NULL || b == NULL ? a == b : strcmp(a, b) == 0;
}

static void check_as_other_cookies(const char *text)
{
    char *header;

    FUZZ_CHECK(asprintf(&header, "Cookie: %.*s; " NAME "=ours", (int)strcspn(text, "\n"), text) > 0,
               "there is memory");
    FUZZ_CHECK(strcasestr(text, NAME "=") != NULL || is_same(find(header), "ours"),
               "other cookies do not hide ours");
    free(header);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char *text = strndup((const char *)data, size);
    const char *value;

    FUZZ_CHECK(text != NULL, "there is memory");
    check_as_other_cookies(text);
    value = find(text);
    FUZZ_CHECK(value == NULL || memchr(value, '\0', YK_HTTP_COOKIE_MAX + 1) != NULL,
               "a value is within bounds");
    FUZZ_CHECK(is_same(value, find_by_splitting(text)), "the result is that of the reference");
    free(text);
    return 0;
}
