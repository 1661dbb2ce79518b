#include "media/seal.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define LABEL "yoke video 1 "
#define NOTICE_LABEL "yoke seal 1 "
#define DIGITS "0123456789abcdef"
#define FINGERPRINT_DIGITS (YK_FINGERPRINT_SIZE - 1)
#define NUMBER_DIGITS 16
#define SALT_DIGITS 16

static bool is_hex(const char *text, size_t digits, char end)
{
    return strspn(text, DIGITS) == digits && text[digits] == end;
}

bool yk_seal_draw(char seal[YK_SEAL_SIZE], const struct yk_key *site, uint64_t number,
                  struct yk_refusal *why)
{
    uint64_t salt;

    if (!site->set) {
        return yk_refuse(why, YK_EXIT_CONFIG, "driver.encrypt: needs a site key; set psk_file");
    }
    if (!yk_random(&salt, sizeof salt, why)) {
        return false;
    }
    snprintf(seal, YK_SEAL_SIZE, "%s-%016" PRIx64 "%016" PRIx64, site->fingerprint, number, salt);
    return true;
}

bool yk_seal_is_valid(const char *text)
{
    return is_hex(text, FINGERPRINT_DIGITS, '-') &&
           is_hex(text + FINGERPRINT_DIGITS + 1, NUMBER_DIGITS + SALT_DIGITS, '\0');
}

uint64_t yk_seal_number(const char *seal)
{
    char digits[NUMBER_DIGITS + 1] = "";

    memcpy(digits, seal + FINGERPRINT_DIGITS + 1, NUMBER_DIGITS);
    return strtoull(digits, nullptr, 16);
}

bool yk_seal_is_of(const char *seal, const struct yk_key *site)
{
    return site->set && strncmp(seal, site->fingerprint, FINGERPRINT_DIGITS) == 0;
}

/* NULL if neither site key is the seal's. */
static const struct yk_key *key_of(const char *seal, const struct yk_auth *auth)
{
    if (yk_seal_is_of(seal, &auth->key)) {
        return &auth->key;
    }
    return yk_seal_is_of(seal, &auth->next) ? &auth->next : nullptr;
}

bool yk_seal_derive(struct yk_stream_key *key, const char *seal, const struct yk_auth *auth,
                    struct yk_refusal *why)
{
    const struct yk_key *site = key_of(seal, auth);
    char label[sizeof LABEL + YK_SEAL_SIZE];

    assert(yk_seal_is_valid(seal));
    if (site == nullptr) {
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

void yk_seal_notice_write(char notice[YK_SEAL_NOTICE_SIZE], const char *seal,
                          const struct yk_key *site, const char *source, bool admits_browsers)
{
    char label[sizeof NOTICE_LABEL " 0 " + YK_ID_MAX + YK_SEAL_SIZE], hex[YK_STREAM_KEY_TEXT_SIZE];
    struct yk_stream_key signature;

    assert(yk_seal_is_valid(seal) && yk_seal_is_of(seal, site));
    snprintf(label, sizeof label, NOTICE_LABEL "%s %d %s", source, admits_browsers, seal);
    yk_key_derive(site, label, signature.bytes);
    yk_stream_key_format(hex, &signature);
    snprintf(notice, YK_SEAL_NOTICE_SIZE, "%.41s-%.32s", seal, hex);
}

bool yk_seal_notice_parse(char notice[YK_SEAL_NOTICE_SIZE], struct yk_slice datagram)
{
    char text[YK_SEAL_NOTICE_SIZE] = "";

    if (datagram.size != sizeof text - 1) {
        return false;
    }
    memcpy(text, datagram.data, datagram.size);
    if (strspn(text, DIGITS "-") != datagram.size) {
        return false;
    }
    memcpy(notice, text, sizeof text);
    return true;
}

bool yk_seal_notice_read(char seal[YK_SEAL_SIZE], const char *notice, const struct yk_auth *auth,
                         const char *source, bool admits_browsers)
{
    char expected[YK_SEAL_NOTICE_SIZE];
    const struct yk_key *site = key_of(notice, auth);

    snprintf(seal, YK_SEAL_SIZE, "%.41s", notice);
    if (site == nullptr || strlen(notice) != sizeof expected - 1 || !yk_seal_is_valid(seal)) {
        return false;
    }
    yk_seal_notice_write(expected, seal, site, source, admits_browsers);
    return yk_hash_equal(expected, notice, sizeof expected);
}

void yk_stream_key_format(char out[YK_STREAM_KEY_TEXT_SIZE], const struct yk_stream_key *key)
{
    yk_hex(out, key->bytes, sizeof key->bytes);
}

bool yk_stream_key_parse(struct yk_stream_key *key, const char *text)
{
    key->is_set = is_hex(text, 2 * sizeof key->bytes, '\0');
    for (size_t i = 0; key->is_set && i < sizeof key->bytes; i++) {
        key->bytes[i] = (uint8_t)strtoul((char[]){text[2 * i], text[2 * i + 1], '\0'}, NULL, 16);
    }
    return key->is_set;
}
