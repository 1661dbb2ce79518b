/* The site's table of senders whose frames are refused. */
#include <assert.h>
#include <string.h>

#include "core/site/site.h"

static bool is_recent(const struct yk_refused *refused, yk_time now)
{
    return refused->why != 0 && now < refused->at + YK_REFUSED_RECENT;
}

/* The address of a relay stands for many hosts. */
static bool is_from(const struct yk_refused *refused, const uint8_t host[4])
{
    return refused->from.network == YK_OWN_NETWORK &&
           memcmp(refused->from.ip, host, sizeof refused->from.ip) == 0;
}

static bool has_neighbour(const struct yk_site *site, const struct yk_refused *refused)
{
    for (int i = 0; i < YK_REFUSED_MAX; i++) {
        if (&site->refused[i] != refused && is_from(&site->refused[i], refused->from.ip)) {
            return true;
        }
    }
    return false;
}

/* A host's only entry is replaced last, so that a rack does not displace other hosts. */
static struct yk_refused *entry_for(struct yk_site *site, const struct yk_refused *refused)
{
    struct yk_refused *oldest = NULL, *spare = NULL;

    for (struct yk_refused *at = site->refused; at < site->refused + YK_REFUSED_MAX; at++) {
        if (yk_id_equal(&at->origin, &refused->origin)) {
            return at;
        }
        if (site->sought.size > 0 && yk_id_equal(&at->origin, &site->sought)) {
            continue;
        }
        if (oldest == NULL || at->at < oldest->at) {
            oldest = at;
        }
        if ((spare == NULL || at->at < spare->at) && has_neighbour(site, at)) {
            spare = at;
        }
    }
    assert(oldest != NULL); /* only one entry can be the sought one */
    return spare != NULL && is_recent(oldest, refused->at) ? spare : oldest;
}

void yk_site_note_refused(struct yk_site *site, struct yk_refused refused)
{
    if (refused.why != 0) {
        *entry_for(site, &refused) = refused;
    }
}

const struct yk_refused *yk_site_refused(const struct yk_site *site, const struct yk_id *id,
                                         yk_time now)
{
    for (int i = 0; i < YK_REFUSED_MAX; i++) {
        const struct yk_refused *refused = &site->refused[i];

        if (id->size > 0 && yk_id_equal(&refused->origin, id)) {
            return is_recent(refused, now) ? refused : NULL;
        }
    }
    return NULL;
}

struct yk_refused yk_site_why_unheard(const struct yk_site *site, const struct yk_id *id,
                                      const uint8_t host[4], yk_time now)
{
    const struct yk_refused *own = yk_site_refused(site, id, now);
    const struct yk_peer *peer = yk_peers_find(&site->peers, id);
    struct yk_refused found = {0};

    if (own != NULL) {
        return *own;
    }
    if (peer != NULL) {
        host = peer->presence != YK_PRESENCE_LIVE ? peer->source.address.ip : NULL;
    }
    for (int i = 0; host != NULL && i < YK_REFUSED_MAX; i++) {
        if (!is_recent(&site->refused[i], now)) {
            return (struct yk_refused){0};
        }
        if (is_from(&site->refused[i], host)) {
            found = site->refused[i];
            found.origin = *id;
        }
    }
    return found;
}

const struct yk_refused *yk_site_next_refused(const struct yk_site *site, enum yk_refused_why why,
                                              const struct yk_refused *previous, yk_time now)
{
    for (const struct yk_refused *refused = previous != NULL ? previous + 1 : site->refused;
         refused < site->refused + YK_REFUSED_MAX; refused++) {
        if (refused->why == why && is_recent(refused, now)) {
            return refused;
        }
    }
    return NULL;
}
