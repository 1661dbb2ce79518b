#include "media/seal.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define LABEL "yoke video 1 "
#define DIGITS "0123456789abcdef"
#define FINGERPRINT_DIGITS (YK_FINGERPRINT_SIZE - 1)
#define SALT_DIGITS 32

static bool is_hex(const char *text, size_t digits, char end)
{
    return strspn(text, DIGITS) == digits && text[digits] == end;
}

bool yk_seal_draw(char seal[YK_SEAL_SIZE], const struct yk_key *site, struct yk_refusal *why)
{
    uint64_t salt[2];

    if (!site->set) {
        return yk_refuse(why, YK_EXIT_CONFIG, "driver.encrypt: needs a site key; set psk_file");
    }
    if (!yk_random(salt, sizeof salt, why)) {
        return false;
    }
    snprintf(seal, YK_SEAL_SIZE, "%s-%016" PRIx64 "%016" PRIx64, site->fingerprint, salt[0],
             salt[1]);
    return true;
}

bool yk_seal_is_valid(const char *text)
{
    return is_hex(text, FINGERPRINT_DIGITS, '-') &&
           is_hex(text + FINGERPRINT_DIGITS + 1, SALT_DIGITS, '\0');
}

bool yk_seal_is_of(const char *seal, const struct yk_key *site)
{
    return site->set && strncmp(seal, site->fingerprint, FINGERPRINT_DIGITS) == 0;
}

bool yk_seal_derive(struct yk_stream_key *key, const char *seal, const struct yk_auth *auth,
                    struct yk_refusal *why)
{
    const struct yk_key *site = yk_seal_is_of(seal, &auth->key) ? &auth->key : &auth->next;
    char label[sizeof LABEL + YK_SEAL_SIZE];

    assert(yk_seal_is_valid(seal));
    if (!yk_seal_is_of(seal, site)) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "the source encrypts with site key %.*s, which this host does not have; "
                         "finish the key rotation",
                         FINGERPRINT_DIGITS, seal);
    }
    snprintf(label, sizeof label, LABEL "%s", seal);
    yk_key_derive(site, label, key->bytes);
    key->is_set = true;
    return true;
}

void yk_stream_key_format(char out[YK_STREAM_KEY_TEXT_SIZE], const struct yk_stream_key *key)
{
    for (size_t i = 0; i < sizeof key->bytes; i++) {
        snprintf(out + 2 * i, 3, "%02x", key->bytes[i]);
    }
}

bool yk_stream_key_parse(struct yk_stream_key *key, const char *text)
{
    key->is_set = is_hex(text, 2 * sizeof key->bytes, '\0');
    for (size_t i = 0; key->is_set && i < sizeof key->bytes; i++) {
        key->bytes[i] = (uint8_t)strtoul((char[]){text[2 * i], text[2 * i + 1], '\0'}, NULL, 16);
    }
    return key->is_set;
}
