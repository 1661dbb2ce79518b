#include "box/link/code.h"

#include <assert.h>
#include <ctype.h>
#include <openssl/crypto.h>
#include <openssl/hmac.h>
#include <stdio.h>
#include <string.h>

#include "base/paste.h"

#define ID_PREFIX "box-"
#define ID_LENGTH (YK_BOX_ID_SIZE - sizeof ID_PREFIX)

static const char alphabet[] = "0123456789abcdefghjkmnpqrstvwxyz";
static const char hex_digits[] = "0123456789abcdef";

static bool make_random_text(char *out, size_t length, struct yk_refusal *why)
{
    if (!yk_random(out, length, why)) {
        return false;
    }
    for (size_t i = 0; i < length; i++) {
        out[i] = alphabet[(uint8_t)out[i] % 32];
    }
    out[length] = '\0';
    return true;
}

bool yk_box_id_make(char id[YK_BOX_ID_SIZE], struct yk_refusal *why)
{
    memcpy(id, ID_PREFIX, sizeof ID_PREFIX);
    return make_random_text(id + strlen(ID_PREFIX), ID_LENGTH, why);
}

bool yk_box_id_is_valid(const char *text)
{
    return strlen(text) == YK_BOX_ID_SIZE - 1 && strncmp(text, ID_PREFIX, strlen(ID_PREFIX)) == 0 &&
           strspn(text + strlen(ID_PREFIX), alphabet) == ID_LENGTH;
}

bool yk_box_code_make(struct yk_box_code *code, struct yk_refusal *why)
{
    char text[sizeof code->text];

    return make_random_text(text, YK_BOX_CODE_LENGTH, why) &&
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
    size_t length = 0;

    yk_paste_clean(clean, sizeof clean, text);
    for (; clean[length] != '\0'; length++) {
        char *letter = &clean[length];

        if (*letter == 'o') {
            *letter = '0';
        } else if (*letter == 'i' || *letter == 'l') {
            *letter = '1';
        } else if (strchr(alphabet, *letter) == NULL) {
            return yk_refuse(why, YK_EXIT_USAGE,
                             "%s: character %zu is not valid; a code has only digits and the "
                             "letters A to Z, except U",
                             place, length + 1);
        }
        *letter = (char)toupper(*letter);
    }
    if (length != wanted) {
        return yk_refuse(why, YK_EXIT_USAGE,
                         "%s: has %zu letters and digits instead of %zu; enter all %s groups of "
                         "four",
                         place, length, wanted, wanted == YK_BOX_CODE_LENGTH ? "three" : "six");
    }
    memcpy(out, clean, wanted + 1);
    return true;
}

const char *yk_box_code_format(char out[YK_BOX_CODE_TEXT_SIZE], const struct yk_box_code *code)
{
    assert(strlen(code->text) == YK_BOX_CODE_LENGTH);
    snprintf(out, YK_BOX_CODE_TEXT_SIZE, "%.4s-%.4s-%.4s", code->text, code->text + 4,
             code->text + 8);
    return out;
}

void yk_box_hex(char *out, const uint8_t *bytes, size_t size)
{
    for (size_t i = 0; i < size; i++) {
        out[2 * i] = hex_digits[bytes[i] >> 4];
        out[2 * i + 1] = hex_digits[bytes[i] & 15];
    }
    out[2 * size] = '\0';
}

bool yk_box_key_make(struct yk_box_key *key, struct yk_refusal *why)
{
    uint8_t bytes[YK_BOX_KEY_BYTES];

    if (!yk_random(bytes, sizeof bytes, why)) {
        return false;
    }
    yk_box_hex(key->hex, bytes, sizeof bytes);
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
    yk_box_hex(key->hex, bytes, sizeof bytes);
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
