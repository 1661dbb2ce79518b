#include "box/link/code.h"

#include <assert.h>
#include <ctype.h>
#include <openssl/crypto.h>
#include <openssl/hmac.h>
#include <stdio.h>
#include <string.h>

#include "base/typed_code.h"
#include "core/wire/types.h"

static const char alphabet[] = YK_CODE_ALPHABET;
static const char hex_digits[] = "0123456789abcdef";

bool yk_box_code_make(struct yk_box_code *code, struct yk_refusal *why)
{
    char text[sizeof code->text];

    return yk_code_random(text, YK_BOX_CODE_LENGTH, why) &&
           yk_box_code_parse(code, text, "code", why);
}

char yk_box_code_letter(uint8_t random)
{
    return (char)toupper(alphabet[random % 32]);
}

bool yk_box_code_parse(struct yk_box_code *code, const char *text, const char *place,
                       struct yk_refusal *why)
{
    return yk_box_code_read(code->text, YK_BOX_CODE_LENGTH, text, place, why);
}

bool yk_box_code_read(char *out, size_t wanted, const char *text, const char *place,
                      struct yk_refusal *why)
{
    char clean[256];
    size_t length = yk_code_clean(clean, sizeof clean, text);

    if (clean[length] != '\0') {
        return yk_refuse(why, YK_EXIT_USAGE,
                         "%s: character %zu is not valid; a code has only digits and the "
                         "letters A to Z, except U",
                         place, length + 1);
    }
    if (length == 0) {
        return yk_refuse(why, YK_EXIT_USAGE, "%s: enter its %zu letters and digits", place, wanted);
    }
    if (length != wanted) {
        return yk_refuse(why, YK_EXIT_USAGE,
                         "%s: has %zu letters and digits instead of %zu; enter all %s groups of "
                         "four",
                         place, length, wanted, wanted == YK_BOX_CODE_LENGTH ? "three" : "six");
    }
    for (size_t i = 0; i <= wanted; i++) {
        out[i] = (char)toupper(clean[i]);
    }
    return true;
}

const char *yk_box_code_format(char out[YK_BOX_CODE_TEXT_SIZE], const struct yk_box_code *code)
{
    assert(strlen(code->text) == YK_BOX_CODE_LENGTH);
    snprintf(out, YK_BOX_CODE_TEXT_SIZE, "%.4s-%.4s-%.4s", code->text, code->text + 4,
             code->text + 8);
    return out;
}

bool yk_box_key_make(struct yk_box_key *key, struct yk_refusal *why)
{
    uint8_t bytes[YK_BOX_KEY_BYTES];

    if (!yk_random(bytes, sizeof bytes, why)) {
        return false;
    }
    yk_hex(key->hex, bytes, sizeof bytes);
    explicit_bzero(bytes, sizeof bytes);
    return true;
}

bool yk_box_key_derive(struct yk_box_key *key, const struct yk_box_key *secret, const char *id,
                       struct yk_refusal *why)
{
    uint8_t bytes[YK_BOX_KEY_BYTES];

    assert(yk_box_key_is_valid(secret->hex));
    if (HMAC(EVP_sha256(), secret->hex, YK_BOX_KEY_SIZE - 1, (const uint8_t *)id, strlen(id), bytes,
             NULL) == NULL) {
        return yk_refuse(why, YK_EXIT_INTERNAL, "%s: OpenSSL failed to derive the box key", id);
    }
    yk_hex(key->hex, bytes, sizeof bytes);
    explicit_bzero(bytes, sizeof bytes);
    return true;
}

bool yk_box_key_is_valid(const char *text)
{
    return strlen(text) == YK_BOX_KEY_SIZE - 1 && strspn(text, hex_digits) == YK_BOX_KEY_SIZE - 1;
}

bool yk_box_proof_matches(const char *proof, const char *secret)
{
    size_t size = strlen(secret);

    return size > 0 && strlen(proof) == size && CRYPTO_memcmp(proof, secret, size) == 0;
}
