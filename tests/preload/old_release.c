/* old_release.so - preloaded into a box's service: its replies say that it runs yoke 0.9.0. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <openssl/ssl.h>
#include <stdlib.h>
#include <string.h>

#define MEMBER "\"version\":"

static const char release[] = {'"', '0', '.', '9', '.', '0', '"'};

int SSL_write(SSL *tls, const void *bytes, int size)
{
    int (*next)(SSL *, const void *, int);
    char *text = calloc((size_t)size + 1, 1);

    memcpy(text, bytes, (size_t)size);
    for (char *at = text; (at = strstr(at, MEMBER "\"")) != nullptr;) {
        at += strlen(MEMBER);

        size_t length = strspn(at + 1, "0123456789.") + 2;

        if (at[length - 1] == '"') { /* an image's version goes on with its date */
            memcpy(memset(at, ' ', length), release, sizeof release);
        }
    }
    *(void **)&next = dlsym(RTLD_NEXT, "SSL_write");
    size = next(tls, text, size);
    free(text);
    return size;
}
