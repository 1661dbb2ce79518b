/* Finds a cookie in the Cookie headers. A browser also sends the cookies of other ports and of the
 * parent domain, with any value. libmicrohttpd 1.0 stops parsing at the first irregular one, and
 * its lenient mode would relax the rules for the whole request. */
#include <strings.h>

#include "http/internal.h"

#define BLANKS " \t"

struct search {
    const char *name;
    char *value; /* room for YK_HTTP_COOKIE_MAX bytes */
    bool is_found;
};

/* Copies the value that starts at `text`, without blanks and quotes. False: it is too long. */
static bool copy_value(char out[YK_HTTP_COOKIE_MAX + 1], const char *text)
{
    size_t size = strcspn(text, ";");

    while (size > 0 && strchr(BLANKS, text[size - 1]) != NULL) {
        size--;
    }
    if (size >= 2 && text[0] == '"' && text[size - 1] == '"') {
        text++;
        size -= 2;
    }
    if (size > YK_HTTP_COOKIE_MAX) {
        return false;
    }
    memcpy(out, text, size);
    out[size] = 0;
    return true;
}

static enum MHD_Result search_header(void *owner, enum MHD_ValueKind kind, const char *header,
                                     const char *text)
{
    struct search *search = owner;
    size_t size = strlen(search->name);

    (void)kind;
    if (text == NULL || strcasecmp(header, MHD_HTTP_HEADER_COOKIE) != 0) {
        return MHD_YES;
    }
    /* A browser never sends a semicolon inside a value, quoted or not. */
    for (; *text != 0 && !search->is_found; text += strcspn(text, ";")) {
        text += strspn(text, ";" BLANKS);
        search->is_found = strncasecmp(text, search->name, size) == 0 && text[size] == '=' &&
                           copy_value(search->value, text + size + 1);
    }
    return search->is_found ? MHD_NO : MHD_YES;
}

const char *request_cookie(struct yk_http_request *request, const char *name)
{
    struct connection *connection = (struct connection *)request;
    struct search search = {.name = name, .value = connection->cookie};

    MHD_get_connection_values(connection->mhd, MHD_HEADER_KIND, search_header, &search);
    return search.is_found ? search.value : NULL;
}
