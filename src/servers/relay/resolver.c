#include "relay/resolver.h"

#include <netdb.h>

static void look_up(void *owner)
{
    struct yk_resolver *resolver = owner;
    struct yk_addresses *found = &resolver->found;
    struct addrinfo hints = {.ai_socktype = SOCK_STREAM}, *list = NULL;

    found->count = 0;
    found->error = getaddrinfo(resolver->host, NULL, &hints, &list);
    if (found->error != 0) {
        return;
    }
    for (struct addrinfo *one = list; one != NULL && found->count < YK_RESOLVER_ADDRESSES_MAX;
         one = one->ai_next) {
        found->count += getnameinfo(one->ai_addr, one->ai_addrlen, found->text[found->count],
                                    INET6_ADDRSTRLEN, NULL, 0, NI_NUMERICHOST) == 0;
    }
    freeaddrinfo(list);
}

static void on_done(void *owner)
{
    struct yk_resolver *resolver = owner;

    resolver->is_busy = false;
    resolver->known.error = resolver->found.error;
    if (resolver->found.count > 0) {
        resolver->known = resolver->found;
    }
}

void yk_resolver_refresh(struct yk_resolver *resolver, uv_loop_t *loop, const char *host)
{
    if (!resolver->is_busy) {
        resolver->is_busy = true;
        snprintf(resolver->host, sizeof resolver->host, "%s", host);
        yk_work_begin(&resolver->work, loop, resolver, look_up, on_done);
    }
}
