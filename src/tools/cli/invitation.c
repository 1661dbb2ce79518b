#include "cli/invitation.h"

#include <string.h>

#include "config/key.h"

/* Where the host that joins has an interface in the same network, it needs no other name for it. */
static bool read_network(struct yk_token *token, const struct yk_access *access,
                         struct yk_refusal *why)
{
    struct in_addr address = {0}, group;
    int ifindex;

    memcpy(token->group, access->network.group, sizeof token->group);
    memcpy(&group, token->group, sizeof group);
    token->port = access->network.port;
    if (!yk_access_find_interface(access, &ifindex, &address, why)) {
        return false;
    }
    if (ifindex != 0 || yk_interface_towards(group, &ifindex, &address)) {
        memcpy(token->address, &address, sizeof token->address);
        token->prefix = (uint8_t)yk_interface_prefix(address);
    }
    return true;
}

static bool read_key(struct yk_token *token, const struct yk_access *access, const char *given_key,
                     struct yk_refusal *why)
{
    uint8_t key[YK_KEY_MAX];
    char warning[YK_REFUSAL_MAX];
    size_t size;
    bool good = given_key != NULL ? yk_key_read(given_key, key, &size, warning, why)
                                  : yk_key_read_named(access->psk_file, key, &size, warning, why);

    if (good && size > sizeof token->key) {
        good = yk_refuse(
            why, YK_EXIT_CONFIG,
            "key: too long for a token (%zu bytes); copy the key file to the other host", size);
    }
    if (good) {
        memcpy(token->key, key, size);
        token->key_size = size;
    }
    explicit_bzero(key, sizeof key);
    return good;
}

bool yk_invitation_fill(struct yk_token *token, const struct yk_access *access,
                        const char *given_key, struct yk_refusal *why)
{
    return read_network(token, access, why) && read_key(token, access, given_key, why);
}
