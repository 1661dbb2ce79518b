/* The text is "yoke" and, in base 32, these bytes:
 *   1        flags
 *   4, 2     group and port, unless they are the defaults
 *   4, 1     address and prefix of the host that invites
 *   1, n     the key; one of hex digits, as yoke keygen makes them, takes half its bytes
 *   4        the first bytes of a hash of all that */
#include "cli/token.h"

#include <string.h>

#include "base/paste.h"
#include "core/wire/hash.h"

#define START "yoke"
#define START_SIZE 4
#define IS_HEX 1
#define HAS_GROUP 2
#define CHECK_SIZE 4
#define BYTES_MAX (13 + YK_TOKEN_KEY_MAX + CHECK_SIZE)
#define CHARACTERS(bytes) ((8 * (bytes) + 4) / 5)

static const char letters[] = "abcdefghijklmnopqrstuvwxyz234567";
static const char hex[] = "0123456789abcdef";

struct bytes {
    uint8_t data[BYTES_MAX];
    size_t size;
};

static void put(struct bytes *bytes, const void *data, size_t size)
{
    memcpy(bytes->data + bytes->size, data, size);
    bytes->size += size;
}

static void put_byte(struct bytes *bytes, size_t byte)
{
    bytes->data[bytes->size++] = (uint8_t)byte;
}

static int digit(uint8_t character)
{
    const char *at = character == 0 ? NULL : strchr(hex, character);

    return at == NULL ? -1 : (int)(at - hex);
}

static bool is_hex(const struct yk_token *token)
{
    for (size_t i = 0; i < token->key_size; i++) {
        if (digit(token->key[i]) < 0) {
            return false;
        }
    }
    return token->key_size % 2 == 0;
}

static void put_key(struct bytes *bytes, const struct yk_token *token)
{
    if (!is_hex(token)) {
        put_byte(bytes, token->key_size);
        put(bytes, token->key, token->key_size);
        return;
    }
    put_byte(bytes, token->key_size / 2);
    for (size_t i = 0; i < token->key_size; i += 2) {
        put_byte(bytes, (size_t)(16 * digit(token->key[i]) + digit(token->key[i + 1])));
    }
}

static void get_check(const uint8_t *data, size_t size, uint8_t digest[YK_DIGEST_SIZE])
{
    const struct yk_slice parts[2] = {{data, size}, {NULL, 0}};

    yk_hash(parts, digest);
}

void yk_token_write(const struct yk_token *token, char text[YK_TOKEN_MAX])
{
    const struct yk_network usual = YK_NETWORK_DEFAULT;
    bool has_group = memcmp(token->group, usual.group, 4) != 0 || token->port != usual.port;
    struct bytes bytes = {.size = 0};
    uint8_t digest[YK_DIGEST_SIZE];
    size_t count;

    put_byte(&bytes, (is_hex(token) ? IS_HEX : 0) | (has_group ? HAS_GROUP : 0));
    if (has_group) {
        put(&bytes, token->group, 4);
        put_byte(&bytes, token->port >> 8);
        put_byte(&bytes, token->port & 255);
    }
    put(&bytes, token->address, 4);
    put_byte(&bytes, token->prefix);
    put_key(&bytes, token);
    get_check(bytes.data, bytes.size, digest);
    put(&bytes, digest, CHECK_SIZE);
    count = CHARACTERS(bytes.size);
    memcpy(text, START, START_SIZE);
    for (size_t i = 0; i < count; i++) {
        size_t bit = 5 * i, at = bit / 8;
        unsigned pair =
            (unsigned)bytes.data[at] << 8 | (at + 1 < bytes.size ? bytes.data[at + 1] : 0);

        text[START_SIZE + i] = letters[pair >> (11 - bit % 8) & 31];
    }
    text[START_SIZE + count] = '\0';
    explicit_bzero(&bytes, sizeof bytes);
}

/* ---- reading */

/* Reads the characters after the start; `count` gets their number. */
static bool decode(struct bytes *bytes, const char *text, size_t *count, struct yk_refusal *why)
{
    unsigned pending = 0, bits = 0;

    *count = 0;
    for (const char *at = text; *at != '\0'; at++) {
        const char *letter = strchr(letters, *at);

        ++*count;
        if (letter == NULL) {
            return yk_refuse(why, YK_EXIT_USAGE,
                             "token: invalid character at position %zu (expected a-z or 2-7); copy "
                             "the line from \"yoke invite\" again",
                             START_SIZE + *count);
        }
        pending = (pending << 5 | (unsigned)(letter - letters)) & 0xfff;
        bits += 5;
        if (bits >= 8 && bytes->size < sizeof bytes->data) {
            bits -= 8;
            put_byte(bytes, pending >> bits & 255);
        }
    }
    return true;
}

/* Returns how many bytes the token has by what its first ones say; 0: they are missing too. */
static size_t whole_size(const struct bytes *bytes)
{
    size_t before_key = 1 + ((bytes->data[0] & HAS_GROUP) != 0 ? 6 : 0) + 5;

    return bytes->size <= before_key ? 0 : before_key + 1 + bytes->data[before_key] + CHECK_SIZE;
}

static bool check(const struct bytes *bytes, size_t count, struct yk_refusal *why)
{
    size_t wanted = CHARACTERS(whole_size(bytes));
    uint8_t digest[YK_DIGEST_SIZE];

    if (wanted == 0) {
        return yk_refuse(
            why, YK_EXIT_USAGE,
            "token: truncated after %zu characters; copy the whole line from \"yoke invite\"",
            START_SIZE + count);
    }
    if (count < wanted) {
        return yk_refuse(why, YK_EXIT_USAGE,
                         "token: %zu of its %zu characters are missing; copy the whole line from "
                         "\"yoke invite\"",
                         wanted - count, START_SIZE + wanted);
    }
    if (count > wanted) {
        return yk_refuse(why, YK_EXIT_USAGE,
                         "token: %zu characters too long; copy only the line from \"yoke invite\"",
                         count - wanted);
    }
    get_check(bytes->data, bytes->size - CHECK_SIZE, digest);
    return memcmp(digest, bytes->data + bytes->size - CHECK_SIZE, CHECK_SIZE) == 0 ||
           yk_refuse(why, YK_EXIT_USAGE,
                     "token: checksum mismatch; copy and paste the line from \"yoke invite\" "
                     "instead of typing it");
}

static void unpack_key(struct yk_token *token, const uint8_t *data, size_t size, bool packed)
{
    token->key_size = packed ? 2 * size : size;
    if (packed) {
        yk_hex_digits((char *)token->key, data, size);
    } else {
        memcpy(token->key, data, size);
    }
}

static bool unpack(struct yk_token *token, const struct bytes *bytes, struct yk_refusal *why)
{
    const struct yk_network usual = YK_NETWORK_DEFAULT;
    const uint8_t *at = bytes->data;
    bool packed = (at[0] & IS_HEX) != 0;

    memcpy(token->group, usual.group, 4);
    token->port = usual.port;
    if ((*at++ & HAS_GROUP) != 0) {
        memcpy(token->group, at, 4);
        token->port = (uint16_t)(at[4] << 8 | at[5]);
        at += 6;
    }
    memcpy(token->address, at, 4);
    token->prefix = at[4];
    if ((bytes->data[0] & ~(IS_HEX | HAS_GROUP)) != 0 || token->prefix > 32 || at[5] == 0 ||
        (packed ? 2 : 1) * (size_t)at[5] > YK_TOKEN_KEY_MAX || token->port == 0 ||
        token->group[0] >> 4 != 14) {
        return yk_refuse(why, YK_EXIT_USAGE,
                         "token: created by an incompatible version of yoke; install the same "
                         "version on both hosts");
    }
    unpack_key(token, at + 6, at[5], packed);
    return true;
}

static bool decode_pasted(struct bytes *bytes, const char *pasted, size_t *count,
                          struct yk_refusal *why)
{
    char text[YK_TOKEN_PASTED_MAX];
    bool good;

    yk_paste_clean(text, sizeof text, pasted);
    good = strncmp(text, START, START_SIZE) == 0
               ? decode(bytes, text + START_SIZE, count, why)
               : yk_refuse(why, YK_EXIT_USAGE,
                           "token: does not begin with \"" START
                           "\"; copy the whole line from \"yoke invite\"");
    explicit_bzero(text, sizeof text);
    return good;
}

bool yk_token_is_partial(const char *text)
{
    struct bytes bytes = {.size = 0};
    struct yk_refusal why;
    char start[2 * START_SIZE + 1]; /* START and one more character, of any size */
    size_t count = 0;
    bool is_partial;

    yk_paste_clean(start, sizeof start, text);
    is_partial = strncmp(start, START, strlen(start)) == 0 ||
                 (decode_pasted(&bytes, text, &count, &why) &&
                  (whole_size(&bytes) == 0 || count < CHARACTERS(whole_size(&bytes))));
    explicit_bzero(&bytes, sizeof bytes);
    return is_partial;
}

bool yk_token_read(struct yk_token *token, const char *text, struct yk_refusal *why)
{
    struct bytes bytes = {.size = 0};
    size_t count = 0;
    bool good = decode_pasted(&bytes, text, &count, why) && check(&bytes, count, why) &&
                unpack(token, &bytes, why);

    explicit_bzero(&bytes, sizeof bytes);
    return good;
}
