/* invitation - reads any text as an invitation, and any bytes as the content of one. A checksum
 * keeps random text from the later checks, so the second reading adds the right one. */
#include <stdlib.h>
#include <string.h>

#include "cli/token.h"
#include "core/wire/hash.h"
#include "fuzz/fuzz.h"

#define CONTENT_MAX 300 /* bytes; more than any valid invitation has */
#define CHECKSUM_SIZE 4

static bool tokens_equal(const struct yk_token *a, const struct yk_token *b)
{
    return memcmp(a->group, b->group, sizeof a->group) == 0 && a->port == b->port &&
           memcmp(a->address, b->address, sizeof a->address) == 0 && a->prefix == b->prefix &&
           a->key_size == b->key_size && memcmp(a->key, b->key, a->key_size) == 0;
}

static void check_text(const char *text)
{
    struct yk_refusal why = {.text = ""};
    struct yk_token token, again;
    char written[YK_TOKEN_MAX];

    if (!yk_token_read(&token, text, &why)) {
        FUZZ_CHECK(why.exit == YK_EXIT_USAGE && strstr(why.text, "; ") != NULL,
                   "a refusal has status 64 and a remedy");
        return;
    }
    FUZZ_CHECK(!yk_token_is_partial(text), "the prompt does not wait after a whole invitation");
    FUZZ_CHECK(token.key_size >= 1 && token.key_size <= YK_TOKEN_KEY_MAX && token.prefix <= 32 &&
                   token.port != 0 && token.group[0] >> 4 == 14,
               "an accepted invitation is within bounds");
    yk_token_write(&token, written);
    FUZZ_CHECK(yk_token_read(&again, written, &why) && tokens_equal(&token, &again),
               "an invitation round-trips");
    written[strlen(written) - 1] = 0;
    FUZZ_CHECK(yk_token_is_partial(written) && !yk_token_read(&again, written, &why),
               "a truncated invitation is recognized");
}

static void check_content(const uint8_t *data, size_t size)
{
    uint8_t bytes[CONTENT_MAX + YK_DIGEST_SIZE];
    char text[2 * sizeof bytes] = "yoke", *out = text + strlen(text);
    size_t bits = 8 * (size + CHECKSUM_SIZE);

    memcpy(bytes, data, size);
    yk_hash((struct yk_slice[]){{data, size}, {NULL, 0}}, bytes + size);
    for (size_t first = 0; first < bits; first += 5) {
        unsigned value = 0;

        for (size_t bit = first; bit < first + 5; bit++) {
            value = value << 1 | (bit < bits && (bytes[bit / 8] >> (7 - bit % 8) & 1) != 0);
        }
        *out++ = "abcdefghijklmnopqrstuvwxyz234567"[value];
    }
    check_text(text);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char *text = strndup((const char *)data, size);

    FUZZ_CHECK(text != NULL, "there is memory");
    check_text(text);
    free(text);
    if (size <= CONTENT_MAX) {
        check_content(data, size);
    }
    return 0;
}
